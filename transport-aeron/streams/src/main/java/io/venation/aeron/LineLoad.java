package io.venation.aeron;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.IdleStrategy;

/**
 * Lets the threads of a process sleep five times longer while it moves much data over long lines. Each wake-up then finds more work, and a
 * millisecond hardly changes the delay of such a line. In a virtual machine, a thread that wakes every 200 µs can take a tenth
 * of a core.
 *
 * <p>The threads also sleep longer while the process is quiet: no frames pass its sockets, and no thread has found work for 5 ms.
 *
 * <p>While the process is quiet or a line carries little data, the driver and the last sleeping agent wake each other. A frame then
 * rarely waits for the sleep of both.
 *
 * <p>The driver's thread updates the load. Any thread can sleep.
 */
final class LineLoad {
    private static final int LONG_SLEEP_FACTOR = 5;
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONG_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** 20 Mbit/s, in bytes per nanosecond. */
    private static final double LOWEST_RATE = 0.0025;
    /** 1 Gbit/s fills half of a socket buffer of the default size in a millisecond. */
    private static final double HIGHEST_RATE = 0.125;

    /** 160 kbit/s, in bytes per nanosecond. The heartbeats of a few streams stay below it. One full frame in a period is above it. */
    private static final double SILENT_RATE = 0.000_02;

    /** The answer to a message, or the end of an fsync, often comes within this time. */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private volatile boolean isQuiet;

    /** Whether {@link #newAgentStrategy} was called. Only its agents wake the driver, so without them the process is never quiet. */
    private volatile boolean hasAgents;

    /** Whether a thread has found work since the driver's last call of {@link #updateQuiet}. */
    private volatile boolean hasWorked;

    private volatile boolean isBulk;
    private volatile boolean isLight;
    /** The thread of the driver, and that of the last agent that has slept. Null while they run. */
    private final AtomicReference<Thread> sleepingDriver = new AtomicReference<>();

    private final AtomicReference<Thread> sleepingAgent = new AtomicReference<>();
    private long periodStartNs;
    private long periodStartBytes;
    private boolean isSilent;
    private long workNs;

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
        isSilent = rate < SILENT_RATE;
        periodStartNs = nowNs;
        periodStartBytes = totalBytes;
    }

    /** Decides whether the process is quiet. The driver calls this method before each sleep. Without it, the process is never quiet. */
    boolean updateQuiet(final long nowNs) {
        if (hasWorked) {
            hasWorked = false;
            workNs = nowNs;
        }
        final boolean isQuietNow = hasAgents && isSilent && nowNs - workNs >= QUIET_NS;
        if (isQuietNow != isQuiet) {
            isQuiet = isQuietNow;
        }
        return isQuietNow;
    }

    /** Returns how long a thread should sleep now, if it usually sleeps for this time. */
    long sleepNs(final long usualNs) {
        return isBulk || (isQuiet && !hasWorked) ? LONG_SLEEP_FACTOR * usualNs : usualNs;
    }

    /** Returns a strategy that never spins, for any number of threads that carry no frames. */
    IdleStrategy newIdleStrategy(final long usualNs) {
        return new Sleep(usualNs, new AtomicReference<>(), new AtomicReference<>());
    }

    /** Returns a strategy for the agents of sessions, which wakes the driver. */
    IdleStrategy newAgentStrategy(final long usualNs) {
        hasAgents = true;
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
                return;
            }
            if (!hasWorked) { // a write in each turn would move the cache line between the cores
                hasWorked = true;
            }
            if (isLight || isQuiet) {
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
