package io.venation.link.internal;

import io.venation.aeron.StreamTotals;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.security.KeyDirectory;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Contains all that the decisions of a link need from their process, apart from the disk and the channel.
 *
 * @param kernels          of the link's thread.
 * @param clock            the system's monotonic clock.
 * @param epochClock       the time of day.
 * @param workers          creates a worker with a name.
 * @param turns            of the link's thread.
 * @param keys             null if the sessions use no keys.
 * @param trust            knows the keys and the permissions of the peers.
 * @param totals            null if frames are not counted.
 * @param refusedDatagrams returns how many datagrams the driver has dropped.
 * @param handOverCount    a sink passes runs with at least so many frames to its workers; {@link #NEVER} without spare cores.
 * @param processId        random. It tells this end of a link from its clones, and from its earlier starts.
 */
public record Environment(
        FrameKernels kernels,
        NanoClock clock,
        EpochClock epochClock,
        Function<String, Worker> workers,
        Turns turns,
        KeyDirectory keys,
        Trust trust,
        StreamTotals totals,
        LongSupplier refusedDatagrams,
        int handOverCount,
        long processId) {
    public static final int NEVER = Integer.MAX_VALUE;

    public boolean hasSpareCores() {
        return handOverCount != NEVER;
    }

    /** Returns kernels of the same kind for another thread. */
    public FrameKernels newKernels() {
        return Kernels.select(kernels.mechanism().label());
    }
}
