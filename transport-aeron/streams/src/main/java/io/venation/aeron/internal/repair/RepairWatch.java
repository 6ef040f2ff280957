package io.venation.aeron.internal.repair;

import java.util.concurrent.TimeUnit;

/**
 * Notices that the data of a stream does not arrive: the receiver requests one position again and again, although each request was served. A
 * slow subscriber causes no requests. One thread: the driver's sender.
 */
public final class RepairWatch {
    static final long STALL_NS = TimeUnit.SECONDS.toNanos(2);
    /** At a loss of 30 %, about one datagram in 200,000 needs so many repairs. */
    static final int REPAIR_LIMIT = 10;

    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(1);

    private long position;
    private int count;
    private long firstNs;
    private long lastNs;

    /** Records a repair that has left. Returns true if the stream stalls, and then begins again. */
    public boolean onRepair(final long repairedPosition, final long roundTripNs, final long nowNs) {
        if (count == 0 || nowNs - lastNs > QUIET_NS + 2 * roundTripNs) { // the watched position has arrived
            position = repairedPosition;
            count = 0;
            firstNs = nowNs;
        }
        if (repairedPosition != position) {
            return false;
        }
        lastNs = nowNs;
        count = count + 1 >= REPAIR_LIMIT && nowNs - firstNs >= STALL_NS ? 0 : count + 1;
        return count == 0;
    }
}
