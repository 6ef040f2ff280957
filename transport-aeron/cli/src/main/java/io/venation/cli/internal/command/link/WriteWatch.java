package io.venation.cli.internal.command.link;

import io.venation.cli.CommandFailure;
import io.venation.cli.internal.text.LinkStatusText;
import io.venation.internal.WakingThread;
import java.io.Closeable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;

/**
 * Ends the input of {@code link write} if its writer stops, or if its acknowledgements stand still for {@code --timeout}. It has its own
 * thread, because the command can be waiting for input.
 */
final class WriteWatch implements AutoCloseable {
    /** During a switchover, the other site confirms the last frames after the writer has stopped. */
    static final Duration LAST_ACKNOWLEDGEMENTS = Duration.ofSeconds(3);

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Duration timeout;
    private final Closeable input;
    private final BooleanSupplier isStopped;
    private final BooleanSupplier isWaiting;
    private final LongSupplier acknowledged;
    private final WakingThread thread = new WakingThread("venation-link-watch", this::run);

    private volatile boolean isTimedOut;

    /** Starts to watch. The timeout can be null. Close this object before the writer. */
    WriteWatch(
            final Duration timeout,
            final Closeable input,
            final BooleanSupplier isStopped,
            final BooleanSupplier isWaiting,
            final LongSupplier acknowledged) {
        this.timeout = timeout;
        this.input = input;
        this.isStopped = isStopped;
        this.isWaiting = isWaiting;
        this.acknowledged = acknowledged;
        thread.start();
    }

    private void run() {
        long position = -1;
        long advancedNs = System.nanoTime();
        while (!thread.isClosed() && !hasEnded()) {
            LockSupport.parkNanos(INTERVAL_NS);
            if (timeout == null) {
                continue;
            }
            final long current = acknowledged.getAsLong();
            if (current != position || !isWaiting.getAsBoolean()) {
                position = current;
                advancedNs = System.nanoTime();
            } else {
                isTimedOut = System.nanoTime() - advancedNs >= timeout.toNanos();
            }
        }
        if (!thread.isClosed()) {
            CloseHelper.quietClose(input);
        }
    }

    /** Returns whether the command must end. */
    boolean hasEnded() {
        return isTimedOut || isStopped.getAsBoolean();
    }

    boolean isTimedOut() {
        return isTimedOut;
    }

    /** Returns the error after the timeout. The text is that of {@link #outcome}. */
    CommandFailure timeoutFailure(final Path directory, final String outcome) {
        return new CommandFailure(
                directory + ": no acknowledgement for " + LinkStatusText.duration(timeout.toMillis()) + ". " + outcome
                        + ". Written data stays in the journal and can still be replicated, so do not write it again. For the cause, run: venation link status "
                        + directory);
    }

    /**
     * Says what has become of the data of this command.
     *
     * @param unit         "messages" or "frames".
     * @param first        number of the first one that the command has written.
     * @param acknowledged number of the first one that is not acknowledged.
     * @param end          number of the first one that is not written.
     */
    static String outcome(
            final String unit,
            final long first,
            final long acknowledged,
            final long end,
            final boolean isInputComplete) {
        final List<String> parts = new ArrayList<>();
        final long waiting = Math.clamp(acknowledged, first, Math.max(first, end));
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

    @Override
    public void close() {
        thread.close();
    }
}
