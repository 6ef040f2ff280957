package io.venation.sim.internal.cam;

import static io.venation.sim.internal.cam.ShardNetwork.largest;
import static io.venation.sim.internal.cam.ShardNetwork.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cam.ShardMap;
import io.venation.cam.internal.ReceiptSharding;
import io.venation.cam.internal.ShardLoads;
import io.venation.cam.internal.StorageNode;
import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The figures in the names are goals for networks with 5 to 200 nodes and 3 copies. */
final class ReceiptShardingTest {
    private static final long TERABYTE = 1_000_000_000_000L;

    /** Creates a network with nodes that have equal disks in one zone, and some frames. */
    private static ShardNetwork network(final int copies, final int nodeCount, final int frameCount) {
        final ShardNetwork network = new ShardNetwork(copies, node(0));
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < frameCount; i++) {
            network.addFrame(random.nextInt(LatticeFrame.LENGTH));
        }
        network.grow(nodeCount);
        network.settle();
        network.takeMovedFrames();
        return network;
    }

    @Test
    void shouldFillEachNewNodeAndMoveLittleElse() {
        final int frameCount = 2_000_000;
        final ShardNetwork network = network(3, 5, frameCount);
        assertTrue(largest(network.storedFrames().values()) <= 1.15);
        for (int nodeCount = 6; nodeCount <= 200; nodeCount++) {
            network.grow(nodeCount);
            network.settle();
            final double fill = largest(network.storedFrames().values());
            final double moved = network.takeMovedFrames() / (3.0 * frameCount);
            final String figures = "nodes=" + nodeCount + " largest=" + fill + " moved=" + moved * nodeCount;
            assertTrue(fill <= 1.15, figures);
            assertTrue(moved <= 1.2 / nodeCount, figures);
        }
        assertTrue(network.copies().stream().allMatch(copies -> copies == 3));
    }

    @Test
    void shouldReplaceTheCopiesOfALostNodeAndMoveNothingElse() {
        final ShardNetwork network = network(3, 60, 1_000_000);
        final SplittableRandom random = new SplittableRandom(1);
        while (network.members().size() > 4) {
            final StorageNode lost = List.copyOf(network.members())
                    .get(random.nextInt(network.members().size()));
            final long frames = network.storedFrames().get(lost.node());
            network.lose(lost);
            network.settle();
            final long moved = network.takeMovedFrames();
            final String figures = "nodes=" + network.members().size() + " frames=" + frames + " moved=" + moved;
            assertTrue(moved <= 1.05 * frames, figures);
            assertTrue(largest(network.storedFrames().values()) <= 1.15, figures);
            assertTrue(network.copies().stream().allMatch(copies -> copies == 3), figures);
        }
    }

    /**
     * Simulates reads with a Zipf distribution. A reader asks the better of two random holders.
     *
     * <p>The hottest of 100,000 frames gets 8 % of all reads. Its 3 holders serve more than 1.3 × the mean if there are more than 49
     * nodes. So larger networks need the caches of the readers, here for 1 % of the frames. With 200 nodes, the moves for the reads
     * also make the disks less even.
     */
    @ParameterizedTest
    @CsvSource({"5, 0, 1.15", "30, 0, 1.15", "60, 1000, 1.15", "200, 1000, 1.17"})
    @Tag("nightly")
    void shouldBalanceReadsInTenIntervals(final int nodeCount, final int cacheSize, final double mostStored) {
        final ShardNetwork network = network(3, nodeCount, 100_000);
        final ZipfReads reads = new ZipfReads(100_000, nodeCount, cacheSize, new SplittableRandom(1));
        for (int interval = 0; interval < 10; interval++) {
            reads.run(network);
            network.step(shard -> true);
        }
        for (int interval = 10; interval < 12; interval++) {
            final double most = largest(reads.run(network).values());
            assertTrue(most <= 1.3, () -> "largest=" + most);
            assertFalse(network.plan(), "the plan has changed a balanced network");
        }
        assertTrue(largest(network.storedFrames().values()) <= mostStored);
    }

    @Test
    void shouldPutCopiesIntoDifferentZones() {
        final ShardNetwork network = new ShardNetwork(3, node(0, "a", TERABYTE));
        IntStream.range(0, LatticeFrame.LENGTH).forEach(network::addFrame);
        for (int i = 1; i < 12; i++) {
            network.put(node(i, List.of("a", "b", "c").get(i % 3), TERABYTE));
        }
        network.settle();
        assertEquals(0, conflicts(network));
        assertTrue(largest(network.storedFrames().values()) <= 1.15);

        // one zone is smaller, so its node needs all shards
        for (final int lost : new int[] {2, 5, 8}) {
            network.lose(node(lost));
        }
        network.settle();
        assertEquals(0, conflicts(network));
        assertEquals(LatticeFrame.LENGTH, network.storedFrames().get(node(11).node()));
    }

    /** Returns the number of shards with two copies in a zone. */
    private static long conflicts(final ShardNetwork network) {
        final Map<Digest, String> zones = new HashMap<>();
        network.members().forEach(node -> zones.put(node.node(), node.zone()));
        return network.map().shards().stream()
                .filter(shard ->
                        shard.holders().stream().map(zones::get).distinct().count()
                                < shard.holders().size())
                .count();
    }

    @Test
    void shouldFillDisksInProportionToTheirSize() {
        final ShardNetwork network = new ShardNetwork(3, node(0));
        IntStream.range(0, LatticeFrame.LENGTH).forEach(network::addFrame);
        for (int i = 1; i < 20; i++) {
            network.put(node(i, "", (1 + i % 4) * TERABYTE));
        }
        network.settle();
        final double all = 3.0 * LatticeFrame.LENGTH / (19 / 4 * 10 + 1 + 2 + 3 + 4); // 1 + 2 + 3 + 4 for each 4 nodes
        for (final StorageNode node : network.members()) {
            final double fill = network.storedFrames().get(node.node()) * (double) TERABYTE / node.capacity() / all;
            assertTrue(fill <= 1.15, () -> node + " fill=" + fill);
        }
    }

    @Test
    void shouldRelieveAFullDisk() {
        final ShardNetwork network = network(3, 6, LatticeFrame.LENGTH);
        final StorageNode node = node(2);
        final long used = network.storedFrames().get(node.node()) * LatticeFrame.LENGTH;
        network.load(new ShardLoads((long) LatticeFrame.LENGTH * LatticeFrame.LENGTH, List.of(), List.of()));
        network.put(node(2, "", used)); // other files need the rest
        network.settle();
        assertTrue(network.storedFrames().get(node.node()) * LatticeFrame.LENGTH <= 0.9 * used);
        assertTrue(network.copies().stream().allMatch(copies -> copies == 3));
    }

    /** The zone of the full disk has no other node, so some copies must share a zone. */
    @Test
    void shouldPreferRoomToDifferentZones() {
        final long all = (long) LatticeFrame.LENGTH * LatticeFrame.LENGTH;
        final ShardNetwork network = new ShardNetwork(3, node(0, "a", 10 * all));
        IntStream.range(0, LatticeFrame.LENGTH).forEach(network::addFrame);
        network.load(new ShardLoads(all, List.of(), List.of()));
        network.put(node(1, "a", 10 * all));
        network.put(node(2, "b", 10 * all));
        network.put(node(3, "b", 10 * all));
        network.put(node(4, "c", all / 2));
        network.settle();
        final long stored = network.storedFrames().get(node(4).node());
        assertTrue(
                stored <= 0.45 * LatticeFrame.LENGTH && stored > 0.4 * LatticeFrame.LENGTH, () -> "stored=" + stored);
        assertTrue(network.copies().stream().allMatch(copies -> copies == 3));

        network.put(node(4, "c", all / 4));
        network.settle();
        assertTrue(network.storedFrames().get(node(4).node()) <= 0.225 * LatticeFrame.LENGTH);
    }

    /** Other programs fill the disk of the new node, or the disk fails. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000})
    void shouldCancelAMoveToAFullDisk(final long capacity) {
        final ShardNetwork network = network(3, 5, LatticeFrame.LENGTH);
        network.load(new ShardLoads(TERABYTE / 10, List.of(), List.of()));
        network.grow(6);
        assertTrue(network.plan());
        assertTrue(
                network.map().shards().stream().anyMatch(shard -> node(5).node().equals(shard.joining())));

        network.put(node(5, "", capacity));

        assertTrue(ReceiptSharding.plan(network.map(), network.members(), network.loads()).shards().stream()
                .noneMatch(shard -> node(5).node().equals(shard.joining())));
    }

    @Test
    void shouldEmptyANodeWithoutCapacity() {
        final ShardNetwork network = network(3, 6, LatticeFrame.LENGTH);
        network.put(node(2, "", 0));
        network.settle();
        assertEquals(0, network.storedFrames().get(node(2).node()));
        assertTrue(network.copies().stream().allMatch(copies -> copies == 3));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldUseAllNodesIfThereAreFewerThanCopies(final int copies) {
        final ShardNetwork network = network(copies, 1, 1);
        for (int nodeCount = 1; nodeCount <= 8; nodeCount++) {
            final int possible = Math.min(copies, nodeCount);
            network.grow(nodeCount);
            network.settle();
            assertTrue(network.copies().stream().allMatch(found -> found == possible), () -> "copies=" + copies);
        }
    }

    @Test
    void shouldKeepTheHoldersOfAShardThatHasNoSource() {
        final ShardNetwork network = network(3, 8, 1);
        final List<Digest> holders = network.map().holders(0);
        final List<StorageNode> lost = network.members().stream()
                .filter(node -> holders.contains(node.node()))
                .toList();
        lost.forEach(network::lose);
        network.settle();
        assertEquals(holders, network.map().holders(0));
        lost.forEach(network::put);
        network.settle();
        assertTrue(network.copies().stream().allMatch(copies -> copies == 3));
    }

    @Test
    void shouldIgnoreTheOrderOfTheMembers() {
        final ShardNetwork network = network(3, 20, 1);
        network.grow(25);
        final List<StorageNode> members = new ArrayList<>(network.members());
        final ShardMap next = ReceiptSharding.plan(network.map(), members, ShardLoads.NONE);
        Collections.shuffle(members, new Random(1));
        assertEquals(next, ReceiptSharding.plan(network.map(), members, ShardLoads.NONE));
    }

    @Test
    void shouldAverageTheReadsAndCountBusyIntervals() {
        final ShardLoads first = ShardLoads.NONE.next(5, List.of(10L, 10L, 40L));
        assertEquals(new ShardLoads(5, List.of(10L, 10L, 40L), List.of(0, 0, 1)), first);
        assertEquals(
                new ShardLoads(6, List.of(15L, 10L, 40L), List.of(0, 0, 2)), first.next(6, List.of(20L, 10L, 40L)));
        // after a split, the old averages are useless
        assertEquals(
                new ShardLoads(6, List.of(30L, 10L, 10L, 10L), List.of(1, 0, 0, 0)),
                first.next(6, List.of(30L, 10L, 10L, 10L)));
    }

    @Test
    void shouldSplitAShardAfterThreeBusyIntervals() {
        final ShardNetwork network = network(3, 5, 1);
        final List<Long> reads = new ArrayList<>(Collections.nCopies(48, 10L));
        reads.set(7, 1_000L);
        for (int interval = 1; interval <= 3; interval++) {
            assertEquals(48, network.map().shards().size());
            network.load(network.loads().next(0, reads));
            network.step(shard -> true);
        }
        assertEquals(49, network.map().shards().size());
        assertEquals(network.map().holders(7), network.map().holders(48));

        // the loads are older than the split, and tell nothing about its parts
        final ShardMap map = network.map();
        assertSame(map, ReceiptSharding.plan(map, network.members(), network.loads()));
    }

    /** Nodes come, go and return while others join shards. {@link ShardNetwork} checks each plan. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldSettleAfterAnySequenceOfEvents(final long seed) {
        final SplittableRandom random = new SplittableRandom(seed);
        final List<String> zones = List.of("a", "b", "c", "d").subList(0, random.nextInt(1, 5));
        final ShardNetwork network = new ShardNetwork(random.nextInt(2, 5), node(0));
        IntStream.range(0, LatticeFrame.LENGTH).forEach(network::addFrame);
        for (int i = 0; i < 60; i++) {
            final int number = random.nextInt(1, 40);
            switch (random.nextInt(4)) {
                case 0 -> network.lose(node(number));
                case 1, 2 ->
                    network.put(node(number, zones.get(number % zones.size()), random.nextInt(1, 5) * TERABYTE));
                default ->
                    network.load(network.loads()
                            .next(
                                    1_000_000,
                                    network.map().shards().stream()
                                            .map(shard -> random.nextLong(100))
                                            .toList()));
            }
            network.step(shard -> random.nextBoolean());
        }
        network.load(ShardLoads.NONE);
        network.settle();
        final int possible = Math.min(network.map().copies(), network.members().size());
        // a shard without a source waits for one
        assertTrue(network.copies().stream().allMatch(copies -> copies == possible || copies == 0));
    }
}
