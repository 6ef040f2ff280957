package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.ReceiptSharding;
import io.venation.cam.internal.ShardLoads;
import io.venation.cam.internal.StorageNode;
import io.venation.cam.internal.StoreCodec;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.host.DistributedCAM;
import io.venation.host.Invitation;
import io.venation.host.NetworkCheck;
import io.venation.host.NodeClient;
import io.venation.host.NodeContext;
import io.venation.host.NodeParts;
import io.venation.host.VenationNode;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.ProtocolHost;
import io.venation.ledger.CertifiedMap;
import io.venation.object.FrameFault;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.store.MemoryFrameStore;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets real nodes lose frames, their shard map, or other holders. */
@Tag("nightly")
final class HolderLossTest extends HolderNodes {
    @Test
    void shouldRestoreDamagedFramesFromAnotherNode() throws Exception {
        contents = file(LONG_LENGTH);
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
        while (!NodeParts.local(restarted).members().isAlive(first.id().digest())) {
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
        while (!NodeParts.local(first).members().isAlive(restarted.id().digest())) {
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
        NodeParts.files(directory(2)).state(NetworkStore.STATE, ProtocolHost.encode(new StoreCodec(), joining));
        assertRefusedStart(frames);

        final NodeContext withoutStore = new NodeContext(directory(2)).listen("127.0.0.1:" + FreePort.find(PORT_COUNT));
        final String problem =
                assertThrows(IOException.class, () -> launch(withoutStore)).getMessage();
        assertTrue(problem.contains("contains a node that stores frames. Start it with --store."), problem);
    }

    private void assertRefusedStart(final Path frames) throws IOException {
        final byte[] overlay = NodeParts.files(directory(2)).state(NodeFiles.OVERLAY);
        final String problem =
                assertThrows(IOException.class, () -> launch(2, null)).getMessage();
        assertTrue(problem.startsWith(frames + ": contains no store, but the network relies on"), problem);
        assertArrayEquals(overlay, NodeParts.files(directory(2)).state(NodeFiles.OVERLAY), "it has announced itself");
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

    /** The other node can still join the shard. */
    @Test
    @Tag("long")
    void shouldReportADamagedFrameWithoutAnotherCopy() throws Exception {
        contents = file(LONG_LENGTH);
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
    @Tag("long")
    void shouldContinueWithoutAMajorityOfTheHolders() throws Exception {
        contents = file(LONG_LENGTH);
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

    /** Such a node cannot tell the ledger. Neither can one that stops directly after the removal. */
    @Test
    @Tag("long")
    void shouldNoticeThatANodeWithoutAStoreHasRemovedAHolder() throws Exception {
        final VenationNode first = launch(1, null);
        final VenationNode lost = launch(2, first.invite(TimeUnit.HOURS.toMillis(1)));
        final VenationNode plain = launch(new NodeContext(directory(3))
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .invitation(first.invite(TimeUnit.HOURS.toMillis(1)))
                .onError(errors::add));
        awaitHolders(first, 2);
        while (!NodeParts.local(plain).members().isAlive(lost.id().digest())) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        lost.close();
        final KeyDirectory keys = directory(3).keys();
        keys.trustMembers(() -> List.of(TrustedNode.unnamed(plain.id(), List.of(), "")));
        try (NodeClient operator = NodeClient.connect(plain.address(), null, keys)) {
            operator.remove(lost.id());
        }
        while (StoreLedger.capacities(new CertifiedMap(
                                NodeParts.ledger(first).states().localState(),
                                NodeParts.ledger(first).states()::frame))
                        .get(lost.id().digest())
                != StoreLedger.LOST) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /** The state of the node is from a backup, and its frames are newer. Then it gets a new key. */
    @Test
    @Tag("long")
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
        NodeParts.files(directory(2)).state(NetworkStore.STATE, ProtocolHost.encode(new StoreCodec(), old));
        try (VenationNode restored = launch(2, null)) {
            assertEquals(frameCount(contents), restored.status().join().stored().frameCount());
        }

        directory(2).keys().rotate();
        final String problem =
                assertThrows(IOException.class, () -> launch(2, line)).getMessage();
        assertTrue(problem.contains("frames of the old key"), problem);
    }
}
