package io.venation.aeron;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets the threads of a process sleep longer while it moves much data over long lines. Each wake-up then finds more work, and a
 * millisecond hardly changes the delay of such a line. In a virtual machine, a thread that wakes every 200 µs can take a tenth
 * of a core.
 *
 * <p>While a line carries little data, the driver and the last sleeping agent wake each other. A frame then rarely waits for their sleep.
 *
 * <p>The driver's thread updates the load. Any thread can sleep.
 */
final class LineLoad {
    private static final int BULK_FACTOR = 5;
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONG_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** 20 Mbit/s, in bytes per nanosecond. */
    private static final double LOWEST_RATE = 0.0025;
    /** 1 Gbit/s fills half of a socket buffer of the default size in a millisecond. */
    private static final double HIGHEST_RATE = 0.125;

    private volatile boolean isBulk;
    private volatile boolean isLight;
    /** The thread of the driver, and that of the last agent that has slept. Null while they run. */
    private final AtomicReference<Thread> sleepingDriver = new AtomicReference<>();

    private final AtomicReference<Thread> sleepingAgent = new AtomicReference<>();
    private long periodStartNs;
    private long periodStartBytes;

    /** Returns whether {@link #update} should be called. */
    boolean isDue(final long nowNs) {
        return periodStartNs == 0 || nowNs - periodStartNs >= PERIOD_NS;
    }

    /**
     * Ends a period.
     *
     * @param totalBytes  that the driver has sent and received since its start.
     * @param roundTripNs of its shortest line; 0 if it has no line, or one that is not measured yet.
     */
    void update(final long totalBytes, final long roundTripNs, final long nowNs) {
        final double rate = (double) (totalBytes - periodStartBytes) / (nowNs - periodStartNs);
        isBulk = roundTripNs >= LONG_ROUND_TRIP_NS && rate >= LOWEST_RATE && rate <= HIGHEST_RATE;
        isLight = roundTripNs > 0 && rate < LOWEST_RATE;
        periodStartNs = nowNs;
        periodStartBytes = totalBytes;
    }

    /** Returns how long a thread should sleep now, if it usually sleeps for this time. */
    long sleepNs(final long usualNs) {
        return isBulk ? BULK_FACTOR * usualNs : usualNs;
    }

    /** Returns a strategy that never spins, for any number of threads that carry no frames. */
    IdleStrategy newIdleStrategy(final long usualNs) {
        return new Sleep(usualNs, new AtomicReference<>(), new AtomicReference<>());
    }

    /** Returns a strategy for the agents of sessions, which wakes the driver. */
    IdleStrategy newAgentStrategy(final long usualNs) {
        return new Sleep(usualNs, sleepingAgent, sleepingDriver);
    }

    /** Returns a strategy for the driver, which wakes an agent. */
    IdleStrategy newDriverStrategy(final long usualNs) {
        return new Sleep(usualNs, sleepingDriver, sleepingAgent);
    }

    private final class Sleep implements IdleStrategy {
        private final long usualNs;
        private final AtomicReference<Thread> own;
        private final AtomicReference<Thread> other;

        Sleep(final long usualNs, final AtomicReference<Thread> own, final AtomicReference<Thread> other) {
            this.usualNs = usualNs;
            this.own = own;
            this.other = other;
        }

        @Override
        public void idle(final int workCount) {
            if (workCount <= 0) {
                idle();
            } else if (isLight) {
                LockSupport.unpark(other.getAndSet(null));
            }
        }

        @Override
        public void idle() {
            own.set(Thread.currentThread());
            LockSupport.parkNanos(sleepNs(usualNs));
            own.compareAndSet(Thread.currentThread(), null);
        }

        @Override
        public void reset() {}
    }
}
