package io.venation.cam.internal;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Tells how much the shards of a map are used.
 *
 * @param storedBytes   length of all frames, without their copies.
 * @param reads         by shard: reads per interval. The latest interval counts half, the one before a quarter, and so on. Empty
 *                      if they are not known.
 * @param busyIntervals by shard: successive intervals up to now in which it had more than 1.2 × the mean reads.
 */
public record ShardLoads(long storedBytes, List<Long> reads, List<Integer> busyIntervals) {
    /** The loads of an empty network. */
    public static final ShardLoads NONE = new ShardLoads(0, List.of(), List.of());

    private static final double BUSY = 1.2;

    /** Copies the lists, and checks their lengths. */
    public ShardLoads {
        reads = List.copyOf(reads);
        busyIntervals = List.copyOf(busyIntervals);
        if (reads.size() != busyIntervals.size() || storedBytes < 0) {
            throw new IllegalArgumentException("storedBytes=" + storedBytes + " reads=" + reads.size()
                    + " busyIntervals=" + busyIntervals.size() + ": must have an entry for each shard");
        }
    }

    /**
     * Returns the loads after another interval.
     *
     * @param nextBytes length of all frames, without their copies.
     * @param nextReads by shard: reads in this interval, of all nodes together.
     * @return the loads, which {@link ReceiptSharding} uses until the next interval.
     */
    public ShardLoads next(final long nextBytes, final List<Long> nextReads) {
        final double mean =
                nextReads.stream().mapToLong(Long::longValue).average().orElse(0);
        final boolean isSameMap = reads.size() == nextReads.size(); // otherwise, a split has changed some shards
        return new ShardLoads(
                nextBytes,
                IntStream.range(0, nextReads.size())
                        .mapToObj(shard ->
                                isSameMap ? (reads.get(shard) + nextReads.get(shard)) / 2 : nextReads.get(shard))
                        .toList(),
                IntStream.range(0, nextReads.size())
                        .mapToObj(shard -> nextReads.get(shard) <= BUSY * mean
                                ? 0
                                : 1 + (shard < busyIntervals.size() ? busyIntervals.get(shard) : 0))
                        .toList());
    }
}
