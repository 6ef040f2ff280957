package io.venation.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.host.NodeContext.Broadcast;
import io.venation.host.internal.DeliveryProof;
import io.venation.host.internal.runtime.InvitationSecrets;
import io.venation.internal.codec.cluster.GetFramesEncoder;
import io.venation.internal.codec.cluster.MessageHeaderEncoder;
import io.venation.internal.codec.node.JoinEncoder;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VenationNodeTest {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final Set<PosixFilePermission> OPEN = PosixFilePermissions.fromString("rwxr-xr-x");

    @TempDir
    private Path directory;

    private final List<VenationNode> nodes = new ArrayList<>();
    private final Map<String, BlockingQueue<Broadcast>> received = new HashMap<>();

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
    }

    private NodeDirectory directory(final String name) {
        final Path path = directory.resolve(name);
        return new NodeDirectory(path, new KeyDirectory(NodeDirectory.keysIn(path), new char[0]));
    }

    private NodeContext context(final String name) {
        final BlockingQueue<Broadcast> queue = received.computeIfAbsent(name, ignored -> new LinkedBlockingQueue<>());
        return new NodeContext(directory(name)).listen("127.0.0.1:0").onBroadcast(queue::add);
    }

    private VenationNode launch(final NodeContext context) throws IOException {
        final VenationNode node = VenationNode.launch(context);
        nodes.add(node);
        return node;
    }

    private void awaitMembers(final VenationNode node, final int count) throws Exception {
        final long startNs = System.nanoTime();
        List<Member> members;
        do {
            Thread.sleep(5);
            members = node.status().get().members().stream()
                    .filter(member -> member.state() == Member.State.ALIVE && member.incarnation() > 0)
                    .toList();
            assertTrue(System.nanoTime() - startNs < TIMEOUT_NS, () -> "still waiting for " + count + " members");
        } while (members.size() != count);
    }

    @Test
    void shouldJoinAndBroadcast() throws Exception {
        final VenationNode first = launch(context("a"));
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch(context("b").invitation(invitation));
        launch(context("c").invitation(invitation));
        for (final VenationNode node : nodes) {
            awaitMembers(node, 3);
        }
        final NodeClient.Delivery delivery =
                second.broadcast("hello".getBytes(UTF_8), DAY_MS).get();
        assertEquals(3, delivery.liveCount());
        assertEquals(3, delivery.certificate().signatures().size());
        assertTrue(delivery.certificate().isValid());
        for (final BlockingQueue<Broadcast> queue : received.values()) {
            final Broadcast broadcast = queue.poll(10, TimeUnit.SECONDS);
            assertArrayEquals("hello".getBytes(UTF_8), broadcast.data());
            assertEquals(second.id().digest(), broadcast.origin());
        }
    }

    @Test
    void shouldRestartOnlyInItsOwnNetwork() throws Exception {
        final VenationNode first = launch(context("a"));
        final Invitation invitation = first.invite(DAY_MS);
        launch(context("b").invitation(invitation)).close();
        final VenationNode foreign = launch(context("c"));
        final Invitation other = foreign.invite(DAY_MS);
        first.close(); // a restart does not need the member that has made the line

        launch(context("b").invitation(invitation)).close();
        for (final String name : List.of("a", "b")) {
            final NodeContext context = context(name).invitation(other);
            final IOException refusal = assertThrows(IOException.class, () -> launch(context));
            assertTrue(refusal.getMessage().contains("already belongs to a network"), refusal.getMessage());
            assertNull(directory(name).keys().trusted().find(foreign.id()));
        }
    }

    /** The node that has invited it is gone, and the remaining member has never met it. */
    @Test
    @Tag("nightly")
    void shouldReturnToItsNetworkWithANewJoinLine() throws Exception {
        final VenationNode first = launch(context("a"));
        final Invitation firstLine = first.invite(DAY_MS);
        FirstStart.foundOrJoin(context("b").invitation(firstLine));
        final VenationNode remaining = launch(context("c").invitation(first.invite(DAY_MS)));
        first.close();

        final VenationNode returned = launch(context("b").invitation(remaining.invite(DAY_MS)));

        for (final VenationNode node : List.of(remaining, returned)) {
            final Digest other = (node == remaining ? returned : remaining).id().digest();
            awaitTrue(() -> node.status().get().members().stream()
                    .anyMatch(member -> member.node().equals(other) && member.incarnation() > 0));
        }
        returned.close();
        launch(context("b").invitation(firstLine)); // as a service does
    }

    @Test
    void shouldForgetTheMembersOfItsEarlierNetwork() throws Exception {
        final VenationNode earlier = launch(context("a"));
        launch(context("b").invitation(earlier.invite(DAY_MS))).close();
        final KeyDirectory keys = directory("b").keys();
        assertNotNull(keys.trusted().find(earlier.id()));
        final byte[] oldSecret = directory("b").files().invitationKey();
        keys.rotate();
        final VenationNode later = launch(context("c"));

        launch(context("b").invitation(later.invite(DAY_MS)));

        assertNull(keys.trusted().find(earlier.id()));
        assertNotNull(keys.trusted().find(later.id()));
        assertFalse(
                Arrays.equals(oldSecret, directory("b").files().invitationKey()), "old join lines would admit nodes");
    }

    @Test
    void shouldRefuseAWrongOrOldSecret() throws Exception {
        final VenationNode first = launch(context("a"));
        final Invitation old = first.invite(-DAY_MS);
        final IOException tooOld =
                assertThrows(IOException.class, () -> launch(context("b").invitation(old)));
        assertTrue(tooOld.getMessage().contains("join line"), tooOld.getMessage());

        final String line = first.invite(DAY_MS).line();
        final Invitation wrong = Invitation.parse(line.substring(0, line.length() - 1) + (line.endsWith("0") ? 1 : 0));
        final IOException refusal =
                assertThrows(IOException.class, () -> launch(context("b").invitation(wrong)));
        assertEquals(tooOld.getMessage(), refusal.getMessage()); // an answer, not the end of a wait
        assertNull(directory("b").keys().trusted().find(first.id()), "it would be a member of the next network");

        directory("b").keys().remove(first.id().toString());
        final IOException removed =
                assertThrows(IOException.class, () -> launch(context("b").invitation(old)));
        assertTrue(removed.getMessage().contains("was removed here"), removed.getMessage());
    }

    /** The removed node is still a member of the overlay, and still has a valid join line. */
    @Test
    @Tag("nightly")
    void shouldRefuseAMemberWhoseKeyWasRemoved() throws Exception {
        final VenationNode first = launch(context("a"));
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch(context("b").invitation(invitation));
        awaitMembers(first, 2);
        final KeyDirectory keys = directory("a").keys();

        keys.remove(second.id().toString());
        awaitMembers(first, 1);
        second.close();
        Files.delete(directory.resolve("b/network"));
        final IOException refusal =
                assertThrows(IOException.class, () -> launch(context("b").invitation(invitation)));
        assertTrue(refusal.getMessage().contains("does not trust this node"), refusal.getMessage());

        keys.changeTrusted(trusted -> trusted.with(TrustedNode.unnamed(second.id(), List.of(), "")));
        launch(context("b").invitation(invitation));
        awaitMembers(first, 2);
    }

    @Test
    void shouldRefuseAJoinOnAConnectionFromBeforeTheRemoval() throws Exception {
        final VenationNode first = launch(context("a"));
        final NodeId removed = directory("b").keys().key().id();
        final byte[] secret = first.invite(DAY_MS).secret();
        final UnsafeBuffer join = new UnsafeBuffer(new byte[64]);
        new JoinEncoder()
                .wrapAndApplyHeader(join, 0, new io.venation.internal.codec.node.MessageHeaderEncoder())
                .putSecret(secret, 0, secret.length);
        final KeyDirectory keys = directory("a").keys();
        for (final boolean isRemoved : new boolean[] {false, true}) {
            first.decode(TrustedNode.unnamed(removed, List.of(), ""), answer -> {}, join, join.capacity());
            assertEquals(isRemoved, keys.trusted().find(removed) == null);
            keys.remove(removed.toString());
        }

        keys.remove(first.id().toString());
        try (NodeClient own = client("a", first)) {
            own.status();
        }
    }

    /** {@code decode} returns no action for the thread of the overlay if the ledger has taken the message. */
    @Test
    @Tag("nightly")
    void shouldPassNoMessageOfARemovedNodeToTheLedger() throws Exception {
        final VenationNode first =
                launch(context("a").listen("127.0.0.1:" + FreePort.find(5)).ledger());
        final VenationNode second = launch(context("b").invitation(first.invite(DAY_MS)));
        awaitMembers(first, 2);
        final TrustedNode sender = directory("a").keys().trusted().find(second.id());
        final UnsafeBuffer request = new UnsafeBuffer(new byte[64]);
        new GetFramesEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder());
        assertNull(first.decode(sender, answer -> {}, request, request.capacity()));

        try (NodeClient client = client("a", first)) {
            client.remove(second.id());
        }
        assertNotNull(first.decode(sender, answer -> {}, request, request.capacity()));
    }

    @Test
    void shouldFailIfItsKeyIsReplaced() throws Exception {
        final VenationNode node = launch(context("a"));
        assertNull(node.failure());
        directory("a").keys().rotate();
        assertTrue(node.failure().contains("has a new key"), node.failure());
    }

    /** Returns a client with the key in a directory. */
    private NodeClient client(final String name, final VenationNode node) throws IOException {
        final KeyDirectory keys = directory(name).keys();
        final TrustedNode trusted = TrustedNode.unnamed(node.id(), List.of(), "");
        keys.trustMembers(() -> List.of(trusted));
        return NodeClient.connect(node.address(), null, keys);
    }

    private static void awaitTrue(final Callable<Boolean> condition) throws Exception {
        final long startNs = System.nanoTime();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - startNs < TIMEOUT_NS);
            Thread.sleep(5);
        }
    }

    @Test
    @Tag("nightly")
    void shouldNotCountRemovedNodes() throws Exception {
        final VenationNode first = launch(context("a"));
        final VenationNode second = launch(context("b").invitation(first.invite(DAY_MS)));
        awaitMembers(first, 2);
        try (NodeClient client = client("a", first)) {
            client.remove(second.id());
        }
        awaitTrue(() -> second.failure() != null);
        assertEquals(1, first.broadcast(new byte[1], 10_000).get().liveCount());
    }

    /** For example, the output of the listener is a full disk. */
    @Test
    @Tag("nightly")
    void shouldConfirmMessagesAlthoughTheListenerFails() throws Exception {
        final VenationNode first = launch(context("a"));
        launch(context("b").invitation(first.invite(DAY_MS)).onBroadcast(broadcast -> {
            throw new IllegalStateException();
        }));
        awaitMembers(first, 2);
        assertEquals(
                2,
                first.broadcast(new byte[1], 5_000)
                        .get()
                        .certificate()
                        .signatures()
                        .size());
    }

    /** The log can be on the same full disk. */
    @Test
    @Tag("nightly")
    void shouldContinueAfterAFullDiskAlthoughTheLogFails() throws Exception {
        Files.createDirectories(directory.resolve("a/overlay.new")); // the first attempt to write the file fails
        final VenationNode node = launch(context("a").onError(error -> {
            throw new IllegalStateException(error);
        }));
        awaitMembers(node, 1);
    }

    @Test
    void shouldForgetNodesWithTheOverlay() throws Exception {
        final NodeContext context = context("a");
        final VenationNode node = launch(context);
        awaitMembers(node, 1);
        final NodeId forgotten = directory("b").keys().key().id();
        node.local().members().publish(List.of(Member.at(forgotten.digest(), "127.0.0.1:1")));
        awaitTrue(() -> context.directory.keys().trusted().find(forgotten) == null);
        assertNotNull(context.directory.keys().trusted().find(node.id()));
    }

    @Test
    void shouldRefuseAnInvalidZoneOrAddress() {
        for (final NodeContext context :
                List.of(context("a").zone("Z\u00fcrich"), context("a").address("z\u00fcrich.example:1"))) {
            final IOException refusal = assertThrows(IOException.class, () -> launch(context));
            assertTrue(refusal.getMessage().contains("must have at most"), refusal.getMessage());
        }
    }

    /** The user has made the directory before, so other users can read it. */
    @Test
    void shouldHideTheKeyOfInvitations() throws Exception {
        Files.createDirectory(directory.resolve("a"), PosixFilePermissions.asFileAttribute(OPEN));
        launch(context("a")).close(); // a running node renames files during the walk
        try (Stream<Path> files = Files.walk(directory.resolve("a"))) {
            final Path key = files.filter(file -> file.endsWith("invitations"))
                    .findFirst()
                    .orElseThrow();
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key.getParent())));
        }
    }

    /** For example, the target is on a disk that is not mounted. */
    @Test
    void shouldNotFoundANetworkBesideALostFile() throws Exception {
        launch(context("a")).close();
        Files.delete(directory.resolve("a/network"));
        Files.createSymbolicLink(directory.resolve("a/network"), directory.resolve("lost"));
        assertThrows(IOException.class, () -> launch(context("a")));
    }

    @Test
    void shouldReportFewRequestsOfStrangers() throws Exception {
        final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
        final VenationNode node = launch(context("a").onError(errors::add));
        final long startNs = System.nanoTime();
        try (NodeClient stranger = client("b", node)) {
            for (int i = 0; i < 100; i++) {
                assertThrows(IOException.class, stranger::status);
            }
        }
        final long limit = 1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
        assertTrue(errors.size() <= limit, () -> errors.size() + " lines");
        final String first = errors.remove().getMessage();
        assertTrue(first.contains("--allow operate"), first);
    }

    @Test
    void shouldAcceptAnInvitationForAShortTime() {
        final byte[] key = new byte[32];
        for (long nowMs = 0; nowMs < 2 * TimeUnit.HOURS.toMillis(1); nowMs += 60_000) {
            final byte[] secret = InvitationSecrets.secret(key, nowMs + 60_000);
            assertTrue(InvitationSecrets.isValid(secret, key, nowMs + 60_000));
            assertFalse(InvitationSecrets.isValid(secret, key, nowMs + 60_000 + TimeUnit.HOURS.toMillis(1)));
        }
    }

    @Test
    void shouldRefuseAProofWithoutSignatures() {
        final byte[] data = {1};
        final Digest any = new Digest(1, 2, 3, 4);
        final Statement statement = new Statement(
                any, 0, Statement.Kind.DELIVERY, any, Payload.of(data).receiptId());
        final byte[] proof = new DeliveryProof(new Certificate(statement, List.of()), data).toBytes();
        assertThrows(IllegalArgumentException.class, () -> DeliveryProof.check(proof));
        assertFalse(new Certificate(statement, List.of()).isValid());
    }

    @Test
    void shouldKeepTheConnectionAfterTooLongAnArgument() throws Exception {
        final VenationNode node = launch(context("a"));
        try (NodeClient client = client("a", node)) {
            assertThrows(IllegalArgumentException.class, () -> client.tell(new byte[Payload.LENGTH_LIMIT + 1], 1_000));
            assertThrows(IllegalArgumentException.class, () -> client.submit(new byte[70_000]));
            assertThrows(IllegalArgumentException.class, () -> client.putProvisional(new byte[1], new byte[1_025]));
            client.selectLedger("a".repeat(65_530)); // too long for a message
            assertThrows(IOException.class, () -> client.submit(new byte[1]));
            assertEquals(1, client.tell(new byte[1], 10_000).liveCount());
        }
    }

    @Test
    void shouldFailABroadcastOfAClosedNode() throws Exception {
        final VenationNode node = launch(context("a"));
        node.close();
        assertTrue(node.broadcast(new byte[1], DAY_MS).isCompletedExceptionally());
    }

    @Test
    void shouldCloseFromACallback() throws Exception {
        final CompletableFuture<VenationNode> launched = new CompletableFuture<>();
        final CompletableFuture<Boolean> returned = new CompletableFuture<>();
        launched.complete(VenationNode.launch(context("a").onBroadcast(broadcast -> {
            launched.join().close();
            returned.complete(true);
        })));
        launched.join().broadcast(new byte[1], DAY_MS);
        returned.get(TIMEOUT_NS, TimeUnit.NANOSECONDS);
        launched.join().close();
        launch(context("a")); // the directory is free
    }
}
