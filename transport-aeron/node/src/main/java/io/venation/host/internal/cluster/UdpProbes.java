package io.venation.host.internal.cluster;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.exceptions.RegistrationException;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tests the UDP paths to other nodes with streams that carry no messages. Such a stream connects when a datagram has reached the first
 * port of the other node, and the answer has returned.
 *
 * <p>No method waits for the driver. One thread, that of the ledger.
 */
public final class UdpProbes implements AutoCloseable {
    private static final String TERM_LENGTH = "64k";

    private final ClusterSite site;
    /** By node: the registration of the publication. */
    private final Map<Digest, Long> publications = new HashMap<>();

    /** The nodes whose publications exist. */
    private final Set<Digest> opened = new HashSet<>();

    private long subscription = Aeron.NULL_VALUE;

    public UdpProbes(final ClusterSite site) {
        this.site = site;
    }

    /** Begins to answer the probes of other nodes. Returns whether the driver does so already. */
    public boolean listen() {
        if (subscription == Aeron.NULL_VALUE) {
            subscription = site.aeron().asyncAddSubscription(channel(site.node()), ClusterStreams.PROBE);
        }
        try {
            return site.aeron().getSubscription(subscription) != null;
        } catch (final RegistrationException e) { // the next call tries again
            subscription = Aeron.NULL_VALUE;
            return false;
        }
    }

    /** Begins or continues to probe a node. Returns whether it has answered in the last seconds. */
    public boolean probe(final Digest node) {
        final long id = publications.computeIfAbsent(
                node,
                _ -> site.aeron().asyncAddPublication(channel(NodeId.of(node).name()), ClusterStreams.PROBE));
        try {
            final Publication publication = site.aeron().getPublication(id);
            if (publication != null) {
                opened.add(node);
            }
            return publication != null && publication.isConnected();
        } catch (final RegistrationException e) { // for example, this machine has no route to the node
            publications.remove(node);
            return false;
        }
    }

    /** Returns whether probes go to a node. They do not if this node's driver has refused their stream, for example for lack of memory. */
    public boolean isProbing(final Digest node) {
        return opened.contains(node);
    }

    /** Stops probing a node. */
    public void end(final Digest node) {
        opened.remove(node);
        final Long id = publications.remove(node);
        if (id != null) {
            site.aeron().asyncRemovePublication(id);
        }
    }

    private static String channel(final String node) {
        return ClusterSite.channel(node, ClusterSite.PORT, TERM_LENGTH);
    }

    @Override
    public void close() {
        publications.values().forEach(site.aeron()::asyncRemovePublication);
        publications.clear();
        opened.clear();
        if (subscription != Aeron.NULL_VALUE) {
            site.aeron().asyncRemoveSubscription(subscription);
            subscription = Aeron.NULL_VALUE;
        }
    }
}
