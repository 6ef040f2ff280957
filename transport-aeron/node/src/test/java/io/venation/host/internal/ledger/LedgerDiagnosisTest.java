package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.host.BlockedPorts;
import io.venation.host.LedgerNodes;
import io.venation.host.NodeParts;
import io.venation.host.NodePath;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.host.internal.cluster.ClusterStreams;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the causes and remedies that a node reports. */
final class LedgerDiagnosisTest extends LedgerNodes {
    private volatile boolean isOpen;

    @Test
    void shouldJoinConsecutivePorts() {
        assertEquals(List.of("0-4"), LedgerDiagnosis.ranges(ClusterStreams.MAIN.portOffsets()));
        assertEquals(List.of("0", "9-12"), LedgerDiagnosis.ranges(new ClusterStreams(2).portOffsets()));
    }

    /** A firewall passes TCP and UDP at the port of one node, but not the four ports after it. The other two members continue. */
    @Test
    @Tag("long")
    void shouldNameAMemberThatTheLogDoesNotReach() throws Exception {
        try (NodePath path = new NodePath((offset, _) -> offset == 0 || isOpen)) {
            final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
            final VenationNode second = launch("b", FreePort.find(PORT_COUNT), first.invite(DAY_MS));
            first.ledger().replaceMembers(List.of(first.id(), second.id()));
            awaitEpoch(second, 2);
            final VenationNode third = launch("c", first.invite(DAY_MS), context -> path.apply(context, "127.0.0.1"));
            first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList()); // a new member does not lead
            final BlockedPorts expected = new BlockedPorts(
                    third.id().digest(),
                    IntStream.range(path.port(), path.port() + PORT_COUNT)
                            .boxed()
                            .toList(),
                    List.of(),
                    "the log of the ledger does not reach " + path.address()
                            + ", although TCP works. Allow UDP to its ports " + path.portRange()
                            + ", and the answers. If they are open, check that its /dev/shm has space");
            for (final VenationNode node : nodes) {
                Polling.until(() -> node.blockedPorts().equals(List.of(expected)));
            }
            assertEquals(expected.message(), first.status().join().problems().get(expected.node()));

            isOpen = true;
            for (final VenationNode node : nodes) {
                Polling.until(() -> node.blockedPorts().isEmpty());
            }
            nodes.forEach(VenationNode::close);
            errors.clear(); // Aeron reports the failed attempts to catch up
        }
    }

    @Test
    @Tag("nightly")
    void shouldAdviseARecoveryOnlyAfterTheLossOfTheMajority() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode member = launch("a", port, null);
        final VenationNode other = launch("b", FreePort.find(PORT_COUNT), member.invite(DAY_MS));
        put(other, "one", false);
        final HostedLedger ledger = NodeParts.ledger(other);
        final LedgerRecovery recovery = new LedgerRecovery(NodeParts.local(other), ledger);
        final String remedy = ledger.diagnosis().remedy();
        assertTrue(remedy.endsWith("began the log: " + member.address() + "-" + (port + PORT_COUNT - 1)), remedy);
        for (final String message : List.of(
                remedy,
                assertThrows(IOException.class, () -> recovery.plan(List.of())).getMessage(),
                NodeParts.remove(other, member.id().digest()).join())) {
            assertFalse(message.contains("ledger recover"), message);
        }

        nodes.remove(member);
        member.close();
        Polling.until(() -> !ledger.diagnosis().hasLiveQuorum());
        assertEquals(
                "Start these members: " + member.address() + ". If members are lost for good: venation ledger recover",
                ledger.diagnosis().remedy());
        assertEquals(List.of(), other.blockedPorts(), "a node that is off is not blocked");
    }
}
