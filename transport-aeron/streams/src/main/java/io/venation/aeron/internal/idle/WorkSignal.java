package io.venation.aeron.internal.idle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets the threads of a node sleep until there may be work for them: a datagram has arrived, or another thread of the node has
 * done something. So an idle node needs little processor time, and a message does not wait at each thread that passes it on.
 *
 * <p>Thread-safe.
 */
public final class WorkSignal implements AutoCloseable {
    /** Longest sleep. Aeron's timers must run also without a signal. */
    public static final long LONGEST_SLEEP_MS = 2;

    /** After a burst of this many turns of the driver, the node is busy. A single command needs fewer turns. */
    static final int BUSY_TURNS = 8;
    /** The node stays busy for this number of signals. */
    static final int BUSY_SIGNALS = 64;

    /**
     * Most turns with work before the driver raises the signal. In each turn, the driver sends or receives one datagram of a stream.
     * If it raised the signal in each turn, the other threads would interrupt it. The archive would also force the log more often.
     */
    static final int BURST_LIMIT = 64;

    private final long longestSleepMs;
    private final AtomicLong count = new AtomicLong();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final Selector sockets;
    /** The node is busy until {@link #count} has this value. */
    private volatile long busyCount;

    /** Waits for a signal. */
    @FunctionalInterface
    private interface Waiter {
        void wake();
    }

    /** Idle strategy of one thread. */
    private abstract class SignalStrategy implements Waiter, IdleStrategy {
        private final int burstLimit;
        /** Turns with work since this thread has last raised the signal. */
        private int burstTurns;
        /** The value of {@link #count} before the current turn of the thread. */
        private long seen;
        /** Whether this thread takes another turn before it sleeps. */
        private boolean hasWorked;

        SignalStrategy(final int burstLimit) {
            this.burstLimit = burstLimit;
        }

        abstract void sleep();

        @Override
        public void idle(final int workCount) {
            if (workCount > 0) {
                hasWorked = true;
                burstTurns++;
                if (burstTurns == burstLimit) {
                    endBurst();
                }
            } else {
                idle();
            }
        }

        /**
         * Raises the signal, and counts those of other threads as seen. This is safe: {@link #hasWorked} is true, so this thread
         * looks for work again before it sleeps.
         */
        private void endBurst() {
            if (burstTurns >= BUSY_TURNS) {
                busyCount = count.get() + BUSY_SIGNALS;
            }
            burstTurns = 0;
            raise();
            seen = count.get();
        }

        @Override
        public void idle() {
            if (burstTurns > 0) {
                endBurst();
            }
            if (count.get() == seen) {
                if (hasWorked) {
                    hasWorked = false;
                    if (isBusy()) {
                        Thread.yield();
                    }
                    return;
                }
                waiters.add(this);
                if (count.get() == seen) {
                    sleep();
                }
                waiters.remove(this);
            }
            seen = count.get();
        }

        @Override
        public void reset() {
            // the next turn of the thread needs the state
        }
    }

    /** Waits on behalf of the media driver, also for its sockets. */
    private final class DriverStrategy extends SignalStrategy implements NodeSleep {
        DriverStrategy() {
            super(BURST_LIMIT);
        }

        @Override
        public void releaseClosed() {
            try {
                sockets.selectNow(ready -> {});
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void watch(final DatagramChannel socket) {
            try {
                socket.register(sockets, SelectionKey.OP_READ);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        void sleep() {
            try {
                sockets.select(ready -> {}, longestSleepMs);
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void wake() {
            sockets.wakeup();
        }
    }

    private final class ThreadStrategy extends SignalStrategy {
        private volatile Thread thread;

        ThreadStrategy() {
            super(1);
        }

        @Override
        public void idle() {
            thread = Thread.currentThread();
            super.idle();
        }

        @Override
        void sleep() {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(longestSleepMs));
        }

        @Override
        public void wake() {
            LockSupport.unpark(thread);
        }
    }

    /** Runs an action at the next signal. */
    public final class Listener implements Waiter {
        private final Runnable action;

        private Listener(final Runnable action) {
            this.action = action;
        }

        /**
         * Runs the action once at the next signal, on the thread that raises it.
         *
         * @param seen {@link #count} before the caller last looked for work. If there has been a signal since then, the action runs at once.
         */
        public void runAfter(final long seen) {
            waiters.add(this);
            if (count.get() != seen) {
                wake();
            }
        }

        @Override
        public void wake() {
            if (waiters.remove(this)) {
                action.run();
            }
        }
    }

    /**
     * Creates a signal.
     *
     * @param longestSleepMs time after which a thread wakes without a signal, {@link #LONGEST_SLEEP_MS} except in tests.
     */
    public WorkSignal(final long longestSleepMs) throws IOException {
        this.longestSleepMs = longestSleepMs;
        sockets = Selector.open();
    }

    /** Creates the idle strategy of the media driver. */
    public NodeSleep newDriverStrategy() {
        return new DriverStrategy();
    }

    /** Creates the idle strategy of a thread that exchanges messages with the driver, or with other such threads. */
    public IdleStrategy newIdleStrategy() {
        return new ThreadStrategy();
    }

    /**
     * Creates a listener for a thread that must not sleep in an idle strategy.
     *
     * @param action takes little time, for example it gives the thread a task.
     * @return the listener.
     */
    public Listener newListener(final Runnable action) {
        return new Listener(action);
    }

    /**
     * Returns whether a thread yields before its extra turn after work. Under load, more work usually arrives meanwhile. This saves a sleep.
     * Without load, a yield can cost milliseconds if other processes use all cores.
     */
    boolean isBusy() {
        return count.get() < busyCount;
    }

    /** Returns the number of signals so far. */
    public long count() {
        return count.get();
    }

    /** Wakes all threads. Call this method after an action that gives one of them work. */
    public void raise() {
        count.getAndIncrement();
        waiters.forEach(Waiter::wake);
    }

    /** Closes the selector, which releases the sockets that the driver has closed. Call this method after the driver has ended. */
    @Override
    public void close() {
        CloseHelper.quietClose(sockets);
    }
}
