package io.venation.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Keeps service threads from dying silently. If an error ended one, such as a heap that is full for a moment, its owner would stall without a reason. */
public final class Loops {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int PAUSE_LIMIT = 60;
    private static final int ROOM_LENGTH = 1 << 20;
    private static final AtomicReference<byte[]> ROOM = new AtomicReference<>();

    static {
        // the first use of a class needs the heap
        LockSupport.parkNanos(0);
        final Class<?> _ = OutOfMemoryError.class;
    }

    private Loops() {}

    /** Waits while the heap is full, for at most a minute. */
    private static void awaitMemory() {
        for (int pauses = 0; pauses < PAUSE_LIMIT; pauses++) {
            try {
                ROOM.set(new byte[ROOM_LENGTH]);
                ROOM.set(null);
                return;
            } catch (final OutOfMemoryError _) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    /** Returns a task for a thread that cannot continue after an error. It calls {@code mark}, which must not allocate, and {@code cleanUp} when the heap has room. */
    public static Runnable guarded(
            final Runnable body, final Consumer<Throwable> mark, final Consumer<Throwable> cleanUp) {
        return () -> {
            try {
                body.run();
            } catch (final Throwable error) {
                mark.accept(error);
                awaitMemory();
                cleanUp.accept(error);
            }
        };
    }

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
