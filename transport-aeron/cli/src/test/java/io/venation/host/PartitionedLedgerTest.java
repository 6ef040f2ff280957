package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.internal.trial.CutNetwork;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.ledger.StateProof;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads a ledger during a network partition. */
@Tag("long")
final class PartitionedLedgerTest extends LedgerNodes {
    /** The service of this member keeps the role of the leader during the cut. */
    @Test
    void shouldNotReadAnOldStateAtALeaderThatIsCutOff() throws Exception {
        try (CutNetwork network = new CutNetwork(3, 0, PORT_COUNT)) {
            for (final int number : List.of(1, 2, 3)) {
                launch(
                        "node-" + number,
                        nodes.isEmpty() ? null : nodes.getFirst().invite(DAY_MS),
                        context -> context.listen(network.listen(number)).address(network.address(number)));
            }
            Polling.until(() -> remembers("node-2", nodes.get(2)) && remembers("node-3", nodes.get(1)));
            final VenationNode first = nodes.getFirst();
            first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
            for (final VenationNode node : nodes) {
                awaitEpoch(node, 2);
                put(node, node.id().name(), true);
            }
            final List<Digest> ids =
                    nodes.stream().map(node -> node.id().digest()).toList();
            int leader = -1;
            while (leader < 0) {
                final Digest known = NodeParts.ledger(first).leader();
                leader = known == null ? -1 : ids.indexOf(known);
                Thread.sleep(5);
            }
            network.cut(List.of(leader + 1), List.of((leader + 1) % 3 + 1, (leader + 2) % 3 + 1));
            final long height = put(nodes.get((leader + 1) % 3), "new", true).height();

            final HostedLedger old = NodeParts.ledger(nodes.get(leader));
            final FutureTask<StateProof> read = new FutureTask<>(() -> latest(old));
            final Thread reader = Thread.startVirtualThread(read);
            Polling.until(() -> read.isDone() || reader.getState() == Thread.State.TIMED_WAITING);
            network.heal(); // if the member relied on its role, the read would have ended with the old state
            assertTrue(read.get().state().height() >= height);
            nodes.forEach(VenationNode::close);
            errors.clear(); // of the cut
        }
    }

    private static StateProof latest(final HostedLedger ledger) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return ledger.latest();
            } catch (final IOException e) { // the member needs longer to return to its cluster
                if (attempt == 5) {
                    throw e;
                }
            }
        }
    }
}
