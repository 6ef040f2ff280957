package io.venation.aeron.internal.idle;

import io.venation.internal.Timers;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Wakes one thread, whether it is parked or waits for sockets. A running thread keeps the wake-up for its next sleep. Allocates nothing. */
public final class Sleeper {
    private static final ThreadLocal<Sleeper> OWN = ThreadLocal.withInitial(Sleeper::new);

    private final Thread thread = Thread.currentThread();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    /** Null unless the thread waits for sockets. */
    private volatile Selector selector;

    private Sleeper() {}

    public static Sleeper current() {
        return OWN.get();
    }

    /** Ends the current sleep, or prevents the next one. Any thread. */
    public void wake() {
        isWoken.set(true);
        final Selector sockets = selector;
        if (sockets == null) {
            LockSupport.unpark(thread);
        } else {
            sockets.wakeup();
        }
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    /** Waits for a wake-up. The timeout only serves events without one. */
    void park(final long timeoutNs) {
        pause(Timers.ns(timeoutNs));
    }

    /** Sleeps for a time that is expected to pass. */
    void pause(final long timeNs) {
        if (!isWoken.get()) {
            LockSupport.parkNanos(timeNs);
        }
        isWoken.getAndSet(false); // the next turn sees the work of all threads that have called wake
    }

    /** Sleeps for at least a millisecond, unless it is woken. Returns whether a socket is ready. */
    boolean select(final Selector sockets, final long timeoutNs) throws IOException {
        selector = sockets;
        try {
            return !isWoken.get()
                    && sockets.select(_ -> {}, Math.max(1, TimeUnit.NANOSECONDS.toMillis(Timers.ns(timeoutNs)))) > 0;
        } finally {
            selector = null;
            isWoken.getAndSet(false);
        }
    }
}
