package io.venation.cli.internal.command.link;

import io.venation.cli.CommandFailure;
import io.venation.cli.Json;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.OsError;
import io.venation.link.LinkMessageWriter;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Copies the messages of standard input to a journal, for {@code link write}. */
final class MessageWriting {
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final long BACK_PRESSURE_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long SIGNAL_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final StorageCommand command;
    private final Path directory;
    private final LinkMessageWriter writer;
    private final MessageInput input;
    private long ticket;
    private long messageCount;
    private long byteCount;
    private long skippedCount;

    MessageWriting(
            final StorageCommand command,
            final Path directory,
            final LinkMessageWriter writer,
            final MessageInput input) {
        this.command = command;
        this.directory = directory;
        this.writer = writer;
        this.input = input;
    }

    /** Copies until the input ends or a signal arrives. Then closes the writer, and prints the result. */
    void run(final boolean printsAcknowledged) throws IOException {
        CommandFailure failure = null;
        try (WriteReporter reporter = new WriteReporter(command, directory, writer, printsAcknowledged);
                writer) {
            try {
                copy(reporter);
                awaitAcknowledged();
            } catch (final CommandFailure e) {
                failure = e; // an error of close() counts more, because it concerns earlier messages
            }
        }
        if (failure != null) {
            throw new CommandFailure(failure.getMessage() + ". Before that: " + summary(), failure);
        }
        if (!isAcknowledged()) {
            throw new CommandFailure("interrupted: the messages from " + writer.acknowledgedCount() + " to "
                    + (next() - 1) + " are written, but not replicated yet");
        }
        command.console().line(command.json() ? json() : summary());
    }

    private void copy(final WriteReporter reporter) throws IOException {
        Signals.closeOnRequest(command.console().in());
        final long recoveredPosition = writer.recoveredPosition();
        while (fill()) {
            while (input.next()) {
                if (input.position() != LinkMessageWriter.NO_POSITION && input.position() <= recoveredPosition) {
                    skippedCount++;
                } else {
                    offer();
                }
            }
            reporter.onOffered(ticket);
            if (writer.failure() != null) {
                writer.control().requireInPlace();
            }
        }
        if (input.pendingLength() > 0) {
            command.console()
                    .error("interrupted: an incomplete message of " + Amount.of(input.pendingLength())
                            + " was not written");
        }
    }

    /** Waits for more input. Returns false after its end or a signal. */
    private boolean fill() throws IOException {
        try {
            return input.fill() && !(input.isCutOff() && awaitSignal());
        } catch (final ClosedChannelException e) {
            return false;
        }
    }

    /** A signal to a pipeline ends the producer, often inside a line, before the JVM reports it here. */
    private static boolean awaitSignal() {
        final long endNs = System.nanoTime() + SIGNAL_DELAY_NS;
        for (long leftNs = SIGNAL_DELAY_NS; leftNs > 0; leftNs = endNs - System.nanoTime()) {
            if (!Signals.pause(leftNs)) {
                return true;
            }
        }
        return false;
    }

    private void offer() throws IOException {
        while (true) {
            final long result = writer.offer(input.buffer(), input.offset(), input.length(), input.position());
            if (result > 0) {
                ticket = result;
                messageCount++;
                byteCount += input.length();
                return;
            }
            if (result == ResultCode.BACK_PRESSURED) {
                LockSupport.parkNanos(BACK_PRESSURE_NS);
            } else {
                writer.control().requireInPlace();
                if (result == ResultCode.CLOSED || !Signals.pause(RETRY.toNanos())) {
                    throw new CommandFailure("interrupted: the rest of the input was not written");
                }
            }
        }
    }

    private void awaitAcknowledged() throws IOException {
        try {
            while (!isAcknowledged()) {
                writer.control().requireInPlace();
                final IOException failure = writer.failure();
                if (failure != null) {
                    throw new CommandFailure(directory + ": the disk has failed: " + OsError.of(failure));
                }
                if (!Signals.pause(messageCount == 0 ? RETRY.toNanos() : 0)) {
                    return;
                }
                writer.awaitAcknowledged(ticket, RETRY);
            }
        } catch (final InterruptedException e) {
            // counts as a signal, see Signals.pause
        }
    }

    /** Skipped messages count too: their writer may have ended before they were replicated. */
    private boolean isAcknowledged() {
        return messageCount + skippedCount == 0 || writer.acknowledgedCount() >= next();
    }

    private long next() {
        return writer.recoveredCount() + messageCount;
    }

    private String summary() {
        return Amount.of(byteCount) + " in " + Amount.messages(messageCount) + " written, the next has number " + next()
                + (skippedCount == 0
                        ? ""
                        : "; " + Amount.messages(skippedCount) + " up to position " + writer.recoveredPosition()
                                + " skipped");
    }

    private String json() {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("messages", messageCount);
        fields.put("bytes", byteCount);
        fields.put("skipped", skippedCount);
        fields.put("next", next());
        fields.put("position", Math.max(input.position(), writer.recoveredPosition()));
        return Json.of(fields);
    }
}
