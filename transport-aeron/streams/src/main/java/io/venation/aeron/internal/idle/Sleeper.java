package io.venation.aeron.internal.idle;

import java.io.IOException;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Wakes one thread, whether it is parked or waits for sockets. A running thread keeps the wake-up for its next sleep. Allocates nothing. */
public final class Sleeper implements Waiter {
    private static final ThreadLocal<Sleeper> OWN = ThreadLocal.withInitial(Sleeper::new);

    private final Thread thread = Thread.currentThread();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    /** Null unless the thread waits for sockets. */
    private volatile Selector selector;

    private boolean wasWoken;

    private Sleeper() {}

    public static Sleeper current() {
        return OWN.get();
    }

    /** Ends the current sleep, or prevents the next one. Any thread. */
    public void wake() {
        if (isWoken.getAndSet(true)) {
            return;
        }
        final Selector sockets = selector;
        if (sockets == null) {
            LockSupport.unpark(thread);
        } else {
            sockets.wakeup();
        }
    }

    /** The thread of an agent waits for {@link #OTHER}, which the driver also signals for each datagram. */
    @Override
    public boolean wake(final long events) {
        final boolean isOther = (events & OTHER) != 0 && !thread.equals(Thread.currentThread());
        if (isOther) {
            wake();
        }
        return isOther;
    }

    @Override
    public boolean isGone() {
        return !thread.isAlive();
    }

    /** Returns true once after each wake-up. A poll of Aeron that has passed only the padding of a term finds the data in its next call. */
    boolean takeSecondLook() {
        final boolean result = wasWoken;
        wasWoken = false;
        return result;
    }

    /** Sleeps until a wake-up, or until a time has passed. */
    void park(final long timeNs) {
        if (!isWoken.get()) {
            LockSupport.parkNanos(timeNs);
        }
        wasWoken = isWoken.getAndSet(false); // the next turn sees the work of all threads that have called wake
    }

    /** Sleeps for at least a millisecond, unless it is woken. Returns whether a socket is ready. */
    boolean select(final Selector sockets, final long timeNs) throws IOException {
        selector = sockets;
        try {
            return !isWoken.get() && sockets.select(_ -> {}, Math.max(1, TimeUnit.NANOSECONDS.toMillis(timeNs))) > 0;
        } finally {
            selector = null;
            wasWoken = isWoken.getAndSet(false);
        }
    }
}
