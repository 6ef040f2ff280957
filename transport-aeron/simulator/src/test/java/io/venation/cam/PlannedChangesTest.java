package io.venation.cam;

import static io.venation.sim.internal.cam.ShardNetwork.largest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cam.ShardStatus.Reason;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreNode;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import io.venation.store.MemoryFrameStore;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Lets a node plan the holders of five nodes, and a ledger apply the commands. The joining nodes have all frames at once. */
final class PlannedChangesTest {
    private static final long TERABYTE = 1_000_000_000_000L;
    private static final long TIME_MS = 1;

    private final World world = new World(1, Set.of(), null);
    private final List<Digest> nodes = Stream.generate(world::newId).limit(5).toList();
    private final MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3);
    private final StoreLedger ledger =
            new StoreLedger(store, nodes.getFirst(), ShardMap.first(3, nodes.subList(0, 1)), 1_000);
    private final Map<Digest, Long> capacities = new HashMap<>();
    private final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    private final long[] slotReads = new long[LatticeFrame.LENGTH];
    private Digest planner;
    private long frameCount;

    private void start() {
        nodes.forEach(node -> capacities.put(node, TERABYTE));
        start(nodes.getFirst());
    }

    private void start(final Digest node) {
        planner = node;
        world.add(
                planner,
                ledger.state(),
                host -> new StoreNode(
                        host,
                        nodes.getFirst(),
                        (command, offset, length, withReceipt, then) -> {
                            then.accept(new Outcome(1, 0, apply(command, offset, length), null));
                            return 0;
                        },
                        new MissingFrames() {
                            @Override
                            public long count() {
                                return frameCount;
                            }
                        }));
        world.run(1);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private byte[] apply(final DirectBuffer command, final int offset, final int length) {
        final UnsafeBuffer result = new UnsafeBuffer(new byte[Long.BYTES]);
        ledger.apply(TIME_MS, command, offset, length, result);
        return result.byteArray();
    }

    private void apply(final StoreCommand command) {
        final byte[] bytes = command.toBytes();
        apply(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private StoreNode planner() {
        return world.protocol(planner, StoreNode.class);
    }

    private ShardMap map() {
        return ledger.state().map();
    }

    /** Plans once, and lets the nodes join. Returns how many shards have changed. */
    private int step() {
        final ShardMap before = map();
        planner().plan(capacities, node -> "", node -> false);
        int count = map().shards().size() - before.shards().size();
        final List<ShardStatus> all = ShardStatus.of(map(), capacities, node -> "", node -> true, Map.of());
        for (int shard = 0; shard < all.size(); shard++) {
            final Shard changing = all.get(shard).shard();
            if (changing.isChanging()) {
                count++;
                reasons.add(all.get(shard).reason());
                for (final Digest holder : changing.holders()) {
                    apply(StoreCommand.copied(shard, changing.since(), holder));
                }
            }
        }
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        planner().onLedger(entries::get);
        world.run(1);
        final State known = planner().state();
        assertEquals(ledger.state(), known);
        assertTrue(map().shards().stream().noneMatch(Shard::isChanging));
        return count;
    }

    /** Returns the number of plans until nothing changes. */
    private int settle() {
        int count = 0;
        while (step() > 0) {
            count++;
            assertTrue(count < 200, "the plans do not end");
        }
        return count;
    }

    /** Returns how many shards each node has. */
    private Map<Digest, Long> shardCounts() {
        final Map<Digest, Long> counts = new HashMap<>();
        nodes.forEach(node -> counts.put(
                node,
                map().shards().stream()
                        .filter(shard -> shard.holders().contains(node))
                        .count()));
        return counts;
    }

    /** There is a plan every two seconds. */
    @Test
    void shouldUseAllNodesOfANewNetworkAfterAFewPlans() {
        start();
        final int count = settle();
        assertTrue(count <= 4, () -> "plans=" + count);
        assertTrue(largest(shardCounts().values()) <= 1.15);
        assertTrue(map().shards().stream().allMatch(shard -> shard.holders().size() == 3));
    }

    /** Lets each holder of a shard serve as many reads as the others. Returns how many reads each node has served. */
    private Map<Digest, Long> measure() {
        final ShardMap map = map();
        final Map<Digest, Long[]> reads = new HashMap<>();
        for (final Digest node : nodes) {
            reads.put(node, new Long[map.shards().size()]);
            Arrays.fill(reads.get(node), 0L);
        }
        for (int slot = 0; slot < slotReads.length; slot++) {
            final int shard = map.shardOf(slot);
            for (final Digest holder : map.holders(shard)) {
                reads.get(holder)[shard] += slotReads[slot];
            }
        }
        planner().measure(reads.values().stream().map(List::of).toList());
        final Map<Digest, Long> served = new HashMap<>();
        reads.forEach((node, counts) -> served.put(
                node, Arrays.stream(counts).mapToLong(Long::longValue).sum()));
        return served;
    }

    private void setReads(final int firstPage, final int pageCount, final long count) {
        Arrays.fill(slotReads, firstPage * 256, (firstPage + pageCount) * 256, count);
    }

    @Test
    void shouldMoveShardsOnlyIfNodesAreBusy() {
        start();
        settle();
        reasons.clear();
        setReads(7, 1, 6); // too few for a disk
        measure();
        assertEquals(0, step());
        setReads(0, 48, 30);
        for (int interval = 0; interval < 5; interval++) {
            measure();
            assertEquals(0, step(), "the shards are equally busy");
        }
        setReads(7, 1, 2_000);
        assertTrue(largest(measure().values()) > 1.3);
        for (int interval = 0; interval < 10; interval++) {
            measure();
            settle();
        }
        assertEquals(Set.of(Reason.BALANCE), reasons);
        for (int interval = 0; interval < 3; interval++) {
            assertTrue(largest(measure().values()) <= 1.3);
            assertEquals(0, step(), "the plan has changed a balanced network");
        }
        assertTrue(largest(shardCounts().values()) <= 1.3);
        start(nodes.get(1)); // another planner
        measure();
        assertEquals(0, step());
        setReads(0, 48, 0);
        measure();
        assertEquals(0, step(), "shards have moved although no node is busy");
    }

    /** Otherwise, one node could stop all moves after a split. */
    @Test
    void shouldContinueWithoutTheReadsOfANode() {
        start();
        settle();
        setReads(0, 48, 30);
        setReads(7, 1, 2_000);
        for (int interval = 0; interval < 3; interval++) {
            measure();
        }
        step();
        assertTrue(map().shards().size() > ShardMap.FIRST_SHARD_COUNT);
        planner().measure(List.of(List.of())); // of the old map
        capacities.put(nodes.get(2), StoreLedger.DRAINED);
        assertTrue(step() > 0);
    }

    @Test
    void shouldDrainANodeAndUseItAgain() {
        start();
        settle();
        for (final Digest drained : List.of(nodes.get(2), nodes.getFirst())) {
            reasons.clear();
            capacities.put(drained, StoreLedger.DRAINED);
            frameCount = 1_000_000;
            assertTrue(step() <= 2, "large shards move one after the other");
            frameCount = 0;
            settle();
            assertEquals(0, shardCounts().get(drained));
            assertTrue(reasons.contains(Reason.DRAINED));
            assertTrue(map().shards().stream().allMatch(shard -> shard.holders().size() == 3));
            capacities.put(drained, TERABYTE);
            settle();
            assertTrue(largest(shardCounts().values()) <= 1.15);
        }
    }

    /** The others cannot store a third copy. */
    @Test
    void shouldKeepTheCopiesOfADrainedNodeIfThereAreTooFewOthers() {
        start();
        nodes.subList(3, 5).forEach(capacities::remove);
        settle();
        final ShardMap before = map();
        capacities.put(nodes.get(2), StoreLedger.DRAINED);
        assertEquals(0, step());
        assertEquals(before, map());
    }
}
