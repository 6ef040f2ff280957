package io.venation.aeron.internal.driver;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Measures the time in which this process runs. The clock stops while the process is stopped or its machine is
 * suspended. Changes of the system time do not affect it.
 *
 * <p>An embedded driver and its client share this clock. With the system's clocks, each of them would detect a timeout
 * of the other after a pause of 10 s, and the client would close all streams.
 *
 * <p>Any thread. At least one thread reads the clock all the time: the client's thread, every few milliseconds.
 */
final class ProcessClock implements NanoClock, EpochClock {
    /** A longer time between two readings is a pause and counts as this time. */
    static final long STEP_LIMIT_NS = TimeUnit.SECONDS.toNanos(1);

    /** Readings closer to the recorded one are not recorded, so that the threads share an unchanged cache line. */
    private static final long RECORD_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Reading(long systemNs, long pausedNs) {}

    private final NanoClock systemClock;
    private final long startNs;
    private final long startMs;
    private final AtomicReference<Reading> recorded;

    ProcessClock(final NanoClock systemClock, final EpochClock epochClock) {
        this.systemClock = systemClock;
        startNs = systemClock.nanoTime();
        startMs = epochClock.time();
        recorded = new AtomicReference<>(new Reading(startNs, 0));
    }

    @Override
    public long nanoTime() {
        while (true) {
            final Reading last = recorded.get();
            final long systemNs = systemClock.nanoTime();
            final long elapsedNs = systemNs - last.systemNs;
            if (elapsedNs < RECORD_INTERVAL_NS) {
                return systemNs - last.pausedNs;
            }
            final long pausedNs = last.pausedNs + Math.max(0, elapsedNs - STEP_LIMIT_NS);
            recorded.compareAndSet(last, new Reading(systemNs, pausedNs)); // if this fails, another thread has done it
        }
    }

    @Override
    public long time() {
        return startMs + TimeUnit.NANOSECONDS.toMillis(nanoTime() - startNs);
    }
}
