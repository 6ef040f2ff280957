package io.venation.bench.internal.measure;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Watches how much processor time the hypervisor takes from this machine. Any thread. */
public final class StolenTime implements AutoCloseable {
    private static final int PERIOD_SECONDS = 3;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private Machine.Load period = new Machine.Load();
    private double peak;

    /** Starts a thread. */
    @SuppressWarnings("FutureReturnValueIgnored") // the task does not fail, and ends with the timer
    public StolenTime() {
        timer.scheduleWithFixedDelay(this::endPeriod, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    private synchronized void endPeriod() {
        peak = Math.max(peak, period.stolen());
        period = new Machine.Load();
    }

    /** Returns the highest share of all cores in one of the periods that have ended since the last call. */
    public synchronized double takePeak() {
        final double share = peak;
        peak = 0;
        return share;
    }

    @Override
    public void close() {
        timer.close();
    }
}
