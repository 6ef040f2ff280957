package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.aeron.FreePort;
import io.venation.cam.ReceiptSharding;
import io.venation.cam.Shard;
import io.venation.cam.ShardLoads;
import io.venation.cam.ShardMap;
import io.venation.cam.ShardStatus;
import io.venation.cam.StorageNode;
import io.venation.cam.StoreCodec;
import io.venation.cam.StoreCommand;
import io.venation.cam.StoreLedger;
import io.venation.cam.StoreMessage;
import io.venation.codec.node.BooleanType;
import io.venation.codec.node.ReadFramesEncoder;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.LedgerState;
import io.venation.object.FrameFault;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.store.MemoryFrameStore;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lets real nodes store frames. */
@Timeout(120)
final class NetworkStoreTest {
    private static final int PORT_COUNT = 5;

    @TempDir
    private Path folder;

    private final List<VenationNode> nodes = new ArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final byte[] contents = new byte[5_000_000];

    NetworkStoreTest() {
        new Random(12_288).nextBytes(contents);
    }

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
        assertEquals(List.of(), errors);
    }

    private VenationNode launch(final int number, final Invitation invitation) throws IOException {
        return launch(context(number, invitation));
    }

    private NodeDirectory directory(final int number) {
        final Path directory = folder.resolve(String.valueOf(number));
        return new NodeDirectory(directory, new KeyDirectory(NodeDirectory.keysIn(directory), new char[0]));
    }

    private NodeContext context(final int number, final Invitation invitation) throws IOException {
        return new NodeContext(directory(number))
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .invitation(invitation)
                .store()
                .onError(errors::add);
    }

    private VenationNode launch(final NodeContext context) throws IOException {
        final VenationNode node = VenationNode.launch(context);
        nodes.add(node);
        return node;
    }

    static Digest put(final VenationNode node, final byte... file) {
        try (DistributedCAM cam = node.cam()) {
            final ObjectWriter writer = new ObjectWriter(cam);
            writer.write(file, 0, file.length);
            final Digest root = writer.finish();
            assertEquals(frameCount(file), cam.frameCount());
            assertTrue(pin(cam, root));
            return root;
        }
    }

    private static long frameCount(final byte... file) {
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(file, 0, file.length);
            writer.finish();
            return store.frameCount();
        }
    }

    static boolean pin(final DistributedCAM cam, final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long address = arena.allocate(32, 8).address();
            root.write(address);
            return cam.pin(address);
        }
    }

    static byte[] read(final VenationNode node, final Digest root) throws IOException {
        final ObjectReader reader = ObjectReader.trusting(node.cam());
        reader.open(root);
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        reader.transferTo(0, Long.MAX_VALUE, Channels.newChannel(file));
        return file.toByteArray();
    }

    /** Waits until each shard has some holders. */
    private static void awaitHolders(final VenationNode node, final int count) throws InterruptedException {
        await(node, shard -> shard.holders().size() == count);
    }

    /** Waits until no shard is changing, and all of them have a property. */
    private static void await(final VenationNode node, final Predicate<Shard> property) throws InterruptedException {
        while (true) {
            final LedgerState state = node.ledger().localState();
            if (state != null) {
                final ShardMap map = StoreLedger.read(new CertifiedMap(state, node.ledger()::frame)::get, null)
                        .map();
                if (map.shards().stream().allMatch(shard -> property.test(shard) && !shard.isChanging())) {
                    return;
                }
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    @Test
    void shouldReadAFileThatAnotherNodeHasStored() throws Exception {
        final VenationNode first = launch(1, null);
        final Digest root = put(first, contents);
        assertEquals(Set.of(root), first.cam().roots().keySet());
        assertArrayEquals(contents, read(first, root));
        final VenationNode second = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        assertArrayEquals(contents, read(second, root));
        launch(3, first.invite(TimeUnit.HOURS.toMillis(1)));
        awaitHolders(second, 3);
        assertFalse(pin(second.cam(), new Digest(1, 2, 3, 4)));
        assertEquals(root, put(second, contents));
        assertStatus(frameCount(contents));
        first.close();
        assertArrayEquals(contents, read(second, root));
    }

    /** Each node knows the frames of all others. */
    private void assertStatus(final long frameCount) throws InterruptedException {
        for (final VenationNode node : nodes) {
            StoreStatus status = node.status().join().stored();
            while (status.disks().size() < nodes.size() || incompleteCount(status) > 0) { // the last holder can be slow
                TimeUnit.MILLISECONDS.sleep(50);
                status = node.status().join().stored();
            }
            assertEquals(
                    frameCount,
                    status.shards().stream().mapToLong(ShardStatus::frameCount).sum());
            assertEquals(nodes.size(), status.nodeCount());
            for (final DiskUsage disk : status.disks().values()) {
                assertEquals(frameCount, disk.frameCount());
                assertTrue(disk.freeBytes() > 0 && disk.freeBytes() < disk.totalBytes(), disk::toString);
            }
        }
    }

    private static long incompleteCount(final StoreStatus status) {
        return status.shards().stream().mapToLong(ShardStatus::incompleteCount).sum();
    }

    @Test
    void shouldRestoreDamagedFramesFromAnotherNode() throws Exception {
        final VenationNode first = launch(1, null);
        final Digest root = put(first, contents);
        final VenationNode second = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        awaitHolders(second, 2);
        final long frameCount = second.status().join().stored().frameCount();
        assertEquals(first.status().join().stored().frameCount(), frameCount);
        second.close();
        final Path frames = folder.resolve("2/frames");
        damage(frames.resolve("segment-00000000"));
        final VenationNode restarted = launch(2, null);
        while (!restarted.isAlive(first.id().digest())) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        final NetworkCheck.Result found = verify(restarted);
        assertEquals(Set.of(restarted.id()), found.missing().keySet());
        assertEquals(frameCount, found.frameCount());
        assertArrayEquals(contents, read(restarted, root));
        while (restarted.status().join().stored().receivedCount() == 0
                || restarted.status().join().stored().frameCount() < frameCount) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        while (!first.isAlive(restarted.id().digest())) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        assertEquals(new NetworkCheck.Result(frameCount, 1, Map.of(), Set.of()), verify(first));
        restarted.close();
        IoUtil.delete(frames.toFile(), false);
        assertRefusedStart(frames);
        Files.createDirectories(frames); // a disk that is not mounted
        assertRefusedStart(frames);

        final ShardMap map = ReceiptSharding.plan(
                ShardMap.first(3, List.of(first.id().digest())),
                Stream.of(first, restarted)
                        .map(node -> new StorageNode(node.id().digest(), "", 1L << 40))
                        .toList(),
                ShardLoads.NONE);
        final StoreMessage.State joining = new StoreMessage.State(map, 1, 1, null);
        directory(2).state(NetworkStore.STATE, ProtocolHost.encode(new StoreCodec(), joining));
        assertRefusedStart(frames);

        final NodeContext withoutStore = new NodeContext(directory(2)).listen("127.0.0.1:" + FreePort.find(PORT_COUNT));
        final String problem =
                assertThrows(IOException.class, () -> launch(withoutStore)).getMessage();
        assertTrue(problem.contains("contains a node that stores frames. Start it with --store."), problem);
    }

    private void assertRefusedStart(final Path frames) throws IOException {
        final byte[] overlay = directory(2).state(VenationNode.OVERLAY);
        final String problem =
                assertThrows(IOException.class, () -> launch(2, null)).getMessage();
        assertTrue(problem.startsWith(frames + ": contains no store, but the network relies on"), problem);
        assertArrayEquals(overlay, directory(2).state(VenationNode.OVERLAY), "it has announced itself");
    }

    /** Verifies all copies. Each frame has an undamaged one. */
    private static NetworkCheck.Result verify(final VenationNode node) throws IOException {
        return node.cam().verify(new NetworkCheck.Listener() {
            @Override
            public void onProgress(final long frameCount) {
                // the result contains the last count
            }

            @Override
            public void onDamage(final Digest frame, final FrameFault fault, final Digest needing) {
                throw new AssertionError(frame + ": " + fault);
            }
        });
    }

    /** Changes a bit in each frame. */
    static void damage(final Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            for (long at = file.length() - LatticeFrame.LENGTH / 2; at > 1_000_000; at -= LatticeFrame.LENGTH) {
                file.seek(at);
                final int old = file.read();
                file.seek(at);
                file.write(old ^ 1);
            }
        }
    }

    /** The other node can still join the shard. */
    @Test
    void shouldReportADamagedFrameWithoutAnotherCopy() throws Exception {
        final VenationNode node = launch(1, null);
        put(node, contents);
        node.close();
        damage(folder.resolve("1/frames/segment-00000000"));
        final VenationNode restarted = launch(1, null);
        launch(2, restarted.invite(TimeUnit.HOURS.toMillis(1)));
        awaitHolders(restarted, 2);
        assertTrue(
                errors.getFirst().getMessage().contains(" was damaged, and no other node has a copy."),
                errors::toString);
        errors.clear();
    }

    /** Two of three disks are lost. */
    @Test
    void shouldContinueWithoutAMajorityOfTheHolders() throws Exception {
        final VenationNode first = launch(1, null);
        final Digest root = put(first, contents);
        final List<VenationNode> lost = List.of(
                launch(2, first.invite(TimeUnit.HOURS.toMillis(1))),
                launch(3, first.invite(TimeUnit.HOURS.toMillis(1))));
        awaitHolders(first, 3);
        lost.forEach(VenationNode::close);
        try (NodeClient operator = NodeClient.connect(first.address(), null, keys(first))) {
            for (final VenationNode node : lost) {
                operator.remove(node.id());
            }
        }
        final VenationNode other = launch(4, first.invite(TimeUnit.HOURS.toMillis(1)));
        await(first, shard -> shard.holders().contains(other.id().digest()));
        while (other.status().join().stored().losses().size() < ShardMap.FIRST_SHARD_COUNT) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        contents[0]++;
        put(other, contents);
        contents[0]--;
        assertArrayEquals(contents, read(other, root));
        forgetLosses(other, new RemoteStore(first.address(), null, keys(first)));
    }

    /** Such a node cannot tell the ledger. Neither can one that stops directly after the removal. */
    @Test
    void shouldNoticeThatANodeWithoutAStoreHasRemovedAHolder() throws Exception {
        final VenationNode first = launch(1, null);
        final VenationNode lost = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        final VenationNode plain = launch(new NodeContext(directory(3))
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .invitation(first.invite(TimeUnit.HOURS.toMillis(1)))
                .onError(errors::add));
        awaitHolders(first, 2);
        while (!plain.isAlive(lost.id().digest())) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        lost.close();
        final KeyDirectory keys = directory(3).keys();
        keys.trustMembers(() -> List.of(TrustedNode.unnamed(plain.id(), List.of(), "")));
        try (NodeClient operator = NodeClient.connect(plain.address(), null, keys)) {
            operator.remove(lost.id());
        }
        while (StoreLedger.capacities(new CertifiedMap(first.ledger().localState(), first.ledger()::frame))
                        .get(lost.id().digest())
                != StoreLedger.LOST) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /** The overlay forgets a node after a week. The node that has invited it would accept it again. */
    @Test
    void shouldExcludeANodeThatTheOverlayDoesNotKnow() throws Exception {
        final VenationNode first = launch(1, null);
        final NodeId forgotten = directory(2).keys().key().id();
        try (NodeClient operator = NodeClient.connect(first.address(), null, keys(first))) {
            operator.remove(forgotten);
        }
        while (!first.isRemoved(forgotten.digest())) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /** The ledger reports the losses until a sweep has found all frames. It must also look for those without references. */
    private static void forgetLosses(final VenationNode node, final StoreAccess access) throws Exception {
        final Digest lost;
        try (access;
                DistributedCAM cam = node.cam();
                MemoryFrameStore whole = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3);
                Arena arena = Arena.ofConfined()) {
            final ObjectWriter writer = new ObjectWriter(whole);
            writer.write("a lost file".repeat(10_000).getBytes(StandardCharsets.UTF_8), 0, 100_000);
            final long root = arena.allocate(32, 8).address();
            lost = writer.finish();
            lost.write(root);
            cam.put(
                    whole.get(root),
                    LatticeFrame.LENGTH,
                    1,
                    arena.allocate(32, 8).address());
            assertFalse(cam.pin(root), "the frames below it are missing");
            final Digest secret = new Digest(1, 2, 3, 4);
            access.submit(StoreCommand.open(secret));
            cam.force();
            access.submit(StoreCommand.close(secret, 0, lost));
        }
        try (DistributedCAM cam = node.cam(); // an open upload would keep the losses
                Arena arena = Arena.ofConfined()) {
            final long root = arena.allocate(32, 8).address();
            lost.write(root);
            final String problem = assertThrows(IOException.class, cam::sweep).getMessage();
            assertTrue(problem.startsWith("nothing was freed, because no running node has frame "), problem);
            assertEquals(
                    ShardMap.FIRST_SHARD_COUNT,
                    node.status().join().stored().losses().size());
            assertTrue(cam.unpin(root));
            cam.sweep();
        }
        while (!node.status().join().stored().losses().isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private static long readCount(final VenationNode node) {
        return node.status().join().stored().disks().get(node.id().digest()).readCount();
    }

    /** The copies for another holder do not count. */
    @Test
    void shouldCountTheFramesThatUsersRead() throws Exception {
        final VenationNode first = launch(1, null);
        final Digest root = put(first, contents);
        final VenationNode second = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        awaitHolders(second, 2);
        assertEquals(0, readCount(first));
        while (readCount(second) == 0) {
            assertArrayEquals(contents, read(second, root));
        }
    }

    /**
     * The recovery ends an open upload, because a lost sweep can have freed its frames. The recovered map has a much higher version, and no
     * node accepts puts with an older one.
     */
    @Test
    void shouldStoreFilesAfterARecoveryOfTheLedger() throws Exception {
        final VenationNode first = launch(1, null);
        final VenationNode second = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        awaitHolders(second, 2);
        final Digest root = put(second, contents);
        contents[0]++;
        try (DistributedCAM cam = second.cam()) {
            final ObjectWriter writer = new ObjectWriter(cam);
            writer.write(contents, 0, contents.length);
            final Digest unfinished = writer.finish();
            cam.force();
            assertTrue(first.ledger().recover(List.of(first.id())));
            await(second, shard -> shard.since() > Integer.MAX_VALUE);
            final String problem = assertThrows(UncheckedIOException.class, () -> pin(cam, unfinished))
                    .getMessage();
            assertTrue(problem.endsWith("or the ledger was recovered. Put the files again"), problem);
            assertEquals(Set.of(root), cam.roots().keySet());
        }
        final Digest changed = put(second, contents);
        assertArrayEquals(contents, read(first, changed));
        contents[0]--;
        assertArrayEquals(contents, read(first, root));
    }

    /** Returns the keys of a command that controls the first node. */
    private KeyDirectory keys(final VenationNode first) throws IOException {
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(folder.resolve("1")), new char[0]);
        keys.trustMembers(() -> List.of(TrustedNode.unnamed(first.id(), List.of(), "")));
        return keys;
    }

    /** A changed tree shares most frames with the old one, which a sweep can free before the pin. So the upload must offer them too. */
    @Test
    void shouldOfferAllFramesOfAChangedTree() throws Exception {
        final VenationNode node = launch(1, null);
        try (DistributedCAM cam = node.cam()) {
            final TreeWriter writer = new TreeWriter(cam, TreeSalt.OPEN);
            final TreeBatch batch = new TreeBatch();
            for (int i = 0; i < 1_000; i++) {
                batch.put(("key " + i).getBytes(StandardCharsets.UTF_8), new byte[500]);
            }
            final Digest first = writer.apply(writer.empty(), batch);
            final long written = cam.frameCount();
            assertTrue(pin(cam, first));
            assertEquals(written, cam.frameCount());

            batch.clear();
            batch.put(new byte[1], new byte[1]);
            final Digest second = writer.apply(first, batch);
            assertTrue(cam.frameCount() - written < written / 2);
            assertTrue(pin(cam, second));
            assertTrue(cam.frameCount() - written > written / 2);
        }
    }

    /** The node keeps the frames of a put in memory. */
    @Test
    void shouldReturnACopyOfAFrame() throws Exception {
        final VenationNode node = launch(1, null);
        final Digest root = put(node, new byte[1]);
        node.frame(root)[0] ^= 1;
        assertEquals(root, Digest.of(node.frame(root)));
    }

    /** The second file waits for space. If it got the reserve, the sweep could not write its marks. */
    @Test
    void shouldSweepAFullDisk() throws Exception {
        final Path disk = Files.createDirectories(folder.resolve("1/frames"));
        assumeTrue(SmallDisk.mount(disk, "size=32m"), "this user may not mount");
        try (VenationNode node = launch(1, null);
                DistributedCAM cam = node.cam();
                Arena arena = Arena.ofConfined()) {
            final long removed = arena.allocate(32, 8).address();
            put(node, contents).write(removed);
            cam.sweep(); // the open upload of the second file must not protect the first one
            assertTrue(cam.unpin(removed));
            Files.write(disk.resolve("filler"), new byte[(int) disk.toFile().getUsableSpace() - 2_000_000]);

            final byte[] second = new byte[2_100_000];
            new Random(2).nextBytes(second);
            final ObjectWriter writer = new ObjectWriter(cam);
            writer.write(second, 0, second.length);
            final Digest root = writer.finish();
            try (DistributedCAM operator = node.cam()) {
                assertEquals(0, operator.sweep());
            }

            assertTrue(pin(cam, root));
            assertArrayEquals(second, read(node, root));
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    void shouldKeepAsManyCopiesAsTheOperatorWants() throws Exception {
        final VenationNode first = launch(context(1, null).copies(1));
        final Digest root = put(first, contents);
        final VenationNode second = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        ShardMap map = map(first);
        final List<StorageNode> both = nodes.stream()
                .map(node -> new StorageNode(node.id().digest(), "", 1L << 40))
                .toList();
        while (map.shards().stream().anyMatch(Shard::isChanging)
                || ReceiptSharding.plan(map, both, ShardLoads.NONE) != map) {
            TimeUnit.MILLISECONDS.sleep(50);
            map = map(first);
        }
        assertTrue(map.shards().stream().allMatch(shard -> shard.holders().size() == 1));
        assertAnswersNodesOnlyItself(first, second);

        second.close();
        launch(context(2, null).copies(2));
        awaitHolders(first, 2);
        assertArrayEquals(contents, read(first, root));
    }

    /** Requests a frame that only the other node has, first as a node does, and then as a user does. */
    private void assertAnswersNodesOnlyItself(final VenationNode asked, final VenationNode other) throws Exception {
        final byte[] file = new byte[8];
        Digest frame;
        do {
            ByteBuffer.wrap(file).putLong(ByteBuffer.wrap(file).getLong() + 1);
            frame = put(other, file);
        } while (map(other)
                .holders(map(other).shardOf(frame))
                .contains(asked.id().digest()));
        final byte[] digests = FrameMessages.encode(List.of(frame));
        for (final BooleanType isLocal : List.of(BooleanType.T, BooleanType.F)) {
            final byte[] request = Requests.encode((buffer, header) -> new ReadFramesEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .isLocal(isLocal)
                    .putDigests(digests, 0, digests.length));
            final CompletableFuture<byte[]> answer = new CompletableFuture<>();
            asked.requireStore()
                    .messages()
                    .receive(other.id().digest(), answer::complete, new UnsafeBuffer(request), request.length);
            final byte[] found = FrameAnswer.verified(new UnsafeBuffer(answer.join()), answer.join().length)
                    .getFirst()
                    .frame();
            assertEquals(isLocal == BooleanType.F, found != null);
        }
    }

    private static ShardMap map(final VenationNode node) throws IOException {
        return StoreLedger.read(node.requireStore().ledger()::get, null).map();
    }

    @Test
    void shouldReadFromADeadHolderLast() {
        final Digest dead = new Digest(0, 0, 0, 0);
        final Digest busy = new Digest(9, 0, 0, 0);
        final Digest quiet = new Digest(5, 0, 0, 0);
        final List<Digest> holders = new ArrayList<>(List.of(dead, busy, quiet));
        NetworkStore.order(holders, holder -> !holder.equals(dead), Digest::word0);
        assertEquals(List.of(quiet, busy, dead), holders);
    }

    /** Requests with a wrong number once occupied all places for puts. */
    @Test
    void shouldStoreAFileAfterWrongRequests() throws Exception {
        final VenationNode node = launch(1, null);
        try (RemoteStore user = new RemoteStore(node.address(), null, keys(node))) {
            for (int i = 0; i < 20; i++) {
                final Map<Digest, byte[]> frame =
                        Map.of(Digest.of(new byte[LatticeFrame.LENGTH]), new byte[LatticeFrame.LENGTH]);
                user.put(-i, false, frame);
                user.put(Long.MAX_VALUE - i, false, frame);
            }
            assertArrayEquals(contents, read(node, put(node, contents)));
        }
    }

    /** The state of the node is from a backup, and its frames are newer. Then it gets a new key. */
    @Test
    void shouldKeepFramesThatItsSavedMapDoesNotName() throws Exception {
        final VenationNode first = launch(1, null);
        put(first, contents);
        final Invitation line = first.invite(TimeUnit.HOURS.toMillis(1));
        final VenationNode second = launch(2, line);
        awaitHolders(second, 2);
        second.close();
        first.close();
        final StoreMessage.State old =
                new StoreMessage.State(ShardMap.first(3, List.of(first.id().digest())), 1, 1, null);
        directory(2).state(NetworkStore.STATE, ProtocolHost.encode(new StoreCodec(), old));
        try (VenationNode restored = launch(2, null)) {
            assertEquals(frameCount(contents), restored.status().join().stored().frameCount());
        }

        directory(2).keys().rotate();
        final String problem =
                assertThrows(IOException.class, () -> launch(2, line)).getMessage();
        assertTrue(problem.contains("frames of the old key"), problem);
    }

    @Test
    void shouldBeginAStoreWithoutTheFounder() throws Exception {
        final NodeContext founding = context(1, null);
        founding.usesStore = false;
        final VenationNode first = launch(founding);
        final NodeContext joining = context(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        joining.usesStore = false;
        final VenationNode second = launch(joining);
        first.ledger().replaceMembers(List.of(second.id()));
        while (second.ledger().state() == null || second.ledger().state().epoch() < 2) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        first.close();
        final NodeDirectory own = directory(2);
        try (NodeClient operator = NodeClient.connect(second.address(), own.trustSelf(), own.keys())) {
            operator.remove(first.id());
        }
        second.close();
        await(
                launch(2, null),
                shard -> shard.holders().equals(List.of(second.id().digest())));
    }

    @Test
    void shouldRecordTheLastSweepBesideItsFrames() throws Exception {
        try (VenationNode node = launch(1, null);
                DistributedCAM cam = node.cam()) {
            put(node, contents);
            cam.sweep();
            put(node, new byte[1]); // the holder knows the sweep then
        }
        try (VenationNode again = launch(1, null)) {
            assertEquals(2, again.requireStore().recordedSweep());
        }

        Files.createDirectories(directory(2).path());
        Files.move(directory(1).frames(), directory(2).frames());
        assertTrue(launch(2, null).requireStore().recordedSweep() < 2, "the disk now belongs to another network");
    }
}
