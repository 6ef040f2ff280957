package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.host.DistributedCAM;
import io.venation.host.NetworkCheck;
import io.venation.host.NodeClient;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.VenationNode;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.connection.RequestConnection;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.PutFramesEncoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.object.FrameFault;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Relay;
import io.venation.security.TrustedNode;
import io.venation.security.internal.HostAddresses;
import io.venation.security.internal.MessageOutput;
import io.venation.snapshot.SnapshotWriter;
import io.venation.snapshot.Snapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lets several users change the store of one node. */
@Timeout(120)
final class DistributedCAMTest {
    private static final int PORT_COUNT = 5;
    private static final Instant LATER = Instant.EPOCH.plusSeconds(1);

    @TempDir
    private Path folder;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private byte[] contents = HolderNodes.file(10 * LatticeFrame.LENGTH);
    private final Arena arena = Arena.ofAuto();
    private final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final long digest = arena.allocate(32, 8).address();
    private VenationNode node;
    private StoreAccess access;

    @BeforeEach
    void launch() throws IOException {
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(folder), new char[0]);
        node = VenationNode.launch(new NodeContext(new NodeDirectory(folder, keys))
                .manualLedgerMembers()
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .store()
                .onError(errors::add));
        final KeyDirectory userKeys = new KeyDirectory(NodeDirectory.keysIn(folder), new char[0]);
        userKeys.trustMembers(() -> List.of(TrustedNode.unnamed(node.id(), List.of(), "")));
        access = new RemoteStore(node.address(), null, userKeys);
    }

    @AfterEach
    void close() {
        access.close();
        node.close();
        assertEquals(List.of(), errors);
    }

    /** Passes on everything. Subclasses disturb it. */
    private class Passing implements StoreAccess {
        @Override
        public CompletableFuture<Stored> put(
                final long sweep, final boolean isMarks, final Map<Digest, byte[]> frames) {
            return access.put(sweep, isMarks, frames);
        }

        @Override
        public long sentCount() {
            return access.sentCount();
        }

        @Override
        public void read(final List<Digest> frames, final BiConsumer<Digest, byte[]> then) {
            access.read(frames, then);
        }

        @Override
        public CompletableFuture<Long> check(final Digest holder, final boolean isQuick, final List<Digest> frames) {
            return access.check(holder, isQuick, frames);
        }

        @Override
        public long submit(final StoreCommand command) throws IOException {
            return access.submit(command);
        }

        @Override
        public CertifiedMap ledger() throws IOException {
            return access.ledger();
        }

        @Override
        public Digest network() throws IOException {
            return access.network();
        }

        @Override
        public KeyDirectory keys() {
            return access.keys();
        }

        @Override
        public void close() {
            access.close();
        }
    }

    /** The relay ends as a killed node does. A client that only waits for a new connection fails a minute later, with another message. */
    @Test
    @Tag("nightly")
    void shouldFailAtOnceIfTheConnectionIsLost() throws Exception {
        final int port = FreePort.find();
        final Relay relay = new Relay(port, HostAddresses.parse(node.address()).getPort());
        try (RemoteStore store = new RemoteStore("127.0.0.1:" + port, null, access.keys())) {
            store.check(node.id().digest(), false, List.of(Digest.of())).join();
            relay.close();
            IOException failure = null;
            while (failure == null) {
                try {
                    store.checkOpen();
                    Thread.sleep(1);
                } catch (final IOException e) {
                    failure = e;
                }
            }
            assertEquals(RequestConnection.LOST, failure.getMessage());
        } finally {
            relay.close();
        }
    }

    /** Loses the first put. */
    private final class LosingPut extends Passing {
        private CompletableFuture<Stored> lost;

        @Override
        public CompletableFuture<Stored> put(
                final long sweep, final boolean isMarks, final Map<Digest, byte[]> frames) {
            if (lost != null) {
                return super.put(sweep, isMarks, frames);
            }
            lost = new CompletableFuture<>();
            return lost;
        }

        void fail() {
            lost.completeExceptionally(new IOException("the disks are full"));
        }
    }

    /** Returns a store that refuses some commands. */
    private DistributedCAM refusing(final Predicate<StoreCommand> refuses) {
        return NodeParts.cam(new Passing() {
            @Override
            public long submit(final StoreCommand command) throws IOException {
                return refuses.test(command) ? StoreLedger.REFUSED : super.submit(command);
            }
        });
    }

    /** Returns a store for which something happens before its first command about a name arrives. */
    private DistributedCAM after(final Runnable event) {
        final boolean[] hasHappened = {false};
        return refusing(command -> {
            if (!command.name().isEmpty() && !hasHappened[0]) {
                hasHappened[0] = true;
                event.run();
            }
            return false;
        });
    }

    private static SnapshotWriter snapshots(final DistributedCAM cam) {
        return new SnapshotWriter(cam, Kernels.select(), DigestAlgorithm.BLAKE3);
    }

    private void createSnapshot(final String name, final Digest root) {
        try (DistributedCAM cam = node.cam()) {
            assertTrue(cam.offer(root));
            snapshots(cam).create(name, root, Instant.EPOCH);
        }
    }

    private Digest write(final DistributedCAM cam) {
        final ObjectWriter writer = new ObjectWriter(cam);
        writer.write(contents, 0, contents.length);
        return writer.finish();
    }

    @Test
    @Tag("nightly")
    void shouldBeginAnUploadAgainAfterARefusal() {
        final boolean[] hasRefused = {false};
        try (DistributedCAM cam = refusing(command -> {
            final boolean refuses = !hasRefused[0];
            hasRefused[0] = true;
            return refuses;
        })) {
            assertThrows(UncheckedIOException.class, () -> cam.put(frame, LatticeFrame.LENGTH, 1, digest));
            assertEquals(1, cam.put(frame, LatticeFrame.LENGTH, 1, digest));
            assertTrue(cam.pin(digest));
        }
    }

    /** The first frames are missing. The others are in the network. */
    @Test
    @Tag("nightly")
    void shouldContinueAfterAFailedPut() throws Exception {
        contents = HolderNodes.file(2 * StoreAccess.PUT_LIMIT * LatticeFrame.LENGTH);
        final LosingPut losing = new LosingPut();
        try (DistributedCAM cam = NodeParts.cam(losing)) {
            final Digest root = write(cam);
            losing.fail();
            assertThrows(UncheckedIOException.class, cam::force);
            assertThrows(UncheckedIOException.class, cam::force);
            assertFalse(HolderNodes.pin(cam, root));
            root.write(digest);
            assertTrue(cam.copy(digest, frame));
            cam.put(frame, LatticeFrame.LENGTH, 1, digest);
            cam.force();
            assertFalse(HolderNodes.pin(cam, root), "only the root was put again");
            assertEquals(root, write(cam));
            assertTrue(HolderNodes.pin(cam, root));
            assertArrayEquals(contents, HolderNodes.read(node, root));
        }
    }

    /** A caller that does not call force learns it from the next put. */
    @Test
    @Tag("nightly")
    void shouldReportAFailedPutOnce() {
        final LosingPut losing = new LosingPut();
        try (DistributedCAM cam = NodeParts.cam(losing)) {
            cam.put(frame, LatticeFrame.LENGTH, 1, digest);
            losing.fail();
            assertThrows(UncheckedIOException.class, () -> cam.put(frame, LatticeFrame.LENGTH, 1, digest));
            assertEquals(1, cam.put(frame, LatticeFrame.LENGTH, 1, digest));
            assertTrue(cam.pin(digest));
        }
    }

    @Test
    @Tag("nightly")
    void shouldPublishMoreFramesThanItRemembers() throws Exception {
        contents = HolderNodes.file(200 * LatticeFrame.LENGTH);
        try (DistributedCAM cam = NodeParts.cam(new NetworkStoreClient(access, false, 100))) {
            final Digest root = write(cam);
            snapshots(cam).create("site", root, Instant.EPOCH);
            assertTrue(cam.sweep() > 100);
            assertArrayEquals(contents, HolderNodes.read(node, root));
        }
    }

    /** The node must continue to read from the connection. With the same key, the other node answers there. */
    @Test
    @Tag("nightly")
    void shouldAnswerWhileAnotherNodeDoesNot() throws Exception {
        final Digest root = HolderNodes.put(node, contents);
        final Path directory = folder.resolve("silent");
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(directory), new char[0]);
        try (VenationNode silent = VenationNode.launch(new NodeContext(new NodeDirectory(directory, keys))
                .manualLedgerMembers()
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .invitation(node.invite(TimeUnit.HOURS.toMillis(1)))
                .onError(errors::add))) { // without a store, it does not answer
            while (!NodeParts.local(node).members().isAlive(silent.id().digest())) {
                TimeUnit.MILLISECONDS.sleep(50);
            }
            final List<Digest> frames = new Random(1)
                    .longs(FrameChecks.REQUEST_LIMIT)
                    .mapToObj(number -> new Digest(number, 0, 0, 0))
                    .toList();
            final List<CompletableFuture<Long>> checks = new ArrayList<>();
            for (int i = 0; i < 16; i++) {
                checks.add(access.check(silent.id().digest(), false, frames));
            }
            final CompletableFuture<byte[]> read = new CompletableFuture<>();
            access.read(List.of(root), (found, bytes) -> read.complete(bytes));
            assertEquals(root, Digest.of(read.join()));
            assertEquals(-1, access.check(node.id().digest(), false, frames).join()); // all are missing
            checks.forEach(check -> assertFalse(check.isDone()));
        }
    }

    /** Otherwise each frame would take a round trip. */
    @Test
    @Tag("nightly")
    void shouldRequestTheNextFramesOfAFileInAdvance() throws IOException {
        contents = HolderNodes.file(HolderNodes.LONG_LENGTH);
        final Digest root = HolderNodes.put(node, contents);
        final List<List<Digest>> requests = new ArrayList<>();
        try (DistributedCAM cam = NodeParts.cam(new Passing() {
            @Override
            public void read(final List<Digest> frames, final BiConsumer<Digest, byte[]> then) {
                requests.add(List.copyOf(frames));
                super.read(frames, then);
            }
        })) {
            final ObjectReader reader = ObjectReader.trusting(cam);
            reader.open(root);
            final ByteArrayOutputStream copy = new ByteArrayOutputStream();
            reader.transferTo(0, Long.MAX_VALUE, Channels.newChannel(copy));
            assertArrayEquals(contents, copy.toByteArray());
        }
        final List<Digest> requested = requests.stream().flatMap(List::stream).toList();
        assertTrue(requested.size() >= contents.length / LatticeFrame.LENGTH, () -> requested.size() + " frames");
        assertEquals(Set.copyOf(requested).size(), requested.size());
        assertTrue(requests.size() < requested.size() / 4, () -> requests.size() + " requests");
    }

    @Test
    @Tag("nightly")
    void shouldStayAheadOfAReaderAtTheEndOfEachNode() throws IOException {
        contents = HolderNodes.file(HolderNodes.LONG_LENGTH);
        final Digest root = HolderNodes.put(node, contents);
        final List<Digest> requested = new ArrayList<>();
        final List<Integer> counts = new ArrayList<>(); // of the requested frames, after each part
        final int partLength = 10_000;
        try (DistributedCAM cam = NodeParts.cam(new Passing() {
            @Override
            public void read(final List<Digest> frames, final BiConsumer<Digest, byte[]> then) {
                requested.addAll(frames);
                final Semaphore arrived = new Semaphore(0);
                super.read(frames, then.andThen((found, bytes) -> arrived.release()));
                arrived.acquireUninterruptibly(frames.size()); // so the result does not depend on timing
            }
        })) {
            final ObjectReader reader = ObjectReader.trusting(cam);
            reader.open(root);
            for (int offset = 0; offset < contents.length; offset += partLength) {
                reader.transferTo(offset, partLength, Channels.newChannel(OutputStream.nullOutputStream()));
                counts.add(requested.size());
            }
        }
        for (int part = 10; part < counts.size(); part++) {
            final int needed = requested.size() * part / counts.size();
            assertTrue(counts.get(part) >= Math.min(needed + 32, requested.size()), counts::toString);
        }
    }

    /** A user removes a file, and a sweep frees its frames, after the check has found them. */
    @Test
    void shouldNotReportFramesThatASweepHasFreed() throws Exception {
        contents = HolderNodes.file(HolderNodes.LONG_LENGTH);
        final Digest removed = HolderNodes.put(node, contents);
        final Digest left = HolderNodes.put(node, new byte[] {1});
        final boolean[] hasSwept = {false};
        try (DistributedCAM cam = NodeParts.cam(new Passing() {
            @Override
            public CompletableFuture<Long> check(
                    final Digest holder, final boolean isQuick, final List<Digest> frames) {
                if (!hasSwept[0]) {
                    hasSwept[0] = true;
                    free(removed);
                }
                return super.check(holder, isQuick, frames);
            }
        })) {
            final List<Digest> damaged = new CopyOnWriteArrayList<>();
            final NetworkCheck.Result result = cam.verify(new NetworkCheck.Listener() {
                @Override
                public void onProgress(final long frameCount) {
                    // the result contains the last count
                }

                @Override
                public void onDamage(final Digest lost, final FrameFault fault, final Digest root) {
                    damaged.add(lost);
                }
            });
            assertEquals(List.of(), damaged);
            assertEquals(new NetworkCheck.Result(1, 1, Map.of(), Set.of()), result);
            assertEquals(Set.of(left), cam.roots().keySet());
        }
    }

    /** Removes a root, and waits until the node has freed its frames. */
    private void free(final Digest root) {
        try (DistributedCAM cam = node.cam()) {
            root.write(digest);
            assertTrue(cam.unpin(digest));
            cam.sweep();
            while (node.status().join().stored().frameCount() > 2) { // the other file and the marks
                TimeUnit.MILLISECONDS.sleep(50);
            }
        } catch (final IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** The first signature is not valid any more when it arrives. */
    @Test
    void shouldSignAgainIfAnotherNameHasChanged() {
        final Digest root = HolderNodes.put(node, contents);
        try (DistributedCAM cam = after(() -> createSnapshot("other", root))) {
            assertTrue(cam.offer(root));
            snapshots(cam).create("site", root, Instant.EPOCH);
            assertEquals(Set.of("other", "site"), cam.names().orElseThrow().keySet());
        }
    }

    /** Another process creates a snapshot with the same name before the signature arrives. */
    @Test
    @Tag("nightly")
    void shouldNotReplaceASnapshotWithoutARequest() {
        final Digest root = HolderNodes.put(node, contents);
        try (DistributedCAM cam = after(() -> createSnapshot("site", root))) {
            assertTrue(cam.offer(root));
            final String problem = assertThrows(
                            UncheckedIOException.class, () -> snapshots(cam).create("site", root, LATER))
                    .getMessage();
            assertTrue(problem.contains("venation snapshot create --replace"), problem);
        }
    }

    /** Another process replaces the snapshot before the signature arrives. */
    @Test
    void shouldNotRemoveALaterSnapshot() {
        final Digest root = HolderNodes.put(node, contents);
        createSnapshot("site", root);
        node.cam().names().orElseThrow().get("site").write(digest);
        try (DistributedCAM cam = after(() -> {
            try (DistributedCAM other = node.cam()) {
                assertTrue(other.offer(root));
                snapshots(other).replace("site", root, OptionalInt.empty(), 0, LATER);
            }
        })) {
            assertFalse(cam.unpin(digest));
            assertEquals(Set.of("site"), cam.names().orElseThrow().keySet());
        }
    }

    /** Every user who can write can pin such a root. */
    @Test
    @Tag("nightly")
    void shouldIgnoreALabelWithoutAName() {
        final Digest root = HolderNodes.put(node, contents);
        try (DistributedCAM cam = node.cam()) {
            final Snapshots snapshots = new Snapshots(cam, Kernels.select(), DigestAlgorithm.BLAKE3);
            assertTrue(cam.offer(root));
            final Digest old =
                    snapshots(cam).create("site", root, Instant.EPOCH).digest();
            assertTrue(cam.offer(root));
            final Digest latest = snapshots(cam)
                    .replace("site", root, OptionalInt.empty(), 0, LATER)
                    .digest();
            assertFalse(cam.roots().containsKey(old));
            assertTrue(HolderNodes.pin(cam, old));
            assertTrue(cam.roots().containsKey(old));
            assertEquals(latest, snapshots.findRoot("site"));
        }
    }

    /** The walk does not read the frames without references. No holder is lost, so the ledger reports no loss. */
    @Test
    @Tag("nightly")
    void shouldFreeNothingIfAChunkIsMissing() throws IOException {
        contents = HolderNodes.file(2 * StoreAccess.PUT_LIMIT * LatticeFrame.LENGTH);
        final Digest[] skipped = {null};
        try (DistributedCAM cam = NodeParts.cam(new Passing() {
            @Override
            public CompletableFuture<Stored> put(
                    final long sweep, final boolean isMarks, final Map<Digest, byte[]> frames) {
                if (skipped[0] == null) {
                    skipped[0] = frames.keySet().iterator().next();
                    frames.remove(skipped[0]);
                }
                return super.put(sweep, isMarks, frames);
            }
        })) {
            assertTrue(HolderNodes.pin(cam, write(cam)));

            final String problem = assertThrows(IOException.class, cam::sweep).getMessage();
            assertTrue(
                    problem.startsWith("nothing was freed, because no running node has frame " + skipped[0]), problem);
        }
    }

    @Test
    @Tag("nightly")
    void shouldEndTheUploadOfALostConnection() throws Exception {
        final RemoteStore connection = new RemoteStore(node.address(), null, access.keys());
        final DistributedCAM lost = NodeParts.cam(connection);
        write(lost);
        lost.force();
        connection.close();
        lost.close();

        try (DistributedCAM cam = node.cam()) {
            cam.sweep();
            assertEquals(1, StoreLedger.read(access.ledger()::get, null).limit());
            assertTrue(cam.endUploads(lost));
            cam.sweep();
            assertEquals(3, StoreLedger.read(access.ledger()::get, null).limit());
        }
    }

    /** The frame can be the root of an object that only a later version knows. */
    @Test
    @Tag("nightly")
    void shouldFreeNothingIfARootIsOfAnUnknownKind() {
        try (DistributedCAM cam = node.cam()) {
            OffHeap.putU64(frame, 12_288);
            cam.put(frame, LatticeFrame.LENGTH, 1, digest);
            assertTrue(cam.pin(digest));
            assertTrue(cam.unpin(digest));
            assertTrue(cam.pin(digest));
            assertThrows(IOException.class, cam::sweep);
            assertTrue(cam.copy(digest, frame));
        }
    }

    /** Holders sign for frames, and others believe them. */
    @Test
    @Tag("nightly")
    void shouldRefuseALedgerWhoseMembersDoNotTrustEachOther() throws IOException {
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(folder), new char[0]);
        keys.trustMembers(() -> List.of(TrustedNode.unnamed(node.id(), List.of(), "")));
        final List<NodeId> members = Stream.of(1, 2, 3)
                .map(number -> NodeId.of(new Digest(number, 0, 0, 0)))
                .collect(Collectors.toCollection(ArrayList::new));
        members.add(node.id());
        try (NodeClient client = NodeClient.connect(node.address(), null, keys)) {
            final IOException refusal =
                    assertThrows(IOException.class, () -> client.replaceMembers(members, Epoch.Trust.NOBODY));
            assertTrue(refusal.getMessage().contains("--store"), refusal::getMessage);
        }
        assertThrows(IllegalArgumentException.class, () -> node.ledger().replaceMembers(members, Epoch.Trust.NOBODY));
    }

    @Test
    @Tag("nightly")
    void shouldDisconnectAWriterThatReadsNoAnswers() {
        final List<Digest> frames = List.of(new Digest(1, 2, 3, 4));
        final byte[] digests = DigestCodec.encode(frames);
        final byte[] put = RequestCodec.encode((buffer, header) -> new PutFramesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .sweep(Long.MAX_VALUE) // the first puts wait for this sweep, and the node refuses the others
                .isMarks(BooleanType.F)
                .putDigests(digests, 0, digests.length));
        final TrustedNode writer = TrustedNode.unnamed(node.id(), List.of(), "");
        final CompletableFuture<Void> reading = new CompletableFuture<>();
        final MessageOutput output = answer -> reading.join();
        try {
            final IOException refusal = assertThrows(IOException.class, () -> {
                for (int i = 0; i < 2 * FrameMessages.UNSENT_LIMIT; i++) {
                    NodeParts.decode(node, writer, output, new UnsafeBuffer(put), put.length);
                    NodeParts.store(node)
                            .check(node.id().digest(), true, frames)
                            .join(); // runs after the put
                }
            });
            assertEquals("the user does not read the answers to its puts", refusal.getMessage());
        } finally {
            reading.complete(null);
        }
    }
}
