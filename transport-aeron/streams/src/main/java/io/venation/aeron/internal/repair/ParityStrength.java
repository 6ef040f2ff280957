package io.venation.aeron.internal.repair;

import io.venation.aeron.internal.DriverLimits;

/**
 * Chooses the length of parity groups from the recent loss of a stream. A receiver requests each lost datagram at once, even if parity
 * then rebuilds it. So the repairs show the loss of the line.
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

    private long lastNewCount;
    private long lastRepairCount;
    private double newWeight;
    private double repairWeight;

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
