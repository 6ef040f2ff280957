package io.venation.aeron.internal.idle;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.venation.aeron.internal.DriverInternals;
import io.venation.tuning.Profile;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Lets the driver's thread wait for datagrams. Under a light {@link LineLoad}, it waits for a signal, and shares its {@link DriverTurns}.
 * Otherwise it sleeps for a fixed time between the datagrams of another machine, because a turn without a datagram costs as much as one
 * with a datagram. For peers on this machine it uses the strategy of the profile; under a light load only if that strategy never sleeps.
 */
public final class DriverIdleStrategy implements IdleStrategy {
    /** Socket buffers of the default size hold what 5 Gbit/s bring in this time. */
    public static final long LINE_SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(200);

    /** A turn with more bytes has moved data, and not only heartbeats. */
    private static final int CONTROL_BYTES = 256;

    private final IdleStrategy local;
    private final boolean profileSleeps;
    private final Arrivals arrivals;
    private final LineLoad load;
    private final DriverTurns turns;
    private final MediaDriver.Context context;
    private final IntSupplier turn;
    private final Runnable sleep = this::sleep;
    private final Runnable wakeAgents;
    /** Null before the first turn, and if Aeron hides it. */
    private RingBuffer commands;

    private boolean hasStarted;
    private long changeCount;
    private long sentBytes;
    private long receivedBytes;

    /** Creates the strategy of a driver. Other threads call {@code turn} to run all its parts once. */
    public DriverIdleStrategy(
            final Arrivals arrivals,
            final LineLoad load,
            final MediaDriver.Context context,
            final IntSupplier turn,
            final Profile.Idle idle) {
        this.arrivals = arrivals;
        this.load = load;
        this.context = context;
        this.turn = turn;
        turns = load.turns();
        wakeAgents = load::wakeAgents;
        local = of(idle);
        profileSleeps = idle == Profile.Idle.BACKOFF || idle == Profile.Idle.SLEEP;
        if (profileSleeps) {
            load.allowRest();
        }
    }

    /** Creates the strategy that a profile names, for one thread. */
    public static IdleStrategy of(final Profile.Idle idle) {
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
        return arrivals.hasLine();
    }

    /** Returns whether a datagram ends the sleep of some thread. */
    boolean awaitsEvents() {
        return load.isSignalled();
    }

    SocketWait socketWait() {
        return turns.sockets();
    }

    @Override
    public void idle(final int workCount) {
        if (onTurns(workCount)) {
            reset();
        } else {
            turns.pause(sleep);
        }
    }

    @Override
    public void idle() {
        idle(0);
    }

    private void sleep() {
        if (load.isSignalled() && !load.hasSilentStreams() && (profileSleeps || sleeps())) {
            turns.awaitSignal(load.sleepNs(LINE_SLEEP_NS), wakeAgents);
        } else if (sleeps()) {
            LockSupport.parkNanos(load.batchNs(LINE_SLEEP_NS));
        } else {
            local.idle();
        }
    }

    /** Runs the driver in another thread. */
    private boolean run(final int turnLimit) {
        int total = 0;
        int work = 1;
        for (int i = 0; i < turnLimit && work > 0; i++) {
            work = turn.getAsInt();
            total += work;
        }
        onTurns(total);
        return work <= 0;
    }

    /** Passes the result of turns on to the agents. Returns whether they have done work. */
    private boolean onTurns(final int workCount) {
        final long received = total(SystemCounterDescriptor.BYTES_RECEIVED);
        // An endpoint processes the datagrams of a network path itself, so Aeron reports no work for them.
        final boolean hasWorked = workCount > 0 || (received != receivedBytes && load.isLight());
        if (hasWorked) {
            final long sent = total(SystemCounterDescriptor.BYTES_SENT);
            if (received != receivedBytes || sent == sentBytes) { // a turn that has only sent gives the agents no work
                load.wakeAgents();
            }
            if (sent - sentBytes + received - receivedBytes > CONTROL_BYTES) {
                load.onData();
            }
            sentBytes = sent;
            receivedBytes = received;
        }
        updateLoad();
        return hasWorked;
    }

    private void updateLoad() {
        if (!hasStarted) {
            hasStarted = true;
            commands = DriverInternals.commands(context);
            turns.start(this::run);
        }
        final long nowNs = context.senderCachedNanoClock().nanoTime();
        final long count = commands == null ? changeCount + 1 : commands.producerPosition() + arrivals.setupCount();
        if (count != changeCount) {
            changeCount = count;
            load.onChange(nowNs);
        }
        if (load.isDue(nowNs)) {
            load.update(
                    total(SystemCounterDescriptor.BYTES_SENT) + total(SystemCounterDescriptor.BYTES_RECEIVED),
                    arrivals.shortestRoundTripNs(),
                    nowNs);
        }
    }

    private long total(final SystemCounterDescriptor counter) {
        return context.systemCounters().get(counter).getPlain();
    }

    @Override
    public void reset() {
        local.reset();
    }
}
