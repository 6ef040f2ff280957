package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.host.Invitation;
import io.venation.host.LedgerNodes;
import io.venation.host.NodeParts;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.host.internal.cluster.MemberLogs;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Outcome;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recovers a ledger after the loss of a majority of its members. */
final class LedgerRecoveryTest extends LedgerNodes {
    @Test
    void shouldRecoverTheLastReceiptOfALoneMemberWithADamagedLog() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode node = launch("a", port, null);
        put(node, "PAID-IN-FULL", true);
        node.close();
        flipBits("a/ledger/archive", "PAID-IN-FULL");
        Files.deleteIfExists(folder.resolve("a/epochs")); // as if the node had not recorded the certificate yet
        final VenationNode again = launch("a", port, null);
        Polling.until(() -> !errors.isEmpty() && again.ledger().recover(List.of(again.id())));
        assertTrue(errors.removeFirst().getMessage().endsWith("venation ledger recover"));
        assertArrayEquals(
                CONDITION_FAILED, submit(again, "PAID-IN-FULL", true).get().result());
    }

    /** The backup is from an earlier epoch, so the member begins the log of the current one again. It never answers. */
    @Test
    @Tag("long")
    void shouldRecoverASingleMemberFromABackup() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode member = launch("a", port, null);
        final VenationNode other = launch("b", FreePort.find(PORT_COUNT), member.invite(DAY_MS));
        member.ledger().replaceMembers(List.of(member.id()));
        awaitEpoch(member, 2);
        final LedgerState last = put(member, "one", true).receipt().state();
        Polling.until(() ->
                last.equals(NodeParts.ledger(other).states().localState()) && hasOnDisk("a", "epochs", last.toBytes()));
        nodes.remove(member);
        member.close();
        IoUtil.delete(folder.resolve("a/ledger").toFile(), false);
        MemberLogs.resetRecord(folder.resolve("a"), Epoch.ofFounder(member.id().digest()));

        final VenationNode again = launch("a", port, null);
        Polling.until(() -> last.equals(NodeParts.ledger(again).states().localState()));
        assertEquals(
                last.height(),
                new LedgerRecovery(NodeParts.local(again), NodeParts.ledger(again))
                        .run(List.of(again.id()))
                        .height());
        assertArrayEquals(
                CONDITION_FAILED,
                submit(other, "one", false).get(60, TimeUnit.SECONDS).result());
        errors.removeIf(error -> error.getMessage().contains("recovered without the last commands"));
    }

    /** The only member has lost its disk, but another node has copied the state. */
    @Test
    @Tag("nightly")
    void shouldContinueFromTheCopyOfAnotherNode() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode member = launch("a", port, null);
        final VenationNode other = launch("b", FreePort.find(PORT_COUNT), member.invite(DAY_MS));
        final LedgerState last = put(member, "one", true).receipt().state();
        Polling.until(() -> last.equals(NodeParts.ledger(other).states().localState()));
        nodes.remove(member);
        member.close();
        IoUtil.delete(folder.resolve("a/ledger").toFile(), false);
        final VenationNode again = launch("a", port, null);
        Polling.until(() -> last.equals(NodeParts.ledger(again).states().localState())
                && again.ledger().hasLatestState());
        Polling.until(() -> !errors.isEmpty()); // the member reports its lost log only before the recovery
        assertTrue(again.ledger().recover(List.of(again.id())));
        assertArrayEquals(
                CONDITION_FAILED,
                submit(other, "one", false).get(60, TimeUnit.SECONDS).result());
        assertTrue(errors.removeFirst().getMessage().contains("the log of the ledger is lost"));
    }

    /** Two of three members are lost, and return after the third one has recovered the ledger. */
    @Test
    @Tag("long")
    void shouldEndAnOldMemberAfterARecovery() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", ports[0], null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch("b", ports[1], invitation);
        final VenationNode third = launch("c", FreePort.find(PORT_COUNT), invitation);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(third, 2);
        final Epoch lost = third.ledger().epoch();
        final Outcome outcome = put(first, "one", true);
        Polling.until(() -> NodeParts.ledger(third).states().localState() != null
                && NodeParts.ledger(third).states().localState().height() >= outcome.height());
        nodes.removeAll(List.of(first, second));
        first.close();
        second.close();
        assertTrue(third.ledger().recover(List.of(third.id())));
        final long height = put(third, "two", true).height();
        assertTrue(height > outcome.height());
        final VenationNode old = launch("a", ports[0], null);
        launch("b", ports[1], null);
        awaitEpoch(old, third.ledger().epoch().number());
        assertEquals(third.ledger().epoch(), old.ledger().epoch());
        assertArrayEquals(
                CONDITION_FAILED,
                submit(old, "two", false).get(60, TimeUnit.SECONDS).result());
        put(old, "three", true);
        final long next = third.ledger().epoch().number() + 1;
        old.ledger().replaceMembers(List.of(old.id())); // has no effect, because it is no member
        third.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(old, next);
        assertTrue(
                Files.exists(folder.resolve("a/ledger/epoch-" + lost.number() + "-" + lost.attempt())),
                "it can contain lost commands");
        errors.removeIf(error -> error.getMessage().contains("recovered without the last commands"));
    }

    /** A new member did not run. So the user has recovered the ledger at another node. */
    @Test
    @Tag("long")
    void shouldGiveUpARecoveryWithoutSuccess() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", ports[0], null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch("b", FreePort.find(PORT_COUNT), invitation);
        final VenationNode third = launch("c", ports[1], invitation);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(third, 2);
        final Outcome outcome = put(first, "one", true);
        for (final VenationNode node : List.of(first, third)) {
            Polling.until(() -> NodeParts.ledger(node).states().localState() != null
                    && NodeParts.ledger(node).states().localState().height() >= outcome.height());
        }
        nodes.clear();
        first.close();
        second.close();
        assertTrue(third.ledger().recover(List.of(third.id(), second.id())));
        Polling.until(() -> third.ledger().epoch().number() != 2);
        third.close();
        // with a higher number than the other recovery
        MemberLogs.resetRecord(
                folder.resolve("c"),
                new Epoch(1_999_999_999, 0, List.of(third.id().digest())));
        final VenationNode survivor = launch("a", ports[0], null);
        Polling.until(() -> survivor.ledger().recover(List.of(survivor.id())));
        put(survivor, "two", true);
        final VenationNode old = launch("c", ports[1], null);
        put(old, "three", true);
        final long next = survivor.ledger().epoch().number() + 1;
        survivor.ledger().replaceMembers(List.of(survivor.id(), old.id()));
        awaitEpoch(old, next);
        put(old, "four", true); // needs both members
        errors.removeIf(error -> error.getMessage().contains("recovered without the last commands"));
    }
}
