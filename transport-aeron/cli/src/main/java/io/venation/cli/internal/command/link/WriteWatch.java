package io.venation.cli.internal.command.link;

import io.venation.internal.WakingThread;
import io.venation.link.internal.write.JournalWriter;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * Ends the input of {@code link write} if its writer stops, or if its acknowledgements stand still for {@code --timeout}. It has its own
 * thread, because the command can be waiting for input.
 */
final class WriteWatch implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Duration timeout;
    private final Closeable input;
    private final JournalWriter writer;
    private final BooleanSupplier isWaiting;
    private final WakingThread thread = new WakingThread("venation-link-watch", this::run);

    private volatile boolean isTimedOut;

    /** Starts to watch. The timeout can be null. Close this object before the writer. */
    WriteWatch(
            final Duration timeout,
            final Closeable input,
            final JournalWriter writer,
            final BooleanSupplier isWaiting) {
        this.timeout = timeout;
        this.input = input;
        this.writer = writer;
        this.isWaiting = isWaiting;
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
            final long current = writer.tracker.acknowledgedCount();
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
        return isTimedOut || writer.isClosed();
    }

    boolean isTimedOut() {
        return isTimedOut;
    }

    @Override
    public void close() {
        thread.close();
    }
}
