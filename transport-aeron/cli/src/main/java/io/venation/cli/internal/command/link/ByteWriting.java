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
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Copies standard input to a byte stream, for {@code link write}. */
final class ByteWriting {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final StorageCommand command;
    private final Path directory;
    private final Acknowledgement acknowledgement;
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
                        new AgentRunner(new SleepingIdleStrategy(POLL_NS), error -> {}, null, writer.commit())) {
            AgentRunner.startOnThread(commit, Thread.ofPlatform().daemon().factory());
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

    /** Offers each read as a frame. A signal ends the input. */
    private void copy(final LinkWriter writer) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(LatticeFrame.LENGTH);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        Signals.closeOnRequest(command.console().in());
        try {
            while (command.console().in().read(bytes.clear()) >= 0) {
                if (bytes.position() > 0) {
                    offer(writer, buffer, bytes.position());
                }
            }
        } catch (final ClosedChannelException e) {
            // interrupted
        }
    }

    private void offer(final LinkWriter writer, final UnsafeBuffer buffer, final int length) throws IOException {
        long sequence = writer.offer(buffer, 0, length);
        if (sequence < 0 || writer.commit().failure() != null) {
            writer.control().requireInPlace();
        }
        if (sequence < 0) {
            command.console().error(WriteReporter.diskText(directory, sequence));
            while (sequence < 0) {
                writer.control().requireInPlace();
                if (!Signals.pause(RETRY_NS)) {
                    throw new CommandFailure("interrupted: the last " + length + " bytes were not written");
                }
                sequence = writer.offer(buffer, 0, length);
            }
        }
        next = sequence + 1;
        frameCount++;
        byteCount += length;
    }

    private void awaitAcknowledged(final LinkWriter writer) {
        while (writer.acknowledged() < next) {
            if (writer.commit().failure() != null) {
                throw new CommandFailure(directory + ": the disk has failed: "
                        + OsError.of(writer.commit().failure()));
            }
            if (!Signals.pause(POLL_NS)) {
                if (acknowledgement instanceof Acknowledgement.Replicated) {
                    throw new CommandFailure("interrupted: the frames from " + writer.acknowledged() + " to "
                            + (next - 1) + " are written, but not replicated yet");
                }
                return; // closing the writer forces the rest
            }
        }
    }
}
