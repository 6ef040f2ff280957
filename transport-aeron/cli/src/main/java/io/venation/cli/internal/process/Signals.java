package io.venation.cli.internal.process;

import java.io.Closeable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * Implements {@link io.venation.cli.internal.process.Interruption}. A command that waits calls {@link #pause} instead of {@link #require}.
 *
 * <p>The main thread is not interrupted: {@code close()} methods must still wait for the threads that use what they
 * close.
 */
public final class Signals {
    private static final long GRACE_MS = TimeUnit.SECONDS.toMillis(30);

    private static volatile boolean isRequested;
    private static Signals current;

    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread hook;
    private volatile Closeable input;

    private Signals(final Thread main) {
        hook = new Thread(() -> {
            isRequested = true;
            LockSupport.unpark(main);
            CloseHelper.quietClose(input);
            try {
                ended.await(GRACE_MS, TimeUnit.MILLISECONDS);
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /**
     * Makes the JVM wait for the end of the command. Called on the main thread.
     *
     * @throws CommandFailure if the process is already ending.
     */
    public static synchronized void defer() {
        if (current == null) {
            final Signals deferred = new Signals(Thread.currentThread());
            try {
                Runtime.getRuntime().addShutdownHook(deferred.hook);
            } catch (final IllegalStateException e) {
                throw interrupted();
            }
            current = deferred;
        }
    }

    /**
     * Closes an input when a signal arrives, so that a thread that waits for the input continues. Includes
     * {@link #defer}.
     */
    public static synchronized void closeOnRequest(final Closeable input) {
        defer();
        current.input = input;
        require();
    }

    /** Lets the JVM end. Called when the command has cleaned up and printed its last line. */
    public static synchronized void end() {
        if (current != null) {
            current.ended.countDown();
            try {
                Runtime.getRuntime().removeShutdownHook(current.hook);
            } catch (final IllegalStateException e) {
                // the hook is running
            }
            current = null;
        }
    }

    /**
     * Waits on the main thread.
     *
     * @param durationNs maximum time in nanoseconds.
     * @return false if the process is ending, or if a test has interrupted the thread to end only this command.
     */
    public static boolean pause(final long durationNs) {
        if (!isRequested) {
            LockSupport.parkNanos(durationNs);
        }
        return !isRequested && !Thread.interrupted();
    }

    /** Whether the process is ending. */
    public static boolean isRequested() {
        return isRequested;
    }

    /**
     * Ends the command if the process is ending. Any thread.
     *
     * @throws CommandFailure if it is.
     */
    public static void require() {
        if (isRequested) {
            throw interrupted();
        }
    }

    private static CommandFailure interrupted() {
        return new CommandFailure("interrupted");
    }
}
