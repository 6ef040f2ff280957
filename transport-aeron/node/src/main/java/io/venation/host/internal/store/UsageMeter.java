package io.venation.host.internal.store;

import io.venation.cam.ShardMap;
import io.venation.frame.LatticeFrame;
import io.venation.host.DiskUsage;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Measures how much a node stores for the network, and how many frames it reads for users. One thread, that of the {@link NetworkStore}.
 */
final class UsageMeter {
    /** Parts of the last minute. */
    private static final int PART_COUNT = 12;

    private static final long PART_MS = 5_000;

    private final NodeThread thread;
    private final File directory;
    private final KeptFrames disk;
    /** In each part: the reads by slot. */
    private final int[][] reads = new int[PART_COUNT][LatticeFrame.LENGTH];

    private int part;

    /**
     * Begins to count.
     *
     * @param directory on the disk.
     */
    UsageMeter(final NodeThread thread, final File directory, final KeptFrames disk) {
        this.thread = thread;
        this.directory = directory;
        this.disk = disk;
        thread.after(PART_MS, this::beginPart);
    }

    private void beginPart() {
        thread.after(PART_MS, this::beginPart);
        part = (part + 1) % PART_COUNT;
        Arrays.fill(reads[part], 0);
    }

    /** Counts a read. */
    void onRead(final Digest frame) {
        reads[part][frame.placementSlot()]++;
    }

    /** Returns the bytes that this node can store, used or free. Other programs need some space too. If the disk has failed, returns 0. */
    long capacity() {
        return disk.hasFailed() ? 0 : disk.count() * LatticeFrame.LENGTH + disk.roomBytes() / 10 * 9;
    }

    /**
     * Returns how much this node stores.
     *
     * @param map of the network, or null.
     */
    DiskUsage usage(final ShardMap map) {
        final int[] frames = disk.slotCounts();
        return new DiskUsage(
                directory.getTotalSpace(), directory.getUsableSpace(), byShard(map, frames), byShard(map, reads));
    }

    /** Adds the counts of all slots of each shard. */
    private static List<Long> byShard(final ShardMap map, final int[]... slots) {
        final long[] counts = new long[map == null ? 0 : map.shards().size()];
        for (int slot = 0; slot < LatticeFrame.LENGTH && map != null; slot++) {
            for (final int[] part : slots) {
                counts[map.shardOf(slot)] += part[slot];
            }
        }
        return LongStream.of(counts).boxed().toList();
    }
}
