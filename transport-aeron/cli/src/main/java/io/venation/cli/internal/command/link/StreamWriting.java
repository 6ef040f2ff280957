package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.LinkStatusText;
import io.venation.file.internal.Failures;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.JournalWriter;
import io.venation.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/** Copies the input of {@code link write} to a journal, waits for its acknowledgement, and reports the result. */
abstract sealed class StreamWriting permits ByteWriting, MessageWriting {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** After a signal, and during a switchover, the other site confirms the last frames after the input has ended. */
    private static final long LAST_ACKNOWLEDGEMENTS_NS = TimeUnit.SECONDS.toNanos(3);

    final StorageCommand command;
    /** Of the last accepted offer. */
    long ticket;
    /** The accepted messages or frames. */
    long count;

    long byteCount;

    private final JournalWriter writer;
    private final String unit;
    private WriteReporter reporter;
    private WriteWatch watch;
    private boolean isInputComplete;
    private volatile boolean isAwaiting;

    /** The unit is "messages" or "frames". */
    StreamWriting(final StorageCommand command, final JournalWriter writer, final String unit) {
        this.command = command;
        this.writer = writer;
        this.unit = unit;
    }

    /** Offers the input until it ends, a signal arrives, or {@link #hasEnded}. */
    abstract void copy() throws IOException;

    /** Returns whether the command must wait for the acknowledgement of the whole stream. */
    boolean hasInput() {
        return count > 0;
    }

    abstract String summary();

    abstract String json();

    /** Copies until the input ends, a signal arrives, the writer stops or the time is over. Then closes the writer, and prints the result. */
    final void run(final boolean printsAcknowledged, final Duration timeout) throws IOException {
        CommandFailure failure = null;
        try (WriteReporter opened = new WriteReporter(command, writer, printsAcknowledged);
                writer;
                WriteWatch started = new WriteWatch(timeout, command.console().in(), writer, this::isWaiting)) {
            reporter = opened;
            watch = started;
            try {
                copy();
                isInputComplete = !hasEnded();
                awaitAcknowledged();
            } catch (final CommandFailure e) {
                failure = e; // an error of close() counts more, because it concerns earlier messages
            }
        } catch (final IOException e) {
            if (writer.failure() instanceof StoreException) { // the writer has stopped for good
                throw new CommandFailure(e.getMessage() + ". " + outcome(), e);
            }
            if (!isInputComplete || writer.diskState() == 0 || acknowledgedCount() < next()) {
                throw e;
            }
            command.console().error(writer.directory + ": the disk has refused the note of a gap. Keep this log");
        }
        if (failure != null) {
            throw new CommandFailure(failure.getMessage() + ". Before that: " + summary(), failure);
        }
        if (watch.isTimedOut() && !(isInputComplete && isAcknowledged())) {
            throw new CommandFailure(writer.directory + ": no acknowledgement for "
                    + LinkStatusText.duration(timeout.toMillis()) + ". " + outcome()
                    + ". Written data stays in the journal and can still be replicated, so do not write it again."
                    + " For the cause, run: venation link status " + writer.directory);
        }
        if (!isInputComplete) {
            throw new CommandFailure(writer.directory + ": the writer has stopped. " + outcome());
        }
        if (!isAcknowledged()) {
            throw new CommandFailure("interrupted: the " + unit + " from " + acknowledgedCount() + " to " + (next() - 1)
                    + " are written, but not replicated yet");
        }
        command.console().line(command.json() ? json() : summary());
    }

    /** Returns whether the input must end, because the writer has stopped or the time is over. */
    final boolean hasEnded() {
        return watch.hasEnded();
    }

    /** Any thread. */
    private boolean isWaiting() {
        return isAwaiting || writtenCount() > Math.max(writer.recovered.number(), acknowledgedCount());
    }

    /** Says what has become of the data of this command. */
    private String outcome() {
        final List<String> parts = new ArrayList<>();
        final long first = writer.recovered.number();
        final long end = writtenCount();
        final long waiting = Math.clamp(acknowledgedCount(), first, Math.max(first, end));
        if (waiting > first) {
            parts.add("The " + unit + " from " + first + " to " + (waiting - 1) + " are acknowledged");
        }
        if (end > waiting) {
            parts.add("The " + unit + " from " + waiting + " to " + (end - 1) + " are written, but not acknowledged");
        }
        if (parts.isEmpty()) {
            parts.add("This command has written no " + unit);
        }
        if (!isInputComplete) {
            parts.add("Later input was not written");
        }
        return String.join(". ", parts);
    }

    /** Announces the accepted offers to the reporter. Throws if they can never be written. */
    final void endBatch() throws IOException {
        reporter.onOffered(ticket);
        if (writer.failure() != null || writer.diskState() < 0) {
            writer.journal.control().requireInPlace();
        }
    }

    private void awaitAcknowledged() throws IOException {
        isAwaiting = true;
        try {
            while (!isAcknowledged()) {
                writer.journal.control().requireInPlace();
                final IOException failure = writer.failure();
                if (hasEnded()) {
                    if (writer.isClosed()) {
                        awaitLast(writer, ticket, SystemNanoClock.INSTANCE);
                    }
                    return;
                }
                if (failure != null) {
                    throw new CommandFailure(writer.directory + ": the disk has failed: " + Failures.reason(failure));
                }
                if (!Signals.pause(0)) {
                    awaitLast(writer, ticket, SystemNanoClock.INSTANCE);
                    return;
                }
                writer.tracker.await(ticket, RETRY_NS);
            }
        } catch (final InterruptedException e) {
            // counts as a signal, see Signals.pause
        }
    }

    /** Waits for the acknowledgement of a ticket, but not longer than {@link #LAST_ACKNOWLEDGEMENTS_NS}. */
    static void awaitLast(final JournalWriter writer, final long ticket, final NanoClock clock)
            throws InterruptedException {
        final long startNs = clock.nanoTime();
        while (writer.tracker.await(ticket, RETRY_NS) == Outcome.PENDING) {
            if (clock.nanoTime() - startNs >= LAST_ACKNOWLEDGEMENTS_NS) {
                return;
            }
        }
    }

    private boolean isAcknowledged() {
        return !hasInput() || acknowledgedCount() >= next();
    }

    private long acknowledgedCount() {
        return writer.tracker.acknowledgedCount();
    }

    final long writtenCount() {
        return writer.tracker.writtenCount();
    }

    /** Returns the number of the next message or frame. */
    final long next() {
        return writer.recovered.number() + count;
    }
}
