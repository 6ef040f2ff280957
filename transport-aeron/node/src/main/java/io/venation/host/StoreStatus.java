package io.venation.host;

import io.venation.cam.ShardMap;
import io.venation.cam.ShardStatus;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Describes the store of a network as one of its nodes sees it.
 *
 * @param frameCount    number of frames on the disk of this node.
 * @param receivedCount number of frames that this node has copied from others since its start.
 * @param nodeCount     number of nodes that run and store frames.
 * @param map           tells which nodes store a frame; null if this node does not know it yet.
 * @param shards        all shards of the map, in the order of their numbers.
 * @param disks         by node that runs: how much it stores. A node that has not told it is missing.
 * @param losses        from {@link io.venation.cam.internal.ShardLosses#all}.
 * @param drained       nodes that give their frames to others, because an operator wants to remove them.
 * @param graceMs       time after which others replace a node that is gone.
 */
public record StoreStatus(
        long frameCount,
        long receivedCount,
        int nodeCount,
        ShardMap map,
        List<ShardStatus> shards,
        Map<Digest, DiskUsage> disks,
        SortedMap<Integer, Long> losses,
        Set<Digest> drained,
        long graceMs) {}
