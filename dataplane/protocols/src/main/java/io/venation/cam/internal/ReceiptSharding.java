package io.venation.cam.internal;

import io.venation.cam.ShardMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Plans the changes of a {@link ShardMap}. It replaces lost copies, fills new nodes, and relieves full and busy ones.
 *
 * <pre>
 *   members ─┐
 *   loads ───┼─► plan ─► next map ─► nodes join shards ─► ShardMap.joined ─┐
 *   map ─────┘                                                             │
 *    ▲                                                                     │
 *    └─────────────────────────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>The plan has these rules, the most important one first:
 *
 * <ol>
 *   <li>Each shard has as many copies as possible. A shard without any available holder waits for one.
 *   <li>No disk becomes full.
 *   <li>The copies of a shard are in different zones.
 *   <li>Each node stores as much as its disk deserves, and serves as many reads.
 *   <li>As few bytes move as possible. A network that is balanced well enough stays as it is.
 * </ol>
 *
 * <p>A node receives one shard at a time. If no copy is missing, a quarter of the nodes receive shards at the same time.
 *
 * <p>Splits make shards small enough to be moved. A split moves no frame. Shards are never merged.
 *
 * <p>With 3 copies and up to 200 nodes of equal size, no node stores more than 1.15 × the mean. 2 copies are enough for 140
 * nodes: there are at most 256 shards, and a node needs some of them.
 *
 * <p>All nodes compute the same plan. Any thread.
 */
public final class ReceiptSharding {
    /** Copies of shards that an average node should have. */
    private static final int SHARDS_PER_NODE = 8;
    /** Successive busy intervals after which a shard is split. */
    private static final int BUSY_INTERVALS = 3;
    /** Slots of a shard that is not split for its reads. A few frames cause them, and each split would find them again. */
    public static final int SMALL_SLOT_COUNT = 64;
    /** A part of the nodes that moves shards at the same time: 1 / {@value}. */
    private static final int MOVING_PART = 4;

    private ReceiptSharding() {}

    /**
     * Plans the next changes. Call this method after each change of the map, the members or the loads.
     *
     * @param map     current map.
     * @param members different nodes that can store shards. A node that will soon be back should remain a member.
     * @param loads   of the current map. If they are those of a map with fewer shards, the plan replaces lost copies only.
     * @return the next map; the same object if nothing has to change.
     */
    public static ShardMap plan(final ShardMap map, final Collection<StorageNode> members, final ShardLoads loads) {
        if (members.isEmpty()) {
            return map;
        }
        final Placement placement = new Placement(map, members, loads);
        if (loads.reads().size() == placement.shardCount()) {
            splitBusyShards(placement, loads);
        }
        splitLargeShards(placement, members.size());
        final boolean isKnown = loads.reads().isEmpty() || loads.reads().size() == placement.shardCount();
        if (repair(placement) && isKnown) {
            final int limit = Math.max(2, members.size() / MOVING_PART);
            while (placement.receivingCount() < limit && placement.move()) {
                // the next move depends on this one
            }
        }
        return placement.next();
    }

    /** Splits the shards that have been busy for some time, if one of their holders is overloaded. */
    private static void splitBusyShards(final Placement placement, final ShardLoads loads) {
        for (int shard = 0; shard < loads.reads().size(); shard++) {
            final int intervals = loads.busyIntervals().get(shard);
            if (intervals > 0
                    && intervals % BUSY_INTERVALS == 0
                    && placement.size(shard) > SMALL_SLOT_COUNT
                    && placement.isBusy(shard)
                    && !placement.isChanging(shard)
                    && placement.shardCount() < ShardMap.SHARD_LIMIT) {
                placement.split(shard);
            }
        }
    }

    private static void splitLargeShards(final Placement placement, final int nodeCount) {
        while (placement.shardCount() * placement.copies() < SHARDS_PER_NODE * nodeCount
                && placement.shardCount() < ShardMap.SHARD_LIMIT) {
            final int largest = IntStream.range(0, placement.shardCount())
                    .boxed()
                    .max(Comparator.comparing(placement::size))
                    .orElseThrow();
            if (placement.isChanging(largest)) {
                return; // a later plan splits it
            }
            placement.split(largest);
        }
    }

    /** Lets nodes join the shards that lack copies. Returns false if more of them must follow. */
    private static boolean repair(final Placement placement) {
        final int[] incomplete = IntStream.range(0, placement.shardCount())
                .filter(shard -> placement.copies(shard) < placement.copies() && placement.hasSource(shard))
                .boxed()
                .sorted(Comparator.comparing(placement::copies))
                .mapToInt(Integer::intValue)
                .toArray();
        boolean isDone = true;
        for (final int shard : incomplete) {
            isDone &= !placement.isChanging(shard)
                    && placement.repair(shard)
                    && (!placement.isChanging(shard) || placement.copies(shard) == placement.copies());
        }
        return isDone;
    }
}
