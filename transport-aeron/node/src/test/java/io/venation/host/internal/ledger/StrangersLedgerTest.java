package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.consensus.internal.Evidence;
import io.venation.host.Invitation;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.host.internal.Equivocation;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.sim.internal.consensus.LyingHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lets real nodes keep a map that do not trust each other. */
@Timeout(120)
final class StrangersLedgerTest {
    private static final int PORT_COUNT = 5;
    private static final byte[] DONE = {OrderedMap.DONE};

    @TempDir
    private Path folder;

    private final List<VenationNode> nodes = new ArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
    }

    private NodeContext context(final String name, final int port, final Invitation invitation) throws IOException {
        final Path directory = folder.resolve(name);
        return new NodeContext(
                        new NodeDirectory(directory, new KeyDirectory(NodeDirectory.keysIn(directory), new char[0])))
                .listen("127.0.0.1:" + port)
                .invitation(invitation)
                .chooseLedgerMembers()
                .ledgerTrust(Epoch.Trust.NOBODY)
                .onError(errors::add);
    }

    private VenationNode launch(final String name, final int port, final Invitation invitation) throws IOException {
        final VenationNode node =
                VenationNode.launch(context(name, port, invitation).ledger(OrderedMap::new));
        nodes.add(node);
        return node;
    }

    /** Starts four nodes, and waits until they keep the ledger. Returns the port of the last one. */
    private int launchFour(final boolean lastLies) throws Exception {
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        launch("b", FreePort.find(PORT_COUNT), first.invite(TimeUnit.HOURS.toMillis(1)));
        launch("c", FreePort.find(PORT_COUNT), first.invite(TimeUnit.HOURS.toMillis(1)));
        final int port = FreePort.find(PORT_COUNT);
        if (lastLies) {
            Equivocation.enable(LyingHost.whenever(() -> true));
        }
        try {
            launch("d", port, first.invite(TimeUnit.HOURS.toMillis(1)));
        } finally {
            Equivocation.enable((honest, _) -> honest);
        }
        for (final VenationNode node : nodes) {
            Polling.until(() -> node.ledger().epoch().trust() != Epoch.Trust.MEMBERS);
            assertTrue(
                    NodeParts.isProtected(node, nodes.getLast().id().digest()), "as soon as the node knows the epoch");
        }
        return port;
    }

    private static Outcome put(final VenationNode node, final String key) throws Exception {
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
        final byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
        final byte[] command = OrderedMap.putIfAbsent(bytes, bytes);
        assertTrue(node.ledger().submit(new UnsafeBuffer(command), 0, command.length, true, result::complete) >= 0);
        final Outcome outcome = result.get(60, TimeUnit.SECONDS);
        assertArrayEquals(DONE, outcome.result());
        return outcome;
    }

    @Test
    void shouldKeepAMapAlthoughAMemberStops() throws Exception {
        final int port = launchFour(false);
        final Epoch epoch = nodes.getFirst().ledger().epoch();
        assertEquals(4, epoch.members().size());
        for (final VenationNode node : nodes) {
            final Outcome outcome = put(node, node.address());
            assertEquals(2, outcome.receipt().certificate().signatures().size(), "one of them is honest");
        }
        nodes.removeLast().close();
        assertNotNull(
                NodeParts.remove(nodes.getFirst(), nodes.get(1).id().digest()).join(),
                "one node cannot replace another");
        final long height = put(nodes.getFirst(), "three").height();
        final VenationNode again = launch("d", port, null);
        assertTrue(put(again, "four").height() > height);
        assertEquals(List.of(), errors);
    }

    /** So the records of certificates have a limited length. */
    @Test
    @Tag("nightly")
    void shouldBeginAnEpochAfterManyRounds() throws Exception {
        launchFour(false);
        final Epoch first = nodes.getFirst().ledger().epoch();
        nodes.forEach(node -> NodeParts.ledger(node).members().limitRounds(20));
        final Path records = folder.resolve("a/evidence");
        for (int i = 0;
                !Files.exists(records.resolve(first.number() + 2 + ".certificates"))
                        || Files.exists(records.resolve(first.number() + ".certificates"));
                i++) {
            put(nodes.getFirst(), "key" + i);
        }
        assertEquals(first.members(), nodes.getFirst().ledger().epoch().members());
        assertEquals(List.of(), errors);
    }

    @Test
    @Tag("nightly")
    void shouldRefuseAStore() throws Exception {
        final VenationNode strangers = launch("a", FreePort.find(PORT_COUNT), null);
        final NodeContext withStore = context(
                        "b", FreePort.find(PORT_COUNT), strangers.invite(TimeUnit.HOURS.toMillis(1)))
                .store();
        assertTrue(assertThrows(IOException.class, () -> VenationNode.launch(withStore))
                .getMessage()
                .contains("Start the node without --store"));
        final VenationNode store = VenationNode.launch(context("c", FreePort.find(PORT_COUNT), null)
                .ledgerTrust(Epoch.Trust.MEMBERS)
                .store());
        nodes.add(store);
        final Invitation invitation = store.invite(TimeUnit.HOURS.toMillis(1));
        assertTrue(assertThrows(IOException.class, () -> launch("d", FreePort.find(PORT_COUNT), invitation))
                .getMessage()
                .contains("Start the node without --trust nobody"));
    }

    /** The node still knows its votes. It copies a later state. */
    @Test
    @Tag("long")
    void shouldContinueWithoutTheStateOfAMember() throws Exception {
        final int port = launchFour(false);
        put(nodes.getFirst(), "one");
        nodes.removeLast().close();
        try (Stream<Path> files = Files.list(folder.resolve("d/ledger/store"))) {
            for (final Path file : files.toList()) {
                Files.delete(file);
            }
        }
        put(nodes.getFirst(), "two");
        launch("d", port, null);
        put(nodes.getLast(), "three");
        nodes.remove(1).close(); // from now on, the others need the last member
        put(nodes.getFirst(), "four");
    }

    @Test
    @Tag("long")
    void shouldNeedANewKeyAfterTheLossOfItsVotes() throws Exception {
        final int port = launchFour(false);
        put(nodes.getLast(), "one");
        nodes.removeLast().close();
        Files.delete(folder.resolve("d/consensus"));

        final IOException refusal = assertThrows(IOException.class, () -> launch("d", port, null));
        assertTrue(refusal.getMessage().contains("has lost its votes"), refusal.getMessage());

        new KeyDirectory(NodeDirectory.keysIn(folder.resolve("d")), new char[0]).rotate();
        put(launch("d", port, nodes.getFirst().invite(TimeUnit.HOURS.toMillis(1))), "two");
    }

    /** The fifth node replaces the liar, and has the proof too. */
    @Test
    @Tag("long")
    void shouldProveThatAMemberLiesAndReplaceIt() throws Exception {
        launchFour(true);
        final Digest liar = nodes.getLast().id().digest();
        final VenationNode honest = nodes.getFirst();
        for (int i = 0; NodeParts.ledger(honest).lies().isEmpty(); i++) {
            put(honest, "key" + i);
        }
        final Map<Digest, String> lies = honest.status().join().lies();
        assertEquals(Set.of(liar), lies.keySet());
        final String lie = lies.get(liar);
        assertTrue(lie.startsWith("two votes in round "), lie);
        final Evidence evidence = Evidence.parse(Files.readAllBytes(Path.of(lie.substring(lie.indexOf(", ") + 2))));
        assertTrue(evidence.isValid(Certificate::isValid));
        assertEquals(liar, evidence.liar());
        final VenationNode fifth = launch("e", FreePort.find(PORT_COUNT), honest.invite(TimeUnit.HOURS.toMillis(1)));
        Polling.until(() -> fifth.ledger().epoch().members().contains(fifth.id().digest())
                && !NodeParts.ledger(fifth).lies().isEmpty());
        assertFalse(fifth.ledger().epoch().members().contains(liar));
        assertEquals(Set.of(liar), NodeParts.ledger(fifth).lies().keySet());
        put(fifth, "without the liar");
    }
}
