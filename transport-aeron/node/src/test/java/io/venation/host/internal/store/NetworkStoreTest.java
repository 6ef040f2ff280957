package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.ShardStatus;
import io.venation.cam.internal.ReceiptSharding;
import io.venation.cam.internal.ShardLoads;
import io.venation.cam.internal.StorageNode;
import io.venation.cam.internal.StoreLedger;
import io.venation.frame.LatticeFrame;
import io.venation.host.DiskUsage;
import io.venation.host.DistributedCAM;
import io.venation.host.NodeClient;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.StoreStatus;
import io.venation.host.VenationNode;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.ReadFramesEncoder;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets real nodes store frames. */
final class NetworkStoreTest extends HolderNodes {
    @Test
    @Tag("nightly")
    void shouldReadAFileThatAnotherNodeHasStored() throws Exception {
        contents = file(LONG_LENGTH);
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

    /** The overlay forgets a node after a week. The node that has invited it would accept it again. */
    @Test
    @Tag("nightly")
    void shouldExcludeANodeThatTheOverlayDoesNotKnow() throws Exception {
        final VenationNode first = launch(1, null);
        final NodeId forgotten = directory(2).keys().key().id();
        try (NodeClient operator = NodeClient.connect(first.address(), null, keys(first))) {
            operator.remove(forgotten);
        }
        while (!NodeParts.local(first).members().isRemoved(forgotten.digest())) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private static long readCount(final VenationNode node) {
        return node.status().join().stored().disks().get(node.id().digest()).readCount();
    }

    /** The copies for another holder do not count. */
    @Test
    @Tag("nightly")
    void shouldCountTheFramesThatUsersRead() throws Exception {
        final VenationNode first = launch(1, null);
        final Digest root = put(first, contents);
        final VenationNode second = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        awaitHolders(second, 2);
        assertEquals(0, readCount(first));
        while (readCount(second) == 0) {
            assertArrayEquals(contents, read(second, root));
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    /**
     * The recovery ends an open upload, because a lost sweep can have freed its frames. The recovered map has a much higher version, and no
     * node accepts puts with an older one.
     */
    @Test
    @Tag("long")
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

    /** A changed tree shares most frames with the old one, which a sweep can free before the pin. So the upload must offer them too. */
    @Test
    @Tag("nightly")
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
    @Tag("long")
    void shouldSweepAFullDisk() throws Exception {
        contents = file(LONG_LENGTH);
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
    @Tag("nightly")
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
        final byte[] digests = DigestCodec.encode(List.of(frame));
        for (final BooleanType isLocal : List.of(BooleanType.T, BooleanType.F)) {
            final byte[] request = RequestCodec.encode((buffer, header) -> new ReadFramesEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .isLocal(isLocal)
                    .putDigests(digests, 0, digests.length));
            final CompletableFuture<byte[]> answer = new CompletableFuture<>();
            NodeParts.store(asked)
                    .messages()
                    .receive(other.id().digest(), answer::complete, new UnsafeBuffer(request), request.length);
            final byte[] found = FrameAnswer.verified(new UnsafeBuffer(answer.join()), answer.join().length)
                    .getFirst()
                    .frame();
            assertEquals(isLocal == BooleanType.F, found != null);
        }
    }

    private static ShardMap map(final VenationNode node) throws IOException {
        return StoreLedger.read(NodeParts.store(node).ledger()::get, null).map();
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
    @Tag("nightly")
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

    @Test
    @Tag("long")
    void shouldBeginAStoreWithoutTheFounder() throws Exception {
        final VenationNode first = launch(withoutStore(1, null));
        final VenationNode second = launch(withoutStore(2, first.invite(TimeUnit.HOURS.toMillis(1))));
        first.ledger().replaceMembers(List.of(second.id()));
        while (second.ledger().staleState() == null
                || second.ledger().staleState().epoch() < 2) {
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
    @Tag("nightly")
    void shouldRecordTheLastSweepBesideItsFrames() throws Exception {
        try (VenationNode node = launch(1, null);
                DistributedCAM cam = node.cam()) {
            put(node, contents);
            cam.sweep();
            put(node, new byte[1]); // the holder knows the sweep then
        }
        try (VenationNode again = launch(1, null)) {
            assertEquals(2, NodeParts.store(again).recordedSweep());
        }

        Files.createDirectories(directory(2).path());
        Files.move(
                NodeParts.files(directory(1)).frames(),
                NodeParts.files(directory(2)).frames());
        assertTrue(NodeParts.store(launch(2, null)).recordedSweep() < 2, "the disk now belongs to another network");
    }
}
