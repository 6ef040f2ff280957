package io.venation.aeron.internal.idle;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.venation.aeron.internal.DriverInternals;
import io.venation.tuning.Profile;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Passes the results of a driver's turns on to its {@link DriverTurns}, and lets the thread that receives its datagrams wait. If that is
 * the only thread of the driver, and the profile lets it sleep, it waits for signals and admits guests.
 */
public final class DriverIdleStrategy implements IdleStrategy {
    /** A turn with more bytes has moved data, and not only heartbeats. */
    private static final int CONTROL_BYTES = 256;
    /** Most turns before a driver that keeps its turns wakes the agents. */
    private static final int BURST_LIMIT = 64;

    /** The part of a turn that another thread may run. */
    @FunctionalInterface
    public interface GuestTurn {
        /** Moves the windows of all streams, and with the flag also their datagrams. Returns the work done. */
        int run(boolean usesSockets);
    }

    private final Arrivals arrivals;
    private final DriverTurns turns;
    private final SleepTimes times;
    private final MediaDriver.Context context;
    private final IdleStrategy ofProfile;
    private final BooleanSupplier isPacing;
    /** Null if the driver admits no guests. */
    private final GuestTurn guestTurn;

    private final Runnable sleep = this::sleep;

    // null before the first turn
    private RingBuffer commands;
    private AtomicCounter sent;
    private AtomicCounter received;

    /** Those that no waiter knows yet. */
    private long events;

    private int burstTurns;
    private long changeCount;
    private long sentBytes;
    private long receivedBytes;
    /** Whether data waits for the rate of its line, which only a timer can serve. */
    private volatile boolean needsTimer;

    /**
     * Creates the strategy of a driver.
     *
     * @param isPacing  tells whether the last turn has held data back for the rate of its line.
     * @param guestTurn null if the driver has several threads.
     */
    public DriverIdleStrategy(
            final Arrivals arrivals,
            final DriverTurns turns,
            final MediaDriver.Context context,
            final BooleanSupplier isPacing,
            final GuestTurn guestTurn,
            final Profile.Idle idle) {
        this.arrivals = arrivals;
        this.turns = turns;
        this.context = context;
        this.isPacing = isPacing;
        this.guestTurn = idle == Profile.Idle.BACKOFF || idle == Profile.Idle.SLEEP ? guestTurn : null;
        times = turns.times;
        ofProfile = of(idle);
    }

    /** Creates the strategy that a profile names, for one thread. */
    public static IdleStrategy of(final Profile.Idle idle) {
        return switch (idle) {
            case BACKOFF ->
                new BackoffIdleStrategy(10, 20, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100));
            case SLEEP -> new SleepingIdleStrategy(SleepTimes.SHORT_NS);
            case YIELD -> YieldingIdleStrategy.INSTANCE;
            case SPIN -> BusySpinIdleStrategy.INSTANCE;
        };
    }

    /** Returns the turns of a driver, or null if it admits no guests. */
    public static DriverTurns turnsOf(final MediaDriver.Context context) {
        return context.sharedIdleStrategy() instanceof final WorkingIdleStrategy working
                        && working.strategy() instanceof final DriverIdleStrategy driver
                        && driver.guestTurn != null
                ? driver.turns
                : null;
    }

    @Override
    public void idle(final int workCount) {
        if (sent == null) {
            start();
        }
        final int taskCount = runDeferred();
        if (onTurns(workCount + taskCount)) {
            reset();
        } else if (guestTurn == null) {
            ofProfile.idle();
        } else {
            turns.pause(sleep);
        }
    }

    @Override
    public void idle() {
        idle(0);
    }

    private void start() {
        commands = DriverInternals.commands(context);
        sent = context.systemCounters().get(SystemCounterDescriptor.BYTES_SENT);
        received = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
        if (guestTurn != null) {
            turns.admitGuests(this::run);
        }
    }

    private int runDeferred() {
        final Runnable task = turns.takeDeferred();
        if (task == null) {
            return 0;
        }
        try {
            task.run();
        } catch (final RuntimeException e) {
            context.countedErrorHandler().onError(e);
        }
        return 1;
    }

    private void sleep() {
        if (!turns.isSignalled() && !arrivals.hasLine()) {
            ofProfile.idle();
        } else if (!turns.isSignalled() || needsTimer) {
            Sleeper.current().park(Math.max(times.batchNs(), SleepTimes.SHORT_NS));
        } else {
            turns.awaitSignal();
        }
    }

    /** Runs the driver in a guest. */
    private boolean run(final int turnLimit) {
        if (turnLimit == 0) {
            if (guestTurn.run(false) > 0) {
                turns.wake(); // it moves the window in time from now on, and sends the status messages of other streams
            }
            return true;
        }
        final boolean hadTimer = needsTimer;
        int total = 0;
        int work = 1;
        for (int i = 0; i < turnLimit && work > 0; i++) {
            work = guestTurn.run(true);
            total += work;
        }
        final boolean hasWorked = onTurns(total);
        if (needsTimer && !hadTimer) {
            turns.wake();
        }
        return turnLimit == 1 ? !hasWorked : work <= 0;
    }

    /** Passes the result of turns on to the threads that wait. Returns whether the turns have done work. */
    private boolean onTurns(final int workCount) {
        final long sentLength = sent.getPlain() - sentBytes;
        final long receivedLength = received.getPlain() - receivedBytes;
        sentBytes += sentLength;
        receivedBytes += receivedLength;
        // An endpoint processes the datagrams of a network path itself, so Aeron reports no work for them.
        final boolean hasWorked = workCount > 0 || receivedLength > 0;
        if (hasWorked && (receivedLength > 0 || sentLength == 0)) { // a turn that has only sent gives nobody work
            events |= arrivals.takeStreams() | (times.isBulk() ? 0 : Waiter.OTHER);
        }
        if (events != 0 && (!turns.keepsTurns || !hasWorked || ++burstTurns % BURST_LIMIT == 0)) {
            turns.signal(events);
            events = 0;
        }
        if (sentLength + receivedLength > CONTROL_BYTES) {
            times.onWork();
        }
        if (guestTurn != null && needsTimer != isPacing.getAsBoolean()) {
            needsTimer = !needsTimer;
        }
        final long count = commands == null ? changeCount + 1 : commands.producerPosition() + arrivals.setupCount();
        if (count != changeCount) {
            changeCount = count;
            turns.onChange();
        }
        if (times.add(turns.keepsTurns ? 0 : sentLength + receivedLength)
                && times.measure(arrivals.shortestRoundTripNs())) {
            turns.wake();
        }
        return hasWorked;
    }

    @Override
    public void reset() {
        ofProfile.reset();
    }
}
