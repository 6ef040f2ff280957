package io.venation.sim.internal.cam;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.ReceiptSharding;
import io.venation.cam.internal.ShardLoads;
import io.venation.cam.internal.StorageNode;
import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntPredicate;

/** A simulated network that stores frames by a shard map. It checks each plan, and counts the moved frames. */
public final class ShardNetwork {
    private final SequencedMap<Digest, StorageNode> members = new LinkedHashMap<>();
    private final long[] framesOfSlot = new long[LatticeFrame.LENGTH];
    private ShardMap map;
    private ShardLoads loads = ShardLoads.NONE;
    private long movedFrames;

    /** Creates a network whose first nodes have all shards. */
    ShardNetwork(final int copies, final StorageNode... first) {
        map = ShardMap.first(
                copies, List.of(first).stream().map(StorageNode::node).toList());
        for (final StorageNode node : first) {
            put(node);
        }
    }

    static StorageNode node(final int number, final String zone, final long capacity) {
        return new StorageNode(Digest.of((byte) number, (byte) (number >> 8)), zone, capacity);
    }

    static StorageNode node(final int number) {
        return node(number, "", 1_000_000_000_000L);
    }

    /** Adds a node, or changes its disk. */
    void put(final StorageNode node) {
        members.putLast(node.node(), node);
    }

    /** Adds nodes with the numbers up to a limit. */
    void grow(final int nodeCount) {
        for (int number = members.size(); number < nodeCount; number++) {
            put(node(number));
        }
    }

    void lose(final StorageNode node) {
        members.remove(node.node());
    }

    void addFrame(final int slot) {
        framesOfSlot[slot]++;
    }

    void load(final ShardLoads next) {
        loads = next;
    }

    ShardLoads loads() {
        return loads;
    }

    ShardMap map() {
        return map;
    }

    Collection<StorageNode> members() {
        return members.sequencedValues();
    }

    /** Returns the moved frames since the last call. */
    long takeMovedFrames() {
        final long moved = movedFrames;
        movedFrames = 0;
        return moved;
    }

    /** Plans once. Returns whether the map has changed. */
    boolean plan() {
        final ShardMap next = ReceiptSharding.plan(map, members(), loads);
        if (next == map) {
            return false;
        }
        check(map, next);
        map = next;
        return true;
    }

    /** Plans, and ends some changes. */
    void step(final IntPredicate isJoined) {
        plan();
        join(isJoined);
    }

    private void join(final IntPredicate isJoined) {
        final long[] frames = framesOfShard();
        for (int shard = 0; shard < map.shards().size(); shard++) {
            final Digest joining = map.shards().get(shard).joining();
            if (joining != null && members.containsKey(joining) && isJoined.test(shard)) {
                movedFrames += frames[shard];
                map = map.joined(shard);
            }
        }
    }

    /** Plans and joins until nothing changes any more. */
    void settle() {
        for (int i = 0; plan() || map.shards().stream().anyMatch(Shard::isChanging); i++) {
            require(i < 1_000, "the plan does not end");
            join(shard -> true);
        }
    }

    /** Checks that a plan does only what it may do. */
    private void check(final ShardMap before, final ShardMap after) {
        require(before.version() + 1 == after.version(), "a plan skips a version");
        final Set<Digest> receiving = new HashSet<>();
        for (final Shard shard : after.shards()) {
            require(shard.joining() == null || receiving.add(shard.joining()), "a node receives two shards");
            require(shard.joining() == null || members.containsKey(shard.joining()), "an unknown node joins");
        }
        for (int slot = 0; slot < LatticeFrame.LENGTH; slot++) {
            final Shard old = before.shards().get(before.shardOf(slot));
            final Shard next = after.shards().get(after.shardOf(slot));
            if (old != next) {
                require(old.holders().equals(next.holders()), "a plan changes the holders");
                require(
                        !old.isChanging() || !members.containsKey(old.joining()),
                        "a plan cancels a change in progress");
                require(
                        next.since() == (next.isChanging() ? after.version() : old.since()),
                        "a shard has a wrong version");
            }
        }
    }

    private static void require(final boolean condition, final String violation) {
        if (!condition) {
            throw new IllegalStateException(violation);
        }
    }

    private long[] framesOfShard() {
        final long[] frames = new long[map.shards().size()];
        for (int slot = 0; slot < framesOfSlot.length; slot++) {
            frames[map.shardOf(slot)] += framesOfSlot[slot];
        }
        return frames;
    }

    /** Returns how many frames each node stores. */
    Map<Digest, Long> storedFrames() {
        final long[] frames = framesOfShard();
        final Map<Digest, Long> stored = new HashMap<>();
        members.keySet().forEach(node -> stored.put(node, 0L));
        for (int shard = 0; shard < frames.length; shard++) {
            for (final Digest holder : map.holders(shard)) {
                stored.merge(holder, frames[shard], Long::sum);
            }
        }
        return stored;
    }

    /** Returns the largest value, divided by the mean. */
    public static double largest(final Collection<Long> values) {
        final double sum = values.stream().mapToLong(Long::longValue).sum();
        return values.stream().mapToLong(Long::longValue).max().orElseThrow() * values.size() / sum;
    }

    /** Returns how many different available nodes have each shard, in the order of the shards. */
    List<Integer> copies() {
        final List<Integer> copies = new ArrayList<>();
        for (final Shard shard : map.shards()) {
            copies.add((int) shard.holders().stream()
                    .filter(members::containsKey)
                    .distinct()
                    .count());
        }
        return copies;
    }
}
