package io.venation.host.internal.guest;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.guest.internal.Guests;
import io.venation.guest.internal.ProofOfWork;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.host.DistributedCAM;
import io.venation.host.Invitation;
import io.venation.host.NodeClient;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.VenationNode;
import io.venation.host.internal.connection.RequestConnection;
import io.venation.host.internal.store.HolderNodes;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateProof;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.store.MemoryFrameStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lets a stranger visit a public network. */
@Timeout(120)
final class GuestTest {
    private static final int ZERO_BITS = 12;
    private static final int FEWEST_FRAMES = 8;
    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2};

    @TempDir
    private Path folder;

    private final List<VenationNode> nodes = new ArrayList<>();
    private final byte[] contents = new byte[5_000_000];

    GuestTest() {
        new Random(12_288).nextBytes(contents);
    }

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
    }

    private NodeDirectory directory(final String name) {
        final Path path = folder.resolve(name);
        return new NodeDirectory(path, new KeyDirectory(NodeDirectory.keysIn(path), new char[0]));
    }

    private VenationNode launch(final NodeContext context) throws IOException {
        final VenationNode node =
                VenationNode.launch(NodeParts.proofBits(context, ZERO_BITS).onError(error -> {}));
        nodes.add(node);
        return node;
    }

    private VenationNode launchPublic() throws IOException {
        final NodeContext context = new NodeContext(directory("public"))
                .manualLedgerMembers()
                .listen("127.0.0.1:" + FreePort.find(5))
                .store()
                .admitGuests();
        // the only holder must not wait for others
        return launch(NodeParts.connect(context, TimeUnit.HOURS.toMillis(1)));
    }

    private VenationNode launchGuest(final VenationNode entry) throws IOException {
        return launch(new NodeContext(directory("guest"))
                .listen("127.0.0.1:0")
                .invitation(Invitation.parse(entry.address() + "/" + entry.id())));
    }

    private static byte[] read(final DistributedCAM store, final Digest root) throws IOException {
        final ObjectReader reader = ObjectReader.trusting(store);
        reader.open(root);
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        reader.transferTo(0, Long.MAX_VALUE, Channels.newChannel(file));
        return file.toByteArray();
    }

    @Test
    void shouldReadAndProvideExtraCopies() throws Exception {
        final Set<Digest> held = chooseKey();
        VenationNode first = launchPublic();
        final Digest root = HolderNodes.put(first, contents);
        NodeParts.ledger(first)
                .submit(new UnsafeBuffer(OrderedMap.put(KEY, VALUE)), true)
                .join();
        first.close(); // otherwise it would have the frames in memory
        first = launchPublic();
        final TrustedNode named = new TrustedNode("site", first.id(), List.of(), first.address());
        directory("guest").keys().changeTrusted(trusted -> trusted.with(named));
        final VenationNode guest = launchGuest(first);
        final String status = "guest of " + first.address() + " until the end of ";
        while (!guest.status().join().access().matches(status + ".* with extra copies of " + held.size() + " frames")) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertEquals(
                "1 of 192 places for guests are taken", first.status().join().access());
        assertEquals(1, first.status().join().members().size());
        assertReads(first, root);
        assertChangesNothing(first);
        assertRefusesAThief(first);
        assertReadsTheLatestState(first, guest);
        HolderNodes.damage(folder.resolve("public/frames/segment-00000000"));
        for (final Digest frame : held) {
            byte[] found = first.frame(frame);
            while (found == null) {
                TimeUnit.MILLISECONDS.sleep(10);
                found = first.frame(frame);
            }
            assertEquals(frame, Digest.of(found));
        }
        final long receivedCount = first.status().join().stored().receivedCount();
        assertTrue(receivedCount > 0);
        assertTrue(receivedCount <= held.size(), receivedCount + " copies for " + held.size() + " frames");
    }

    /** Gives the guest a key whose page has some frames. Returns these frames. */
    private Set<Digest> chooseKey() throws IOException {
        final Set<Digest> frames = framesOf(contents);
        while (true) {
            final int page = Guests.page(directory("guest").keys().rotate().id().digest());
            final Set<Digest> inPage = new HashSet<>(frames);
            inPage.removeIf(frame -> Guests.page(frame) != page);
            if (inPage.size() >= FEWEST_FRAMES) {
                return inPage;
            }
        }
    }

    private void assertReads(final VenationNode first, final Digest root) throws IOException {
        final KeyDirectory keys = directory("guest").keys();
        try (DistributedCAM store = DistributedCAM.connect(first.address(), null, keys)) {
            assertArrayEquals(contents, read(store, root));
            assertEquals(Set.of(root), store.roots().keySet());
        }
        try (NodeClient client = NodeClient.connect(first.address(), null, keys)) {
            final StateProof proof = client.state(true);
            assertEquals(first.network(), proof.certificate().statement().network());
            assertArrayEquals(VALUE, new CertifiedMap(proof.state(), client::frame).get(KEY));
            assertEquals(Map.of(), client.provisional().values());
            final byte[] other = {9}; // without a receipt, no signed state has it yet
            NodeParts.ledger(first)
                    .submit(new UnsafeBuffer(OrderedMap.put(other, VALUE)), false)
                    .join();
            assertArrayEquals(VALUE, new CertifiedMap(client.state(true).state(), client::frame).get(other));
        }
    }

    private void assertChangesNothing(final VenationNode first) throws IOException {
        final KeyDirectory keys = directory("guest").keys();
        try (DistributedCAM store = DistributedCAM.connect(first.address(), null, keys)) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(VALUE, 0, VALUE.length);
            assertThrows(UncheckedIOException.class, () -> HolderNodes.pin(store, writer.finish()));
        }
        try (NodeClient client = NodeClient.connect(first.address(), null, keys)) {
            assertThrows(IOException.class, () -> client.submit(OrderedMap.put(KEY, KEY)));
            assertThrows(IOException.class, client::status);
            assertThrows(IOException.class, () -> client.tell(new byte[1], 1_000));
            assertThrows(IOException.class, () -> client.remove(first.id()));
            final List<NodeId> members = List.of(keys.key().id());
            assertThrows(IOException.class, () -> client.replaceMembers(members, Epoch.Trust.MEMBERS));
        }
    }

    /** A guest with permissions of its own is an ordinary user. */
    private void assertReadsTheLatestState(final VenationNode first, final VenationNode guest) throws IOException {
        final List<Permission> permissions = List.of(new Permission(Permission.Kind.STORE_WRITE, ""));
        directory("public")
                .keys()
                .changeTrusted(trusted -> trusted.with(TrustedNode.unnamed(guest.id(), permissions, "")));
        try (NodeClient client =
                NodeClient.connect(first.address(), null, directory("guest").keys())) {
            for (byte i = 10; i < 13; i++) {
                final byte[] value = {i};
                NodeParts.ledger(first)
                        .submit(new UnsafeBuffer(OrderedMap.put(KEY, value)), false)
                        .join();
                assertArrayEquals(value, new CertifiedMap(client.state(true).state(), client::frame).get(KEY));
            }
        }
        try (DistributedCAM store =
                DistributedCAM.connect(first.address(), null, directory("guest").keys())) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(KEY, 0, KEY.length);
            final Digest root = writer.finish();
            HolderNodes.pin(store, root);
            assertTrue(store.roots().containsKey(root));
        }
    }

    /** A stranger shows the proof of the guest. */
    private void assertRefusesAThief(final VenationNode first) throws IOException {
        final byte[] stolen = NodeParts.files(directory("guest")).state("proof");
        final Digest beacon = Digest.read(stolen, 0);
        final long nonce = ByteBuffer.wrap(stolen).getLong(ReceiptLayout.DIGEST_LENGTH);
        final KeyDirectory keys = directory("thief").keys();
        final ProofOfWork work = new ProofOfWork(Kernels.select(), first.network(), ZERO_BITS, 1);
        do { // the proof can be valid for another key by chance
            work.open(beacon, keys.rotate().id().digest());
        } while (work.check(nonce) != null);
        keys.changeTrusted(trusted -> trusted.with(TrustedNode.unnamed(first.id(), List.of(), "")));
        try (NodeClient client = NodeClient.connect(first.address(), null, keys)) {
            final RequestConnection connection = NodeParts.connection(client);
            assertEquals(beacon, connection.work().beacon());
            final String invalid = assertThrows(IOException.class, () -> connection.prove(beacon, nonce))
                    .getMessage();
            assertEquals("the proof of work is not valid", invalid);
            final String old = assertThrows(IOException.class, () -> connection.prove(first.network(), nonce))
                    .getMessage();
            assertTrue(old.startsWith("the proof of work is too old"), old);
            assertThrows(IOException.class, () -> client.state(false));
        }
    }

    private static Set<Digest> framesOf(final byte... file) {
        final Set<Digest> frames = new HashSet<>();
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final ObjectWriter writer = new ObjectWriter(store);
            writer.write(file, 0, file.length);
            writer.finish();
            store.forEach((digest, receipt, frame) -> frames.add(Digest.read(digest)));
        }
        return frames;
    }

    @Test
    void shouldRefuseGuestsOfAPrivateNetwork() throws Exception {
        final VenationNode first = launch(new NodeContext(directory("private")).listen("127.0.0.1:0"));
        final String refusal =
                assertThrows(IOException.class, () -> launchGuest(first)).getMessage();
        assertTrue(refusal.startsWith("this network is not public"), refusal);
    }

    @Test
    @Tag("nightly")
    void shouldWorkAgainIfTheSavedProofIsUseless() throws Exception {
        final VenationNode first = launchPublic();
        visit(first);
        directory("guest").keys().rotate();
        visit(first);
        final Path proof;
        try (Stream<Path> files = Files.walk(folder.resolve("guest"))) {
            proof = files.filter(file -> file.getFileName().toString().startsWith("proof"))
                    .findFirst()
                    .orElseThrow();
        }
        Files.writeString(proof, "damaged");
        visit(first);
    }

    private void visit(final VenationNode entry) throws Exception {
        try (VenationNode guest = launchGuest(entry)) {
            while (!guest.status().join().access().startsWith("guest of ")) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
    }

    /** The thread of a connection still waits after the guest has connected again. */
    @Test
    void shouldLimitTheWaitingRequestsOfEachGuest() throws Exception {
        final GuestShare share = new GuestShare();
        final Digest guest = new Digest(1, 2, 3, 4);
        final CompletableFuture<String> answer = new CompletableFuture<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            final CompletionService<String> results = new ExecutorCompletionService<>(threads);
            try {
                for (int i = 0; i <= GuestAdmission.CLIENT_LIMIT; i++) {
                    results.submit(() -> share.run(guest, answer::join));
                }
                assertThrows(ExecutionException.class, results.take()::get);
                results.submit(() -> share.run(new Digest(5, 6, 7, 8), answer::join));
            } finally {
                answer.complete("list");
            }
            for (int i = 0; i <= GuestAdmission.CLIENT_LIMIT; i++) {
                assertEquals("list", results.take().get());
            }
        }
        assertEquals("again", share.run(guest, () -> "again"));
    }

    @Test
    @Tag("nightly")
    void shouldEndItsVisitsAsAMember() throws Exception {
        launchGuest(launchPublic()).close();
        directory("guest").keys().rotate();
        final VenationNode other = launch(new NodeContext(directory("other")).listen("127.0.0.1:0"));
        final VenationNode member = launch(new NodeContext(directory("guest"))
                .listen("127.0.0.1:0")
                .invitation(other.invite(TimeUnit.HOURS.toMillis(1))));
        assertNull(member.status().join().access());
    }
}
