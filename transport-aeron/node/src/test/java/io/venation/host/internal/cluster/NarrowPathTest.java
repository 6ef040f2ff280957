package io.venation.host.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.host.Invitation;
import io.venation.host.LedgerNodes;
import io.venation.host.NodeParts;
import io.venation.host.NodePath;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs three members whose paths drop long datagrams, as a tunnel without fragments does. */
@Tag("nightly")
final class NarrowPathTest extends LedgerNodes {
    /** A packet of 1,280 bytes without the headers of IPv6 and UDP. */
    private static final int DATAGRAM_LIMIT = 1_280 - 40 - 8;
    /** A node that listens here expects other machines. */
    private static final String ANY = "0.0.0.0";

    private static final String LOOPBACK = "127.0.0.1";

    private final List<NodePath> paths = new ArrayList<>();
    private final AtomicInteger longestLength = new AtomicInteger();
    private volatile boolean isNarrow;
    private byte keyCount;

    @AfterEach
    void closePaths() {
        nodes.forEach(VenationNode::close);
        CloseHelper.quietCloseAll(paths);
    }

    private boolean passes(final int length) {
        longestLength.accumulateAndGet(length, Math::max);
        return !isNarrow || length <= DATAGRAM_LIMIT;
    }

    private VenationNode launchBehindPath(final int index, final String host, final Invitation invitation)
            throws IOException {
        return launch("node" + index, invitation, context -> paths.get(index).apply(context, host));
    }

    private void launchMembers(final String... hosts) throws Exception {
        for (int i = 0; i < hosts.length; i++) {
            paths.add(new NodePath((_, length) -> passes(length)));
            launchBehindPath(i, hosts[i], i == 0 ? null : nodes.getFirst().invite(DAY_MS));
        }
        beginEpoch(2);
    }

    private void beginEpoch(final long number) throws Exception {
        nodes.getFirst()
                .ledger()
                .replaceMembers(nodes.stream().map(VenationNode::id).toList());
        for (final VenationNode node : nodes) {
            awaitEpoch(node, number);
        }
    }

    /** Submits a burst of the longest entries, and waits for their outcomes. */
    private void putLong(final VenationNode node) throws Exception {
        final List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            final byte[] key = new byte[255];
            Arrays.fill(key, ++keyCount);
            final byte[] value = new byte[1_024];
            Arrays.fill(value, keyCount); // the driver omits zeros
            outcomes.add(NodeParts.ledger(node).submit(new UnsafeBuffer(OrderedMap.putIfAbsent(key, value)), true));
        }
        for (final CompletableFuture<Outcome> outcome : outcomes) {
            assertArrayEquals(DONE, outcome.get().result());
        }
    }

    private int leaderIndex() throws Exception {
        final VenationNode node = nodes.getFirst();
        Polling.until(() -> NodeParts.ledger(node).leader() != null);
        return node.ledger().epoch().members().indexOf(NodeParts.ledger(node).leader());
    }

    /** The first leader misses a term. It must copy that part of the log from an archive, because the majority needs it afterwards. */
    @Test
    @Tag("long")
    void shouldCommitAndCatchUpWithPacketsOf1280Bytes() throws Exception {
        isNarrow = true;
        launchMembers(ANY, ANY, ANY);
        for (final VenationNode node : nodes) {
            putLong(node);
        }
        final int leader = leaderIndex();
        nodes.remove(leader).close();
        putLong(nodes.getFirst());
        nodes.removeFirst().close();
        putLong(launchBehindPath(leader, ANY, null));
        assertEquals(2, nodes.getLast().ledger().epoch().number());
        assertTrue(longestLength.get() <= DATAGRAM_LIMIT, longestLength::toString);
    }

    /** Nodes on loopback have a larger MTU, as those of an earlier version have. */
    @Test
    void shouldKeepTheMtuOfALogUntilTheNextEpoch() throws Exception {
        launchMembers(LOOPBACK, LOOPBACK, LOOPBACK);
        putLong(nodes.getFirst());
        nodes.forEach(VenationNode::close);
        nodes.clear();
        for (int i = 0; i < paths.size(); i++) {
            launchBehindPath(i, ANY, null);
        }
        longestLength.set(0);
        putLong(nodes.getFirst());
        assertTrue(longestLength.get() > DATAGRAM_LIMIT, longestLength::toString);

        beginEpoch(3);
        isNarrow = true;
        for (final VenationNode node : nodes) {
            putLong(node);
        }
        assertEquals(3, nodes.getFirst().ledger().epoch().number());
    }
}
