package io.venation.cam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cam.DeduplicationNetwork.Result;
import io.venation.cam.MissingFrames;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.cam.StoreHeadEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.node.internal.Host;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import io.venation.store.MemoryFrameStore;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Runs four nodes without faults. The first three store all frames. */
final class StoreNodeTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final long MINUTE_MS = 60_000;

    /** The disks of all nodes. Frames move at once. */
    private final class Disk extends MissingFrames {
        private final NavigableSet<Digest> frames = new TreeSet<>();
        /** Damaged frames that no node has requested yet. */
        private final Set<Digest> flipped = new TreeSet<>();

        private final Set<Digest> damaged = new TreeSet<>();
        private Host host;
        private boolean isFull;
        private boolean hasFailed;
        private long recordedSweep;

        @Override
        public long recordedSweep() {
            return recordedSweep;
        }

        @Override
        public void recordSweep(final long next) {
            recordedSweep = next;
        }

        @Override
        public boolean hasRoom(final int count) {
            return !isFull;
        }

        @Override
        public boolean contains(final Digest frame) {
            return frames.contains(frame);
        }

        @Override
        public List<Digest> frames(final IntPredicate slots) {
            return frames.stream()
                    .filter(frame -> slots.test(frame.placementSlot()))
                    .toList();
        }

        @Override
        public void fetch(final Digest source, final List<Digest> wanted, final Runnable then) {
            fetchedCount += wanted.size();
            final Disk sending = disks.get(source);
            sending.damaged.addAll(
                    wanted.stream().filter(sending.flipped::remove).toList());
            sending.frames.removeAll(sending.damaged);
            wanted.stream().filter(frame -> !sending.damaged.contains(frame)).forEach(frames::add);
            host.after(1, then);
        }

        @Override
        public Set<Digest> damaged() {
            return damaged;
        }

        @Override
        public void free(final Collection<Digest> garbage) {
            if (!hasFailed) {
                isFull &= !frames.removeAll(garbage);
            }
        }

        @Override
        public void mark(final State state, final Consumer<Digest> then) {
            marking.put(state.sweep(), then);
        }

        @Override
        public void marked(final Digest marks, final int shard, final Consumer<Set<Digest>> then) {
            then.accept(wanted);
        }
    }

    private final World world = new World(1, Set.of(), null);
    private final List<Digest> nodes = Stream.generate(world::newId).limit(4).toList();
    private final Map<Digest, Disk> disks = new HashMap<>();
    private final List<StoreCommand> commands = new ArrayList<>();
    /** By sweep: receives the marks. */
    private final Map<Long, Consumer<Digest>> marking = new HashMap<>();

    /** Frames that the sweeps keep. */
    private Set<Digest> wanted = Set.of();

    private int fetchedCount;
    /** Number of the latest sweep in the ledger. */
    private long sweep = 1;

    private void start(final ShardMap map) {
        start(new State(map, 1, 1, null));
    }

    private void start(final State persisted) {
        for (final Digest node : nodes) {
            disks.computeIfAbsent(node, key -> new Disk());
            world.add(node, persisted, host -> {
                disks.get(node).host = host;
                return new StoreNode(
                        host,
                        NETWORK,
                        (command, offset, length, withReceipt, then) -> {
                            if (!withReceipt) {
                                return 0; // the leader has answered, and is lost
                            }
                            commands.add(StoreCommand.parse(command));
                            if (commands.getLast().equals(StoreCommand.sweep())) {
                                sweep++;
                                then.accept(new Outcome(sweep, 0, number(sweep), null));
                            }
                            return 0;
                        },
                        disks.get(node));
            });
        }
    }

    private static byte[] number(final long value) {
        return ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(value)
                .array();
    }

    private ShardMap map() {
        return ShardMap.first(3, nodes.subList(0, 3));
    }

    private List<Digest> frames(final int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Digest(
                        world.random().nextLong(),
                        world.random().nextLong(),
                        world.random().nextLong(),
                        world.random().nextLong()))
                .toList();
    }

    private Result put(final List<Digest> frames) {
        final List<Result> results = new ArrayList<>();
        world.protocol(nodes.getFirst(), StoreNode.class).puts().put(1, false, frames, results::add);
        world.run(MINUTE_MS / 2 + 1_000);
        assertEquals(1, results.size());
        return results.getFirst();
    }

    @Test
    void shouldMoveNoFrameTwice() {
        start(map());
        world.run(MINUTE_MS);
        final List<Digest> frames = frames(100);
        final Result.Stored stored = assertInstanceOf(Result.Stored.class, put(frames));
        assertEquals(3, stored.holders());
        assertTrue(stored.copies() >= 2);
        assertEquals(3 * frames.size(), fetchedCount);
        assertInstanceOf(Result.Duplicate.class, put(frames));
        assertEquals(3 * frames.size(), fetchedCount);
    }

    @Test
    void shouldStoreOnlyMarksOnFullDisks() {
        start(map());
        world.run(1_000);
        disks.values().forEach(disk -> disk.isFull = true);

        assertInstanceOf(Result.Failed.class, put(frames(10)));
        assertEquals(0, fetchedCount);

        final List<Result> results = new ArrayList<>();
        world.protocol(nodes.getFirst(), StoreNode.class).puts().put(1, true, frames(10), results::add);
        world.run(1_000);
        assertInstanceOf(Result.Stored.class, results.getFirst());
    }

    /** The first node has space for the wanted frames only after it has freed the others. */
    @Test
    void shouldSweepAFullDiskThatLacksWantedFrames() {
        final List<Digest> frames = frames(20);
        final ShardMap map =
                map().next(new byte[LatticeFrame.LENGTH], List.of(new Shard(1, nodes.subList(0, 3), null, null)));
        wanted = Set.copyOf(frames.subList(0, 10));
        nodes.subList(0, 3)
                .forEach(node ->
                        disks.computeIfAbsent(node, key -> new Disk()).frames.addAll(frames));
        final Disk full = disks.get(nodes.getFirst());
        full.frames.removeAll(wanted);
        full.isFull = true;
        start(map);
        world.run(1_000);

        sweepAgain(map);

        nodes.subList(0, 3).forEach(node -> assertEquals(wanted, disks.get(node).frames));
    }

    /** The state of the first node is from a backup. Its disk has frames that arrived after the second sweep, so the marks lack them. */
    @Test
    void shouldKeepLaterFramesIfItRepeatsASweep() {
        final List<Digest> frames = frames(20);
        final ShardMap map =
                map().next(new byte[LatticeFrame.LENGTH], List.of(new Shard(1, nodes.subList(0, 1), null, null)));
        final Disk disk = disks.computeIfAbsent(nodes.getFirst(), key -> new Disk());
        disk.frames.addAll(frames);
        disk.recordedSweep = 2;
        start(map);
        world.run(1_000);

        sweepAgain(map);

        assertTrue(world.protocol(nodes.getFirst(), StoreNode.class).hasSwept(2));
        assertEquals(Set.copyOf(frames), disk.frames);
        assertEquals(2, disks.get(nodes.getLast()).recordedSweep);
    }

    /** Lets all nodes read a ledger that has the marks of the second sweep. */
    private void sweepAgain(final ShardMap map) {
        final byte[] head = new byte[StoreHeadEncoder.BLOCK_LENGTH];
        final StoreHeadEncoder encoder = new StoreHeadEncoder()
                .wrap(new UnsafeBuffer(head), 0)
                .version(map.version())
                .sweep(2)
                .sweepLimit(2);
        NodeTypes.put(encoder.marks(), nodes.getFirst());
        nodes.forEach(node -> world.protocol(node, StoreNode.class).onLedger(key -> head));
        world.run(MINUTE_MS);
    }

    @Test
    void shouldCompareItsFramesWithANodeThatReturns() {
        start(map());
        world.run(5_000);
        final List<Digest> frames = frames(10);
        disks.get(nodes.get(1)).frames.addAll(frames);

        world.protocol(nodes.getFirst(), StoreNode.class).onReturn(nodes.get(1));
        world.run(5_000);

        assertEquals(Set.copyOf(frames), disks.get(nodes.getFirst()).frames);
        assertEquals(Set.of(), disks.get(nodes.get(2)).frames, "the next regular comparison is later");
    }

    @Test
    void shouldRefuseTooManyFramesAtOnce() {
        start(map());
        world.run(1_000);
        final List<Digest> frames = frames(StoreMessage.FRAME_LIMIT + 1);
        assertThrows(IllegalArgumentException.class, () -> put(frames));
    }

    @Test
    void shouldNameTheNodesThatDoNotAnswer() {
        start(map());
        world.run(1_000);
        world.crash(nodes.get(1));
        assertInstanceOf(Result.Stored.class, put(frames(10)));
        world.crash(nodes.get(2));
        final Result.Failed failed = assertInstanceOf(Result.Failed.class, put(frames(10)));
        assertEquals(Set.copyOf(nodes.subList(1, 3)), Set.copyOf(failed.silent()));
    }

    @Test
    void shouldCopyWhatAHolderHasMissed() {
        final List<Digest> frames = frames(3_000);
        for (int i = 0; i < 3; i++) {
            final int node = i;
            disks.computeIfAbsent(nodes.get(i), key -> new Disk())
                    .frames
                    .addAll(IntStream.range(0, frames.size())
                            .filter(frame -> frame % 100 != node)
                            .mapToObj(frames::get)
                            .toList());
        }
        start(map());
        world.run(2 * MINUTE_MS);
        nodes.subList(0, 3).forEach(node -> assertEquals(new TreeSet<>(frames), disks.get(node).frames));
        assertTrue(fetchedCount <= 2 * 90, () -> fetchedCount + " frames for 90 missing ones");
    }

    /** The first node knows from its own frames how much a shard needs. */
    @Test
    void shouldNotFillADisk() {
        final List<Digest> frames = frames(3_000);
        nodes.subList(0, 3)
                .forEach(node ->
                        disks.computeIfAbsent(node, key -> new Disk()).frames.addAll(frames));
        start(map());
        world.run(1_000);
        final StoreNode node = world.protocol(nodes.getFirst(), StoreNode.class);
        final Map<Digest, Long> capacities = new HashMap<>();
        nodes.forEach(each -> capacities.put(each, 1L << 40));
        final long shardLength = 3_000L * LatticeFrame.LENGTH / ShardMap.FIRST_SHARD_COUNT;
        capacities.put(nodes.getLast(), shardLength / 2);
        node.plan(capacities, each -> "", nodes.get(1)::equals);
        assertEquals(List.of(), commands);
        capacities.put(nodes.getLast(), 5 * shardLength);
        node.plan(capacities, each -> "", nodes.get(1)::equals);
        assertEquals(4, commands.size()); // a part of the disk stays free
    }

    /** A message contains only a part of the shard. */
    @Test
    void shouldCopyAWholeShardToANewHolder() {
        final List<Digest> frames = frames(2 * StoreMessage.FRAME_LIMIT + 1);
        final List<Shard> shards = List.of(new Shard(2, nodes.subList(0, 3), nodes.get(3), nodes.get(0)));
        final ShardMap map = map().next(new byte[map().toFrame().length], shards);
        nodes.subList(0, 3)
                .forEach(node ->
                        disks.computeIfAbsent(node, key -> new Disk()).frames.addAll(frames));
        start(map);
        world.run(MINUTE_MS);
        assertEquals(new TreeSet<>(frames), disks.get(nodes.get(3)).frames);
        assertEquals(
                nodes.subList(0, 3).stream()
                        .map(node -> StoreCommand.copied(0, 2, node))
                        .collect(Collectors.toSet()),
                Set.copyOf(commands));
    }

    /** The leaving holder is off. It has the only undamaged copy of a frame, and frees it as soon as the others have replaced it. */
    @Test
    void shouldNotReportAShardWithoutItsDamagedFrame() {
        final List<Digest> all = frames(10);
        final Shard changing = new Shard(2, nodes.subList(0, 3), nodes.get(3), nodes.get(1));
        nodes.subList(0, 3)
                .forEach(node ->
                        disks.computeIfAbsent(node, key -> new Disk()).frames.addAll(all.subList(1, 10)));
        final Disk disk = disks.get(nodes.getFirst());
        disk.frames.add(all.getFirst());
        disk.flipped.add(all.getFirst());
        start(map().next(new byte[map().toFrame().length], List.of(changing)));
        world.pause(nodes.get(1), 3 * MINUTE_MS);
        world.run(MINUTE_MS);
        assertEquals(List.of(StoreCommand.copied(0, 2, nodes.get(2))), commands);
        assertEquals(Set.of(all.getFirst()), disk.damaged);
        disk.damaged.clear();
        disk.frames.add(all.getFirst());
        world.run(MINUTE_MS);
        assertEquals(StoreCommand.copied(0, 2, nodes.getFirst()), commands.getLast());
        assertEquals(new TreeSet<>(all), disks.get(nodes.get(3)).frames);
    }

    /** The node has joined the shards in a map that the ledger has lost. One of the old holders has lost its disk since then. */
    @Test
    void shouldReturnItsFramesAfterARecovery() {
        final List<Digest> frames = frames(2 * StoreMessage.FRAME_LIMIT + 1);
        final Digest last = nodes.getLast();
        disks.computeIfAbsent(last, key -> new Disk()).frames.addAll(frames);
        start(map().recovered(1));
        world.run(MINUTE_MS);
        nodes.subList(0, 3).forEach(node -> assertEquals(new TreeSet<>(frames), disks.get(node).frames));
        assertEquals(Set.of(), disks.get(last).frames);
    }

    /** Such a disk frees nothing. */
    @Test
    void shouldReturnAllFramesOfAFailedDisk() {
        final List<Digest> frames = frames(2 * StoreMessage.FRAME_LIMIT + 1);
        final Disk failed = disks.computeIfAbsent(nodes.getLast(), key -> new Disk());
        failed.frames.addAll(frames);
        failed.hasFailed = true;
        start(map().recovered(1));
        world.run(MINUTE_MS);
        nodes.subList(0, 3).forEach(node -> assertEquals(new TreeSet<>(frames), disks.get(node).frames));
    }

    /** The node lists the frame twice, because its new copy is written, but not durable yet. */
    @Test
    void shouldCopyAShardWhileItReplacesADamagedFrame() {
        final List<Digest> all = frames(10);
        final Shard changing = new Shard(2, nodes.subList(0, 3), nodes.get(3), nodes.get(1));
        nodes.subList(0, 3)
                .forEach(node ->
                        disks.computeIfAbsent(node, key -> new Disk()).frames.addAll(all));
        final Disk disk = disks.get(nodes.getFirst());
        disk.damaged.add(all.getFirst());
        start(map().next(new byte[map().toFrame().length], List.of(changing)));
        world.pause(nodes.get(3), 10_000);
        world.run(100);
        disk.damaged.clear();
        world.run(MINUTE_MS);
        assertTrue(commands.contains(StoreCommand.copied(0, 2, nodes.getFirst())), commands::toString);
    }

    /** The lost states contained a root of these frames, and a sweep that has kept them. */
    @Test
    void shouldFreeNothingInTheFirstSweepAfterARecovery() {
        start((State) null);
        world.run(1_000);
        final StoreNode node = world.protocol(nodes.getFirst(), StoreNode.class);
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final StoreLedger ledger =
                    new StoreLedger(store, NETWORK, ShardMap.first(3, nodes.subList(0, 1)), MINUTE_MS);
            final Digest first = ledger.root();
            read(ledger, store, node);
            final List<Digest> frames = frames(10);
            put(frames);
            wanted = Set.copyOf(frames);
            sweep(ledger, store, node);
            ledger.open(first);
            ledger.onEpoch(new Epoch(1_000_000_000, 0, nodes.subList(0, 1)));
            ledger.onRecovery(1);
            wanted = Set.of();
            sweep(ledger, store, node);
            assertEquals(new TreeSet<>(frames), disks.get(nodes.getFirst()).frames);
        }
    }

    private void sweep(final StoreLedger ledger, final MemoryFrameStore store, final StoreNode node) {
        apply(ledger, StoreCommand.sweep());
        apply(ledger, StoreCommand.mark(ledger.state().sweep(), ShardMap.FIRST_SHARD_COUNT - 1, nodes.getFirst()));
        read(ledger, store, node);
        assertTrue(node.hasSwept(ledger.state().sweep()));
    }

    private static void apply(final StoreLedger ledger, final StoreCommand command) {
        final byte[] bytes = command.toBytes();
        ledger.apply(1, new UnsafeBuffer(bytes), 0, bytes.length, new UnsafeBuffer(new byte[Long.BYTES]));
    }

    private void read(final StoreLedger ledger, final MemoryFrameStore store, final StoreNode node) {
        final OrderedMap entries = new OrderedMap(store);
        entries.open(ledger.root());
        node.onLedger(entries::get);
        world.run(MINUTE_MS);
    }

    @Test
    void shouldCompleteASweepThatBeganWhileItMarkedForAnother() {
        start(map());
        world.run(1_000);
        final StoreNode node = world.protocol(nodes.getFirst(), StoreNode.class);
        node.sweep();
        readSweep(node);
        node.sweep();
        marking.remove(2L).accept(frames(1).getFirst());
        readSweep(node);
        assertEquals(Set.of(3L), marking.keySet());
    }

    /** Lets a node read the latest sweep from the ledger, and begin its part of it. */
    private void readSweep(final StoreNode node) {
        final byte[] head = new byte[StoreHeadEncoder.BLOCK_LENGTH];
        new StoreHeadEncoder()
                .wrap(new UnsafeBuffer(head), 0)
                .version(map().version())
                .sweep(sweep)
                .sweepLimit(sweep);
        node.onLedger(key -> head);
        world.run(MINUTE_MS);
    }
}
