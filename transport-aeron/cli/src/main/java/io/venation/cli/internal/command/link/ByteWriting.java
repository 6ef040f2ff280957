package io.venation.cli.internal.command.link;

import io.venation.cli.CommandFailure;
import io.venation.cli.Json;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.OsError;
import io.venation.frame.LatticeFrame;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkWriter;
import io.venation.link.internal.write.CommitTracker;
import io.venation.seal.ResultCode;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Copies standard input to a byte stream, for {@code link write}. */
final class ByteWriting {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Longest sleep of a thread that another one wakes. */
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(16);

    private final StorageCommand command;
    private final Path directory;
    private final Acknowledgement acknowledgement;
    private CommitTracker tracker;
    private Thread committer;
    private long byteCount;
    private long frameCount;
    private long first;
    private volatile long next;
    private long acknowledged;
    private WriteWatch watch;
    private boolean isInputComplete;

    ByteWriting(final StorageCommand command, final Path directory, final Acknowledgement acknowledgement) {
        this.command = command;
        this.directory = directory;
        this.acknowledgement = acknowledgement;
    }

    /** Copies until the input ends, a signal arrives, the writer stops or the time is over. Then prints the result. */
    void run(final Retention retention, final Duration timeout) throws IOException {
        final LinkWriter writer = LinkWriter.open(directory, command.kernels(), acknowledgement, retention);
        tracker = new CommitTracker(writer.control(), acknowledgement);
        try (writer;
                AgentRunner commit =
                        new AgentRunner(new SleepingIdleStrategy(RETRY_NS), error -> {}, null, writer.commit());
                WriteWatch started = new WriteWatch(
                        timeout,
                        command.console().in(),
                        writer.commit()::isStopped,
                        () -> tracker.acknowledgedCount() < next,
                        tracker::acknowledgedCount)) {
            watch = started;
            first = tracker.writtenCount();
            committer = AgentRunner.startOnThread(
                    commit, Thread.ofPlatform().daemon().factory());
            isInputComplete = copy(writer) && !watch.hasEnded();
            awaitAcknowledged(writer);
            acknowledged = tracker.acknowledgedCount();
            writer.control().requireInPlace();
            next = first + frameCount; // also without input
        } catch (final IOException e) {
            if (writer.commit().isStopped()) {
                throw new CommandFailure(e.getMessage() + ". " + outcome(), e);
            }
            throw e;
        }
        if (watch.isTimedOut() && !(isInputComplete && acknowledged >= next)) {
            throw watch.timeoutFailure(directory, outcome());
        }
        if (command.json()) {
            final Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("frames", frameCount);
            fields.put("bytes", byteCount);
            fields.put("next", next);
            command.console().line(Json.of(fields));
        } else {
            command.console()
                    .line(String.format(
                            Locale.ROOT,
                            "%s in %s written, the next has sequence %d",
                            Amount.of(byteCount),
                            Amount.frames(frameCount),
                            next));
        }
    }

    private String outcome() {
        return WriteWatch.outcome("frames", first, acknowledged, first + frameCount, isInputComplete);
    }

    /** Offers each read at once. A signal ends the input. Returns false if the writer has not taken all that was read. */
    private boolean copy(final LinkWriter writer) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(isFile() ? LinkWriter.BATCH_LENGTH : LatticeFrame.LENGTH);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        Signals.closeOnRequest(command.console().in());
        try {
            while (command.console().in().read(bytes.clear()) >= 0) {
                for (int offset = 0; offset < bytes.position(); ) {
                    final int length = offer(writer, buffer, offset, bytes.position() - offset);
                    if (length < 0) {
                        return false;
                    }
                    offset += length;
                }
            }
        } catch (final ClosedChannelException e) {
            // interrupted
        }
        return true;
    }

    /** A pipe holds no whole number of frames, so longer reads from it would leave frames partly filled. */
    private boolean isFile() {
        try {
            return command.console().in() instanceof final SeekableByteChannel file && file.size() > 0;
        } catch (final IOException e) {
            return false;
        }
    }

    /** Returns the number of written bytes, or -1 if the command ends first. */
    private int offer(final LinkWriter writer, final UnsafeBuffer buffer, final int offset, final int length)
            throws IOException {
        long result = writer.offerBytes(buffer, offset, length);
        if (result < 0 || writer.commit().failure() != null) {
            writer.control().requireInPlace();
        }
        if (result < 0) {
            if (result != ResultCode.CLOSED) {
                command.console().error(WriteReporter.diskText(directory, result));
            }
            while (result < 0) {
                writer.control().requireInPlace();
                if (watch.hasEnded()) {
                    return -1;
                }
                if (!Signals.pause(RETRY_NS)) {
                    throw new CommandFailure("interrupted: the last " + length + " bytes were not written");
                }
                result = writer.offerBytes(buffer, offset, length);
            }
        }
        LockSupport.unpark(committer);
        next = tracker.writtenCount();
        frameCount += Math.ceilDiv(result, LatticeFrame.LENGTH);
        byteCount += result;
        return (int) result;
    }

    private void awaitAcknowledged(final LinkWriter writer) {
        long runningNs = System.nanoTime();
        while (tracker.outcome(next) == CommitTracker.Outcome.PENDING && !watch.isTimedOut()) {
            final IOException failure = writer.commit().failure();
            if (failure instanceof StoreException) { // the writer stops for good
                tracker.onCommit(true);
                if (System.nanoTime() - runningNs > WriteWatch.LAST_ACKNOWLEDGEMENTS.toNanos()) {
                    return;
                }
            } else if (failure != null) {
                throw new CommandFailure(directory + ": the disk has failed: " + OsError.of(failure));
            } else {
                runningNs = System.nanoTime();
            }
            try {
                tracker.await(next, SLEEP_NS);
            } catch (final InterruptedException _) {
                Thread.currentThread().interrupt(); // counts as a signal
            }
            if (!Signals.pause(0)) {
                if (acknowledgement instanceof Acknowledgement.Replicated) {
                    throw new CommandFailure("interrupted: the frames from " + tracker.acknowledgedCount() + " to "
                            + (next - 1) + " are written, but not replicated yet");
                }
                return; // closing the writer forces the rest
            }
        }
    }
}
