package io.venation.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Keeps a service thread alive. If an error ended it, such as a heap that is full for a moment, its owner would stall without a reason. */
public final class Loops {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    static {
        LockSupport.parkNanos(0); // the first use of a class needs the heap
    }

    private Loops() {}

    /** Returns a task that runs a loop until it returns. After an error, it calls the thread's handler, pauses, and starts the loop again. */
    public static Runnable lasting(final Runnable loop) {
        return () -> {
            while (!hasEnded(loop)) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        };
    }

    private static boolean hasEnded(final Runnable loop) {
        try {
            loop.run();
            return true;
        } catch (final Throwable error) {
            try {
                final Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
            } catch (final Throwable _) {
                // the heap is still full
            }
            return false;
        }
    }
}
