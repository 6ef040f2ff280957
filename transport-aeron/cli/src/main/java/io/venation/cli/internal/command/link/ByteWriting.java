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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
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
    private Thread committer;
    private long byteCount;
    private long frameCount;
    private long next;

    ByteWriting(final StorageCommand command, final Path directory, final Acknowledgement acknowledgement) {
        this.command = command;
        this.directory = directory;
        this.acknowledgement = acknowledgement;
    }

    /** Copies until the input ends or a signal arrives, and prints the result. */
    void run(final Retention retention) throws IOException {
        try (LinkWriter writer = LinkWriter.open(directory, command.kernels(), acknowledgement, retention);
                AgentRunner commit =
                        new AgentRunner(new SleepingIdleStrategy(RETRY_NS), error -> {}, null, writer.commit())) {
            committer = AgentRunner.startOnThread(
                    commit, Thread.ofPlatform().daemon().factory());
            copy(writer);
            awaitAcknowledged(writer);
            writer.control().requireInPlace();
            next = writer.control().written(); // also without input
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

    /** Offers each read at once. A signal ends the input. */
    private void copy(final LinkWriter writer) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(isFile() ? LinkWriter.BATCH_LENGTH : LatticeFrame.LENGTH);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        Signals.closeOnRequest(command.console().in());
        try {
            while (command.console().in().read(bytes.clear()) >= 0) {
                for (int offset = 0; offset < bytes.position(); ) {
                    offset += offer(writer, buffer, offset, bytes.position() - offset);
                }
            }
        } catch (final ClosedChannelException e) {
            // interrupted
        }
    }

    /** A pipe holds no whole number of frames, so longer reads from it would leave frames partly filled. */
    private boolean isFile() {
        try {
            return command.console().in() instanceof final SeekableByteChannel file && file.size() > 0;
        } catch (final IOException e) {
            return false;
        }
    }

    /** Returns the number of written bytes. */
    private int offer(final LinkWriter writer, final UnsafeBuffer buffer, final int offset, final int length)
            throws IOException {
        long result = writer.offerBytes(buffer, offset, length);
        if (result < 0 || writer.commit().failure() != null) {
            writer.control().requireInPlace();
        }
        if (result < 0) {
            command.console().error(WriteReporter.diskText(directory, result));
            while (result < 0) {
                writer.control().requireInPlace();
                if (!Signals.pause(RETRY_NS)) {
                    throw new CommandFailure("interrupted: the last " + length + " bytes were not written");
                }
                result = writer.offerBytes(buffer, offset, length);
            }
        }
        LockSupport.unpark(committer);
        next = writer.control().written();
        frameCount += Math.ceilDiv(result, LatticeFrame.LENGTH);
        byteCount += result;
        return (int) result;
    }

    private void awaitAcknowledged(final LinkWriter writer) {
        while (writer.acknowledged() < next) {
            if (writer.commit().failure() != null) {
                throw new CommandFailure(directory + ": the disk has failed: "
                        + OsError.of(writer.commit().failure()));
            }
            if (acknowledgement instanceof final Acknowledgement.Replicated sites) {
                writer.control().awaitReplicated(sites.siteCount(), next - 1, SLEEP_NS);
            } else {
                writer.control().awaitReadable(next - 1, SLEEP_NS);
            }
            if (!Signals.pause(0)) {
                if (acknowledgement instanceof Acknowledgement.Replicated) {
                    throw new CommandFailure("interrupted: the frames from " + writer.acknowledged() + " to "
                            + (next - 1) + " are written, but not replicated yet");
                }
                return; // closing the writer forces the rest
            }
        }
    }
}
