package io.venation.host;

import io.venation.frame.LatticeFrame;
import java.util.List;

/**
 * Tells how much a node stores for the network.
 *
 * @param totalBytes  size of its disk.
 * @param freeBytes   free space there.
 * @param frameCounts by shard: number of frames on the disk.
 * @param readCounts  by shard: number of frames that the node has read for users in the last minute.
 */
public record DiskUsage(long totalBytes, long freeBytes, List<Long> frameCounts, List<Long> readCounts) {
    /** Copies the lists. */
    public DiskUsage {
        frameCounts = List.copyOf(frameCounts);
        readCounts = List.copyOf(readCounts);
    }

    /** Returns the number of all frames on the disk. */
    public long frameCount() {
        return frameCounts.stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the number of all reads. */
    public long readCount() {
        return readCounts.stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the bytes of these frames. */
    public long storedBytes() {
        return frameCount() * LatticeFrame.LENGTH;
    }
}
