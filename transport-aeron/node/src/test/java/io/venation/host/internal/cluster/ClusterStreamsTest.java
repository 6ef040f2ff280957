package io.venation.host.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.host.internal.cluster.ClusterStreams.Stream;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerDefinition;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.internal.DatagramKeys;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterStreamsTest {
    private static final Digest NODE = new Digest(1, 0, 0, 0);

    /** The numbers include those before and after which the ids repeat. */
    @ParameterizedTest
    @ValueSource(longs = {1, (1 << 17) - 1, (1 << 22) - 1, 3_499_999_999L})
    void shouldSeparateLedgersAndEpochs(final long number) {
        final Set<Integer> streams = new HashSet<>();
        final Set<Integer> ports = new HashSet<>(Set.of(ClusterSite.PORT));
        for (int ledger = 0; ledger <= LedgerDefinition.COUNT_LIMIT; ledger++) {
            final ClusterStreams own = new ClusterStreams(ledger);
            final List<Integer> ids = new ArrayList<>(List.of(own.archiveRequests(), own.archiveAnswers()));
            for (final Epoch epoch :
                    List.of(new Epoch(number, 15, List.of(NODE)), new Epoch(number + 1, 0, List.of(NODE)))) {
                assertTrue(ports.add(own.logPort(epoch)) && ports.add(own.logPort(epoch) + 1));
                for (final Stream stream : Stream.values()) {
                    ids.add(own.id(stream, epoch));
                    assertEquals(stream == Stream.INGRESS, ClusterStreams.isForClients(ids.getLast()));
                }
            }
            for (final int id : ids) {
                assertTrue(id > 0 && streams.add(id));
                assertEquals(ledger, ClusterStreams.ledgerOf(id));
            }
        }
        assertTrue(ports.stream().allMatch(port -> port < 100), "higher ones are ports of the system");
    }

    @Test
    void shouldAllowAMemberOnlyInItsOwnLedger() {
        final NodeChannels channels =
                new NodeChannels(DatagramKeys.ofNodes(), NodeId.of(NODE), new InetSocketAddress(0), node -> null);
        final ClusterStreams paris = new ClusterStreams(1);
        channels.allow(paris, Set.of("a"));
        channels.allow(ClusterStreams.MAIN, Set.of("b"));
        assertTrue(channels.isAllowed("a", paris.archiveRequests()));
        assertFalse(channels.isAllowed("b", paris.archiveRequests()));
        assertFalse(channels.isAllowed("a", ClusterStreams.MAIN.archiveRequests()));
        assertFalse(channels.isAllowed("a", new ClusterStreams(2).id(Stream.LOG, Epoch.ofFounder(NODE))));
    }
}
