package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Submits the changes of the shard map that {@link ReceiptSharding} plans. One thread, that of the node. */
final class ShardPlanner {
    /** Most shards that a node joins at the same time. */
    private static final int REPAIR_LIMIT = 16;
    /** Mean length of shards that move as quickly as missing copies. So a new network soon uses all its nodes. */
    private static final long SMALL_BYTES = 16_000_000;
    /** Mean reads of the nodes in an interval. With fewer reads, no disk is busy, and the counts differ by chance. */
    private static final long FEWEST_READS = 1_000;

    private final StoreNode node;
    private ShardLoads loads = ShardLoads.NONE;
    /** Commands without a result. */
    private int waitingCount;

    ShardPlanner(final StoreNode node) {
        this.node = node;
    }

    /** Implements {@link StoreNode#measure}. */
    void measure(final Collection<List<Long>> reads) {
        final int shardCount = node.state().map().shards().size();
        final List<List<Long>> valid =
                reads.stream().filter(each -> each.size() == shardCount).toList();
        final List<Long> all = IntStream.range(0, shardCount)
                .mapToObj(shard ->
                        valid.stream().mapToLong(each -> each.get(shard)).sum())
                .toList();
        if (all.stream().mapToLong(Long::longValue).sum() > FEWEST_READS * valid.size()) {
            loads = loads.next(0, all);
        } else if (loads.reads().size() != shardCount) {
            loads = ShardLoads.NONE; // otherwise, the loads from before a split would stop all moves
        }
    }

    /** Implements {@link StoreNode#plan}. */
    void plan(
            final Map<Digest, Long> capacities, final Function<Digest, String> zones, final Predicate<Digest> isGone) {
        if (waitingCount > 0) {
            return; // without a majority of the ledger, each plan would add the same commands
        }
        final ShardMap map = node.state().map();
        final boolean isKnown = map.shards().stream()
                .flatMap(shard -> shard.holders().stream())
                .allMatch(holder -> capacities.containsKey(holder) || isGone.test(holder));
        if (!isKnown) {
            return; // a holder runs, and will soon tell its capacity
        }
        final List<StorageNode> members = new ArrayList<>();
        capacities.forEach((id, capacity) -> {
            if (capacity != StoreLedger.LOST && !isGone.test(id)) {
                members.add(new StorageNode(id, zones.apply(id), Math.max(0, capacity)));
            }
        });
        replaceLostHolders(map, capacities, members);
        final ShardLoads current =
                new ShardLoads(Math.max(0, node.storedBytes()), loads.reads(), loads.busyIntervals());
        final ShardMap next = ReceiptSharding.plan(map, members, current);
        if (cancel(map.shards(), next.shards())) {
            return; // the next plan continues, because a shard can only begin a change when it has none
        }
        if (next.shards().size() > map.shards().size()) {
            split(map, next);
        } else {
            change(map, next, members, current);
        }
    }

    private void submit(final StoreCommand command) {
        waitingCount++;
        node.submit(command, result -> waitingCount--);
    }

    /** Lets a node join each shard whose holders are all lost for good. Its frames are lost too, but it can store new ones. */
    private void replaceLostHolders(
            final ShardMap map, final Map<Digest, Long> capacities, final List<StorageNode> members) {
        final List<Digest> nodes = members.stream()
                .filter(member -> member.capacity() > 0)
                .map(StorageNode::node)
                .toList();
        for (int i = 0; i < map.shards().size() && !nodes.isEmpty(); i++) {
            final Shard shard = map.shards().get(i);
            final boolean isLost = shard.holders().stream()
                    .allMatch(holder -> capacities.getOrDefault(holder, 0L) == StoreLedger.LOST);
            if (isLost && !shard.isChanging()) {
                submit(StoreCommand.change(
                        i,
                        shard.since(),
                        nodes.get(i % nodes.size()),
                        shard.holders().getFirst()));
            }
        }
    }

    /** Cancels the changes whose joining nodes are gone or full. Returns false if there are none. */
    private boolean cancel(final List<Shard> before, final List<Shard> after) {
        boolean isCancelled = false;
        for (int i = 0; i < before.size(); i++) {
            final Shard shard = before.get(i);
            if (shard.isChanging() && !shard.equals(after.get(i))) {
                submit(StoreCommand.cancel(i, shard.since()));
                isCancelled = true;
            }
        }
        return isCancelled;
    }

    /** Splits shards. The next plan moves them. */
    private void split(final ShardMap map, final ShardMap next) {
        ShardMap current = map;
        for (int added = map.shards().size(); added < next.shards().size(); added++) {
            int slot = 0;
            while (next.shardOf(slot) != added) {
                slot++;
            }
            final int shard = current.shardOf(slot);
            submit(StoreCommand.split(shard, current.version()));
            current = current.split(shard);
        }
    }

    /**
     * Begins changes. If copies are missing, or the shards are small, also begins those of the next plans, as if the first ones were
     * complete. Otherwise, a node that joins small shards would wait for the ledger most of the time.
     */
    private void change(
            final ShardMap map, final ShardMap first, final List<StorageNode> members, final ShardLoads current) {
        final boolean isSmall = node.storedBytes() != StoreNode.UNKNOWN
                && current.storedBytes() < SMALL_BYTES * map.shards().size();
        final Set<Digest> nodes = members.stream().map(StorageNode::node).collect(Collectors.toSet());
        final Map<Digest, Integer> joinedCounts = new HashMap<>();
        map.shards().stream()
                .filter(Shard::isChanging)
                .forEach(shard -> joinedCounts.merge(shard.joining(), 1, Integer::sum));
        final Set<Integer> planned = new HashSet<>();
        ShardMap planning = map;
        for (int i = 0; i < REPAIR_LIMIT && (i == 0 || isSmall || lacksCopies(planning, nodes)); i++) {
            ShardMap next = i == 0 ? first : ReceiptSharding.plan(planning, members, current);
            if (next.shards().size() > map.shards().size()) {
                return; // a later plan splits them
            }
            for (int index = 0; index < map.shards().size(); index++) {
                final Shard shard = next.shards().get(index);
                if (!shard.isChanging()) {
                    continue;
                }
                final Shard before = map.shards().get(index);
                final boolean isRepair = !nodes.contains(shard.leaving());
                if (planned.add(index)
                        && !before.isChanging()
                        && (i == 0 || isSmall || isRepair)
                        && joinedCounts.merge(shard.joining(), 1, Integer::sum) <= REPAIR_LIMIT) {
                    submit(StoreCommand.change(index, before.since(), shard.joining(), shard.leaving()));
                }
                next = next.joined(index);
            }
            if (next == planning) {
                return; // nothing else is useful, or the other nodes are full
            }
            planning = next;
        }
    }

    private static boolean lacksCopies(final ShardMap map, final Set<Digest> nodes) {
        final int copies = Math.min(map.copies(), nodes.size());
        return map.shards().stream()
                .anyMatch(shard ->
                        shard.holders().stream().filter(nodes::contains).count() < copies);
    }
}
