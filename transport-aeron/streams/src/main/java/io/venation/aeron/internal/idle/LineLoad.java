package io.venation.aeron.internal.idle;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Decides how the threads of a process wait. In a virtual machine, a thread that wakes every 200 µs can take a tenth of a core.
 *
 * <ul>
 *   <li>Under a <b>light</b> load, the driver and the agents of sessions wake each other, so a message waits for no timer. Their timers only
 *       serve events without a signal, and double while there is no work.
 *   <li>Under a <b>heavy</b> load, they sleep for a fixed time, so that each turn finds a batch. That time is five times as long for
 *       <b>bulk</b> data on long lines, whose delay it hardly changes.
 *   <li>Aeron's client and executor only open and close streams. They sleep long, except after a command or a new stream.
 * </ul>
 *
 * <p>The driver's thread updates the load. Without that, all threads sleep for their usual time. Any thread can sleep.
 */
public final class LineLoad {
    static final long LONGEST_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(8);

    private static final int BULK_SLEEP_FACTOR = 5;

    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONG_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** 20 Mbit/s, in bytes per nanosecond. */
    private static final double HEAVY_RATE = 0.0025;
    /** 20,000 frames or messages in a second. Streams in shared memory pass no socket. */
    private static final double HEAVY_WORK_RATE = 0.000_02;
    /** 1 Gbit/s fills half of a socket buffer of the default size in a millisecond. */
    private static final double HIGHEST_BULK_RATE = 0.125;

    /** Further threads of a kind wake only by their timers. */
    private static final int THREAD_LIMIT = 8;

    private final Runnable wakeDriver;
    private final NanoClock clock;
    private final Sleepers agents = new Sleepers();
    private final Sleepers services = new Sleepers();
    /** Of all agents in this period. */
    private final AtomicInteger workCount = new AtomicInteger();

    /** Whether {@link #newAgentStrategy} was called. Only its agents wake the driver. */
    private volatile boolean hasAgents;

    private volatile boolean hasSilentStreams;
    private volatile boolean isLight;
    private volatile boolean isBulk;
    private volatile boolean mayRest;
    /** Whether streams have been opened or closed in this period or the last one. */
    private volatile boolean isChanging = true;

    private volatile long workNs;

    private long changeNs;
    private long periodStartNs;
    private long periodStartBytes;

    public LineLoad(final Runnable wakeDriver, final NanoClock clock) {
        this.wakeDriver = wakeDriver;
        this.clock = clock;
        workNs = clock.nanoTime();
    }

    /** Lets timers grow beyond the usual time. */
    void allowRest() {
        mayRest = true;
    }

    /** Notes that the driver also carries an application's streams. They do not wake it, so the load is never light. */
    public void expectSilentStreams() {
        hasSilentStreams = true;
    }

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
        final double elapsedNs = (double) (nowNs - periodStartNs);
        final double rate = (totalBytes - periodStartBytes) / elapsedNs;
        isBulk = roundTripNs >= LONG_ROUND_TRIP_NS && rate >= HEAVY_RATE && rate <= HIGHEST_BULK_RATE;
        isLight = workCount.getAndSet(0) / elapsedNs < HEAVY_WORK_RATE
                && rate < HEAVY_RATE
                && hasAgents
                && !hasSilentStreams;
        isChanging &= nowNs - changeNs < PERIOD_NS;
        periodStartNs = nowNs;
        periodStartBytes = totalBytes;
    }

    /** Notes that a stream opens or closes. That takes steps of several threads, which do not wake each other. */
    void onChange(final long nowNs) {
        changeNs = nowNs;
        if (!isChanging) {
            isChanging = true;
            services.wake();
            agents.wake();
        }
    }

    boolean isLight() {
        return isLight;
    }

    /** Returns whether the driver can sleep until a datagram arrives or an agent wakes it. */
    boolean isSignalled() {
        return isLight && !isChanging;
    }

    /** Notes that the driver has moved data. More can wait for the pacer, which has no timer of its own. */
    void onData() {
        workNs = clock.nanoTime();
    }

    /** Notes that the driver may have made work for the agents. */
    void wakeAgents() {
        if (isLight) {
            agents.wake();
        }
    }

    /** Returns how long the driver or an agent should sleep now, if it usually sleeps for this time. */
    long sleepNs(final long usualNs) {
        if (mayRest && isSignalled()) {
            return Math.max(usualNs, Math.min(clock.nanoTime() - workNs, LONGEST_SLEEP_NS));
        }
        return isBulk ? BULK_SLEEP_FACTOR * usualNs : usualNs;
    }

    /** Returns a strategy that never spins, for threads that carry no frames. */
    public IdleStrategy newServiceStrategy(final long usualNs) {
        return new Sleep() {
            @Override
            public void idle() {
                services.park(isChanging ? usualNs : Math.max(usualNs, LONGEST_SLEEP_NS));
            }

            @Override
            void onWork(final int count) {}
        };
    }

    /** Returns a strategy that never spins, for the agents of sessions. */
    public IdleStrategy newAgentStrategy(final long usualNs) {
        hasAgents = true;
        return new Sleep() {
            @Override
            public void idle() {
                agents.park(sleepNs(usualNs));
            }

            @Override
            void onWork(final int count) {
                workCount.getAndAdd(Math.min(count, Short.MAX_VALUE));
                workNs = clock.nanoTime();
                wakeDriver.run();
                wakeAgents();
            }
        };
    }

    private abstract static class Sleep implements IdleStrategy {
        abstract void onWork(int count);

        @Override
        public void idle(final int workCount) {
            if (workCount > 0) {
                onWork(workCount);
            } else {
                idle();
            }
        }

        @Override
        public void reset() {}
    }

    /** Contains the threads that have slept. A running thread keeps its wake-up for the next sleep, so none is lost. */
    private static final class Sleepers {
        private final AtomicReferenceArray<Thread> threads = new AtomicReferenceArray<>(THREAD_LIMIT);

        void park(final long sleepNs) {
            if (!add(Thread.currentThread())) { // a new thread can have missed a wake-up
                LockSupport.parkNanos(sleepNs);
            }
        }

        private boolean add(final Thread own) {
            int free = -1;
            for (int i = 0; i < THREAD_LIMIT; i++) {
                final Thread thread = threads.get(i);
                if (own.equals(thread)) {
                    return false;
                }
                free = free < 0 && (thread == null || !thread.isAlive()) ? i : free;
            }
            if (free >= 0) {
                threads.set(free, own); // if two threads take one place, the other one repeats this at its next sleep
            }
            return free >= 0;
        }

        void wake() {
            for (int i = 0; i < THREAD_LIMIT; i++) {
                final Thread thread = threads.get(i);
                if (thread != null && !thread.equals(Thread.currentThread())) {
                    LockSupport.unpark(thread);
                }
            }
        }
    }
}
