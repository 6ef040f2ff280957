package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.host.Invitation;
import io.venation.host.LedgerNodes;
import io.venation.host.NodeClient;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes the members of a running ledger. */
final class LedgerMembersTest extends LedgerNodes {
    /** Adds an entry that the other members do not have. */
    private record FaultyMap(OrderedMap map) implements StateMachine {
        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            map.set(new byte[1], new byte[1]);
            return map.apply(logTimeMs, command, offset, length, result);
        }

        @Override
        public Digest root() {
            return map.root();
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
        }
    }

    /** Otherwise the log would grow for ever, and a restart would apply all of it. */
    @Test
    @Tag("nightly")
    void shouldBeginAnEpochWhenTheLogIsLong() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        final Outcome outcome = put(node, "blue", true);
        assertEquals(1, node.ledger().epoch().number());
        NodeParts.ledger(node).members().limitLog(1);
        awaitEpoch(node, 2);
        NodeParts.ledger(node).members().limitLog(Long.MAX_VALUE);
        assertEquals(List.of(node.id().digest()), node.ledger().epoch().members());
        assertTrue(put(node, "green", true).height() > outcome.height());
        Polling.until(() -> !Files.exists(folder.resolve("a/ledger/epoch-1-0")));
    }

    /** A node writes all the time, while the members change and one of them ends. Each command must be applied once. */
    @Test
    void shouldReplaceItsMembersUnderLoad() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode first = launch("a", port, null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode writer = launch("b", FreePort.find(PORT_COUNT), invitation);
        launch("c", FreePort.find(PORT_COUNT), invitation);
        final List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        int count = 0;
        outcomes.add(submit(writer, "0", true));
        outcomes.getFirst().get(60, TimeUnit.SECONDS);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        while (!isInEpoch(writer, 2) || !outcomes.getLast().isDone()) {
            if (outcomes.getLast().isDone() || outcomes.size() % 16 != 0) {
                outcomes.add(submit(writer, String.valueOf(++count), count % 8 == 0));
            } else {
                outcomes.getLast().get(60, TimeUnit.SECONDS);
            }
        }
        nodes.remove(first);
        first.close();
        for (int i = 0; i < 100; i++) {
            outcomes.add(submit(writer, String.valueOf(++count), i % 8 == 0));
        }
        final Set<List<Long>> places = new HashSet<>();
        for (final CompletableFuture<Outcome> each : outcomes) {
            final Outcome outcome = each.get(60, TimeUnit.SECONDS);
            assertArrayEquals(DONE, outcome.result());
            assertTrue(places.add(List.of(outcome.height(), (long) outcome.index())));
        }
        put(launch("a", port, null), "last", true);
    }

    /** For example, another version of the application runs there, or the memory of the machine is damaged. */
    @Test
    @Tag("nightly")
    void shouldStopAMemberWithAnotherState() throws Exception {
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        launch("b", FreePort.find(PORT_COUNT), invitation);
        application = store -> new FaultyMap(new OrderedMap(store));
        launch("c", FreePort.find(PORT_COUNT), invitation);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(first, 2);
        while (errors.isEmpty()) {
            put(first, "after " + System.nanoTime(), true);
        }
        assertTrue(errors.removeFirst().getMessage().contains("another state than the majority"));
        put(first, "last", true);
    }

    /** A removal is final, and only a member can recover the ledger. */
    @Test
    @Tag("long")
    void shouldKeepAMajorityIfMembersAreRemoved() throws Exception {
        choosesMembers = true;
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch("b", FreePort.find(PORT_COUNT), invitation);
        put(second, "one", false);
        assertRefused(second, first);

        final VenationNode third = launch("c", FreePort.find(PORT_COUNT), invitation);
        awaitEpoch(first, 2);
        nodes.remove(third);
        third.close();
        remove(first, third);
        assertRefused(first, second);

        final VenationNode fourth = launch("d", FreePort.find(PORT_COUNT), invitation);
        awaitEpoch(first, 3); // at once, and not after ten minutes
        assertTrue(first.ledger().epoch().members().contains(fourth.id().digest()));
    }

    /** Without zones, the members would choose the spare node with the lowest id. */
    @Test
    @Tag("nightly")
    void shouldChooseMembersInDifferentZones() throws Exception {
        choosesMembers = true;
        final VenationNode first = launchInZone("a", "east");
        final VenationNode second = launchInZone("b", "west");
        final VenationNode lost = launchInZone("c", "north");
        awaitEpoch(first, 2);
        final TreeMap<Digest, String> spares = new TreeMap<>();
        for (final String name : List.of("d", "e")) {
            spares.put(
                    NodeDirectory.withoutPassword(folder.resolve(name))
                            .keys()
                            .key()
                            .id()
                            .digest(),
                    name);
        }
        launchInZone(spares.firstEntry().getValue(), "east");
        launchInZone(spares.lastEntry().getValue(), "north");
        for (final VenationNode member : List.of(first, second)) {
            final Set<Digest> candidates = ConcurrentHashMap.newKeySet();
            Polling.until(() -> {
                NodeParts.ledger(member)
                        .members()
                        .survivors(
                                node -> { // is called for each candidate that the member knows
                                    candidates.add(node);
                                    return "";
                                });
                return spares.keySet().stream()
                        .allMatch(node -> candidates.contains(node)
                                && !NodeParts.local(member)
                                        .members()
                                        .zoneOf(node)
                                        .isEmpty());
            });
        }
        nodes.remove(lost);
        lost.close();
        remove(first, lost);
        awaitEpoch(first, 3);
        assertEquals(
                Set.of(first.id().digest(), second.id().digest(), spares.lastKey()),
                Set.copyOf(first.ledger().epoch().members()));
    }

    private VenationNode launchInZone(final String name, final String zone) throws IOException {
        return launch(
                name,
                nodes.isEmpty() ? null : nodes.getFirst().invite(DAY_MS),
                context ->
                        context.listen("127.0.0.1:" + FreePort.find(PORT_COUNT)).zone(zone));
    }

    private void remove(final VenationNode node, final VenationNode removed) throws IOException {
        final Path directory = folder.resolve(node == nodes.getFirst() ? "a" : "b");
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(directory), new char[0]);
        final TrustedNode self = TrustedNode.unnamed(keys.key().id(), List.of(), "");
        keys.trustMembers(() -> List.of(self));
        try (NodeClient operator = NodeClient.connect(node.address(), self.name(), keys)) {
            operator.remove(removed.id());
        }
    }

    private void assertRefused(final VenationNode node, final VenationNode removed) {
        final String message =
                assertThrows(IOException.class, () -> remove(node, removed)).getMessage();
        assertTrue(message.contains("too few members of the ledger would remain"), message);
    }
}
