package io.venation.aeron.internal.repair;

import io.venation.aeron.internal.DriverLimits;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the length of parity groups from the recent loss of a stream. A receiver requests each lost datagram at once, even if parity
 * then rebuilds it. So the repairs show the loss of the line. A stream gets no parity if that would take capacity from its data, or if a
 * repair takes hardly longer.
 *
 * <p>One thread: the driver's sender.
 */
public final class ParityStrength {
    /** With this number of losses in a group, parity rebuilds about 99 of 100 lost datagrams. */
    private static final double LOSSES_PER_GROUP = 0.01;

    /** Limits parity to a fifth of the line. */
    private static final int SHORTEST_GROUP = 4;
    /** A loss counts for about so many new datagrams. */
    private static final double MEMORY_COUNT = 20_000;

    private static final double LEAST_LOSS = 1e-5;

    private static final long SHORTEST_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** From 200 Mbit/s on, parity can take processor time that the data needs. In bytes per nanosecond. */
    private static final double HIGHEST_RATE = 0.025;
    /** A stream that has had waiting data for this long, besides two round trips, fills its line. */
    private static final long BACKLOG_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** So long it then gets no parity, so that a nearly full line does not alternate. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long RATE_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** An incomplete group waits for this part of a round trip, which limits the parity of a slow stream. */
    private static final int WAIT_DIVISOR = 8;

    private static final long LONGEST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(6);

    private long drainedNs;
    private long busyNs;
    private long periodNs;
    private long periodBytes;

    private long lastNewCount;
    private long lastRepairCount;
    private double newWeight;
    private double repairWeight;

    public ParityStrength(final long nowNs) {
        drainedNs = nowNs;
        periodNs = nowNs;
        busyNs = nowNs - PAUSE_NS;
    }

    /** Returns how long an incomplete group may wait for further datagrams. */
    public static long waitNs(final long roundTripNs) {
        return Math.min(roundTripNs / WAIT_DIVISOR, LONGEST_WAIT_NS);
    }

    /** Records that the stream has nothing to send. */
    public void onDrained(final long nowNs) {
        drainedNs = nowNs;
    }

    /** Takes the total of the sent bytes. Returns whether parity would save time, and the line has room for it. */
    public boolean isUseful(final long sentBytes, final long roundTripNs, final long nowNs) {
        if (nowNs - periodNs >= RATE_PERIOD_NS) {
            busyNs = sentBytes - periodBytes > HIGHEST_RATE * (nowNs - periodNs) ? nowNs : busyNs;
            periodNs = nowNs;
            periodBytes = sentBytes;
        }
        busyNs = nowNs - drainedNs > BACKLOG_NS + 2 * roundTripNs ? nowNs : busyNs;
        return roundTripNs >= SHORTEST_ROUND_TRIP_NS && nowNs - busyNs >= PAUSE_NS;
    }

    /** Takes the totals of new and of repeated datagrams. Returns the datagrams for each parity datagram, or 0 for no parity. */
    public int groupLength(final long newCount, final long repairCount) {
        final double kept = Math.exp((lastNewCount - newCount) / MEMORY_COUNT);
        newWeight = kept * newWeight + (double) (newCount - lastNewCount);
        repairWeight = kept * repairWeight + (double) (repairCount - lastRepairCount);
        lastNewCount = newCount;
        lastRepairCount = repairCount;
        final double loss = repairWeight / Math.max(1, newWeight);
        return loss < LEAST_LOSS
                ? 0
                : Math.clamp(Math.round(LOSSES_PER_GROUP / loss), SHORTEST_GROUP, DriverLimits.PARITY_LIMIT);
    }
}
