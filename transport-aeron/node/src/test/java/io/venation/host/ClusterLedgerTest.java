package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.service.ClusterMarkFile;
import io.venation.aeron.FreePort;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.host.internal.cluster.MemberLogs;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.internal.OtherStateException;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.Relay;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets real nodes keep a map. */
final class ClusterLedgerTest extends LedgerNodes {
    /** The callback runs on the thread of the ledger. So that thread reads the arrays only after their change. */
    @Test
    @Tag("nightly")
    void shouldCopyTheArraysOfAProvisionalWrite() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        final ClusterLedger ledger = node.ledger();
        final byte[] command = OrderedMap.put(new byte[] {9}, new byte[0]);
        ledger.submit(new UnsafeBuffer(command), 0, command.length, false, _ -> {
            final byte[] key = {1};
            final byte[] value = {1};
            ledger.putProvisional(key, value);
            key[0] = 2;
            value[0] = 2;
        });
        final IntFunction<byte[]> get =
                key -> ledger.map(ledger.hosted().states().localState()).get(new byte[] {(byte) key});
        Polling.until(
                () -> ledger.hosted().states().localState() != null && (get.apply(1) != null || get.apply(2) != null));
        assertArrayEquals(new byte[] {1}, get.apply(1));

        assertThrows(IllegalArgumentException.class, () -> ledger.replaceMembers(List.of()));
        node.close();
        assertTrue(ledger.putProvisional(new byte[] {3}, null).isCompletedExceptionally());
    }

    /** The state survives a restart, and so do the heights. The log of an earlier epoch is not needed. */
    @Test
    void shouldKeepAMapAlone() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode node = launch("a", port, null);
        final Outcome outcome = put(node, "blue", true);
        assertTrue(node.founding().history().isValid(outcome.receipt()));
        final Path log = folder.resolve("a/ledger/epoch-1-0");
        final Path marks = Path.of(Files.readString(log.resolve(ClusterMarkFile.LINK_FILENAME)));
        assertTrue(Files.exists(marks));
        node.ledger().replaceMembers(List.of(node.id()));
        awaitEpoch(node, 2);
        Polling.until(() -> !Files.exists(log));
        assertFalse(Files.exists(marks)); // in shared memory
        node.close();
        final VenationNode again = launch("a", port, null);
        assertTrue(put(again, "green", false).height() > outcome.height());
        assertArrayEquals(
                CONDITION_FAILED,
                submit(again, "blue", false).get(60, TimeUnit.SECONDS).result());
    }

    /** A killed node leaves unreachable frames in its store. The test adds such a frame after a normal stop. */
    @Test
    @Tag("nightly")
    void shouldFreeUnusedFramesAtTheStart() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode node = launch("a", port, null);
        put(node, "blue", true);
        node.close();
        final Digest unused;
        try (MappedFrameStore store = MappedFrameStore.open(
                folder.resolve("a/ledger/store"), Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE)) {
            final OrderedMap map = new OrderedMap(store);
            map.set(new byte[1], new byte[1]);
            unused = map.root();
        }
        final VenationNode again = launch("a", port, null);
        assertNull(NodeParts.ledger(again).states().ownFrame(unused));
        final byte[] key = "blue".getBytes(StandardCharsets.US_ASCII);
        final LedgerState state = put(again, "green", true).receipt().state();
        assertArrayEquals(key, again.ledger().map(state).get(key));
    }

    /** The test captures all traffic of three nodes: commands, votes, receipts, frames of states, and a hand-over to two new members. */
    @Test
    @Tag("nightly")
    void shouldSendNoPlainText() throws Exception {
        final String secret = "orders-of-2026.csv";
        final List<AutoCloseable> lines = new ArrayList<>();
        final List<Relay> relays = new ArrayList<>();
        final List<byte[]> captured = Collections.synchronizedList(new ArrayList<>());
        try {
            for (final String name : List.of("a", "b", "c")) {
                final int port = FreePort.find(PORT_COUNT);
                final int linePort = FreePort.find(PORT_COUNT);
                relays.add(new Relay(linePort, port).capture());
                for (int i = 0; i < PORT_COUNT; i++) {
                    lines.add(new DatagramLine(linePort + i, port + i, (datagram, output) -> {
                        captured.add(datagram);
                        output.send(datagram);
                    }));
                }
                launch(
                        name,
                        nodes.isEmpty() ? null : nodes.getFirst().invite(DAY_MS),
                        context -> context.listen("127.0.0.1:" + port).address("127.0.0.1:" + linePort));
            }
            put(nodes.getLast(), secret, true);
            nodes.getFirst()
                    .ledger()
                    .replaceMembers(nodes.stream().map(VenationNode::id).toList());
            final List<byte[]> secrets = new ArrayList<>(List.of(secret.getBytes(StandardCharsets.US_ASCII)));
            for (final VenationNode node : nodes) {
                awaitEpoch(node, 2);
                secrets.add(put(node, secret + node.id(), true)
                        .receipt()
                        .state()
                        .stateRoot()
                        .toBytes());
            }
            nodes.forEach(VenationNode::close);

            assertFalse(captured.isEmpty());
            final List<byte[]> streams =
                    relays.stream().flatMap(relay -> relay.captured().stream()).toList();
            assertTrue(streams.stream().anyMatch(bytes -> bytes.length > LatticeFrame.LENGTH), "the copy of a state");
            captured.addAll(streams);
            for (final byte[] bytes : List.copyOf(captured)) {
                secrets.forEach(each -> assertFalse(contains(bytes, each)));
            }
        } finally {
            nodes.forEach(VenationNode::close);
            CloseHelper.quietCloseAll(lines);
            CloseHelper.quietCloseAll(relays);
        }
    }

    /**
     * With an empty log, it could help to elect a leader that lacks the latest commands. So the others begin a new epoch, which
     * has an empty log.
     */
    @ParameterizedTest
    @ValueSource(strings = {"c/ledger", "c/ledger/archive"})
    @Tag("long")
    void shouldKeepOutAMemberThatHasLostItsLog(final String lost) throws Exception {
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        launch("b", FreePort.find(PORT_COUNT), invitation);
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode third = launch("c", port, invitation);
        final List<NodeId> ids = nodes.stream().map(VenationNode::id).toList();
        first.ledger().replaceMembers(ids);
        awaitEpoch(third, 2);
        final String log = "c/ledger/epoch-2-" + third.ledger().epoch().attempt();
        Polling.until(() -> Files.exists(folder.resolve(log).resolve("recording.log")));
        nodes.remove(third);
        third.close();
        IoUtil.delete(folder.resolve(lost).toFile(), false);
        MemberLogs.resetRecord(
                folder.resolve("c"),
                new Epoch(3, 0, ids.stream().map(NodeId::digest).toList())); // an attempt that has failed
        final VenationNode again = launch("c", port, null);
        put(again, "one", true); // as a client
        Polling.until(() -> !errors.isEmpty());
        assertTrue(errors.removeFirst().getMessage().contains("the log of the ledger is lost"));
        awaitEpoch(again, 3);
        nodes.remove(first);
        first.close();
        put(again, "two", true); // two of three members
    }

    /**
     * A planted bug: the test resets the marker that keeps such a member out. This member and one that was behind then elect a leader, which
     * lacks an answered command. If the wiped member still knows a certified state with that command, the members notice the loss and stop.
     */
    @Test
    @Tag("long")
    void shouldLoseACommandIfAWipedMemberKeepsItsNumber() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode behind = launch("b", ports[0], invitation);
        final VenationNode wiped = launch("c", ports[1], invitation);
        Polling.until(() -> remembers("b", wiped) && remembers("c", behind));
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(behind, 2);
        wiped.close();
        put(first, "before", true); // needs the signature of the second member, so it has begun the epoch
        final VenationNode restarted = launch("c", ports[1], null);
        behind.close();
        put(first, "one", false);
        nodes.clear();
        first.close();
        restarted.close();
        IoUtil.delete(folder.resolve("c/ledger").toFile(), false);
        MemberLogs.resetRecord(folder.resolve("c"), Epoch.ofFounder(first.id().digest()));

        final VenationNode again = launch("b", ports[0], null);
        launch("c", ports[1], null);
        final CompletableFuture<Outcome> outcome = submit(again, "one", false);
        Polling.until(() -> outcome.isDone() || errors.stream().anyMatch(OtherStateException.class::isInstance));
        if (outcome.isDone()) {
            assertArrayEquals(DONE, outcome.join().result()); // only if the map does not contain the key
        }
        nodes.forEach(VenationNode::close);
        errors.clear();
    }

    /** The damaged member and a lagging one are a majority, and start first. The third one has the only whole log. */
    @Test
    @Tag("long")
    void shouldKeepACertifiedWriteAfterAFlippedBit() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", ports[0], null);
        final VenationNode second = launch("b", ports[1], first.invite(DAY_MS));
        final VenationNode behind = launch("c", ports[2], first.invite(DAY_MS));
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(behind, 2);
        awaitEpoch(second, 2);
        behind.close();
        final long height = put(first, "PAID-IN-FULL", true).height();
        nodes.forEach(VenationNode::close);
        final Path damaged = flipBits("a/ledger/archive", "PAID-IN-FULL");
        flipBits("a/ledger/store", "PAID-IN-FULL");

        final VenationNode again = launch("a", ports[0], null);
        launch("c", ports[2], null);
        final CompletableFuture<Outcome> repeated = submit(again, "PAID-IN-FULL", true);
        Polling.until(() -> errors.size() == 2);
        assertTrue(errors.removeFirst().getMessage().contains("store: contains damaged states"));
        assertTrue(errors.removeFirst().getMessage().startsWith(damaged + ": is damaged at byte"));
        final VenationNode whole = launch("b", ports[1], null);
        assertArrayEquals(CONDITION_FAILED, repeated.get().result());
        assertTrue(repeated.get().height() > height);
        Polling.until(() -> NodeParts.ledger(again).states().localState() != null
                && NodeParts.ledger(again).states().localState().epoch() >= 3);
        whole.close();
        put(again, "needs the damaged member", true);
    }

    @Test
    @Tag("nightly")
    void shouldRebuildItsHistoryUnlessItIsTheOnlyMember() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode member = launch("a", ports[0], null);
        launch("b", ports[1], member.invite(DAY_MS)).close();
        member.ledger().replaceMembers(List.of(member.id()));
        awaitEpoch(member, 2);
        Files.writeString(folder.resolve("b/epochs"), "damaged");
        put(launch("b", ports[1], null), "one", true);
        assertTrue(errors.removeFirst().getMessage().startsWith(folder.resolve("b/epochs") + ": was damaged"));
        Polling.until(() -> Files.notExists(folder.resolve("a/ledger/epoch-1-0")));
        nodes.forEach(VenationNode::close);
        Files.delete(folder.resolve("a/epochs"));
        assertEquals(
                folder.resolve("a/epochs") + ": is missing or damaged. Restore it from a copy",
                assertThrows(IOException.class, () -> launch("a", ports[0], null))
                        .getMessage());
    }

    @Test
    @Tag("nightly")
    void shouldNotTakeItsLedgerIntoAnotherNetwork() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode old = launch("a", port, null);
        put(old, "blue", true);
        old.close();
        NodeDirectory.withoutPassword(folder.resolve("a")).keys().rotate();
        final Invitation line = launch("b", FreePort.find(PORT_COUNT), null).invite(DAY_MS);
        final String problem =
                assertThrows(IOException.class, () -> launch("a", port, line)).getMessage();
        assertTrue(problem.contains("ledger of another network"), problem);
    }
}
