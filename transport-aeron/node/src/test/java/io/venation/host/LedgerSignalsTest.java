package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.host.internal.cluster.ClusterSite;
import io.venation.host.internal.ledger.HostedLedger;
import io.venation.internal.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** Commits commands while the timers of the drivers and of Aeron Cluster's threads last an hour. So a lost signal stops the test. */
final class LedgerSignalsTest extends LedgerNodes {
    private static DriverTurns turns(final VenationNode node) throws Exception {
        final Object site = ReflectionSupport.tryToReadFieldValue(
                        HostedLedger.class.getDeclaredField("site"), NodeParts.ledger(node))
                .get();
        return ((ClusterSite) site).turns();
    }

    @Test
    @Tag("nightly")
    void shouldCommitAtEachMember() throws Exception {
        for (final String name : List.of("a", "b", "c")) {
            launch(
                    name,
                    FreePort.find(PORT_COUNT),
                    nodes.isEmpty() ? null : nodes.getFirst().invite(DAY_MS));
        }
        Polling.until(() -> remembers("b", nodes.get(2)) && remembers("c", nodes.get(1)));
        nodes.getFirst()
                .ledger()
                .replaceMembers(nodes.stream().map(VenationNode::id).toList());
        final List<DriverTurns> drivers = new ArrayList<>();
        for (final VenationNode node : nodes) {
            awaitEpoch(node, 2);
            put(node, node.id().name(), true);
            drivers.add(turns(node));
        }
        Polling.until(() -> drivers.stream().allMatch(DriverTurns::isSignalled));
        Timers.prolong(TimeUnit.HOURS.toNanos(1));
        try {
            long height = 0;
            for (int i = 0; i < 150; i++) {
                final long next = put(nodes.get(i % 3), "key " + i, false).height();
                assertTrue(next > height);
                height = next;
                if (i % 10 == 0) {
                    drivers.forEach(
                            DriverTurns::wake); // only the driver's own thread tells its clients that it is alive
                }
            }
        } finally {
            Timers.prolong(0);
            drivers.forEach(DriverTurns::onChange); // ends all sleeps
        }
    }
}
