package io.venation.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.driver.status.SystemCounters;
import io.venation.tuning.Profile;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Lets the driver's thread wait for datagrams. Between those of another machine it sleeps, because a turn without a datagram
 * costs as much as one with a datagram. For peers on this machine it uses the strategy of the profile. If that strategy
 * sleeps at all, the thread sleeps longer while the process is quiet: see {@link LineLoad}. On a line, a
 * {@link SendBurst} follows each turn with work.
 */
final class DriverIdleStrategy implements IdleStrategy {
    /** Socket buffers of the default size hold what 5 Gbit/s bring in this time. */
    static final long LINE_SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final IdleStrategy local;
    private final IdleStrategy line;
    private final boolean canBeQuiet;
    private final ReceiveGuard guard;
    private final LineLoad load;
    private final MediaDriver.Context context;
    /** Null until the driver has a line. */
    private SendBurst burst;

    DriverIdleStrategy(
            final ReceiveGuard guard, final LineLoad load, final MediaDriver.Context context, final Profile.Idle idle) {
        this.guard = guard;
        this.load = load;
        this.context = context;
        local = of(idle);
        canBeQuiet = idle == Profile.Idle.BACKOFF || idle == Profile.Idle.SLEEP;
        line = load.newDriverStrategy(LINE_SLEEP_NS);
    }

    /** Creates the strategy that a profile names, for one thread. */
    static IdleStrategy of(final Profile.Idle idle) {
        return switch (idle) {
            case BACKOFF ->
                new BackoffIdleStrategy(10, 20, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100));
            case SLEEP -> new SleepingIdleStrategy(LINE_SLEEP_NS);
            case YIELD -> YieldingIdleStrategy.INSTANCE;
            case SPIN -> BusySpinIdleStrategy.INSTANCE;
        };
    }

    /** Returns whether the driver sleeps as soon as it has no work. */
    boolean sleeps() {
        return guard.hasLine();
    }

    @Override
    public void idle(final int workCount) {
        if (workCount > 0) {
            reset();
            line.idle(workCount);
            if (sleeps()) {
                if (burst == null) {
                    burst = SendBurst.of(context);
                }
                burst.run();
            }
        } else {
            idle();
        }
    }

    @Override
    public void idle() {
        final long nowNs = context.senderCachedNanoClock().nanoTime();
        if (load.isDue(nowNs)) {
            final SystemCounters counters = context.systemCounters();
            load.update(
                    counters.get(SystemCounterDescriptor.BYTES_SENT).get()
                            + counters.get(SystemCounterDescriptor.BYTES_RECEIVED)
                                    .get(),
                    guard.shortestRoundTripNs(),
                    nowNs);
        }
        if ((canBeQuiet && load.updateQuiet(nowNs)) || sleeps()) {
            line.idle();
        } else {
            local.idle();
        }
    }

    @Override
    public void reset() {
        local.reset();
    }
}
