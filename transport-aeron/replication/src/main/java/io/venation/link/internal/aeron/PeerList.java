package io.venation.link.internal.aeron;

import io.venation.security.TrustedNode;
import io.venation.security.internal.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the sites behind the peers of a plan. All sites can have the same list, so it can name this site, and it can name a site twice. A peer
 * whose host does not resolve yet counts as a further site, which can raise the default minimum, but never lowers it.
 */
public final class PeerList {
    private final SitePlan plan;
    private final Set<String> own = new HashSet<>();
    private int siteCount = 1;

    /** Asks the name service for each peer. */
    public PeerList(final SitePlan plan) throws IOException {
        this.plan = plan;
        final Set<Object> known = new HashSet<>();
        if (plan.keys != null) {
            known.add(plan.keys.key().id());
        }
        for (final String peer : plan.peers.keySet()) {
            final List<Object> marks = marksOf(peer);
            if (!own.contains(peer) && Collections.disjoint(known, marks)) {
                siteCount++;
            }
            known.addAll(marks);
        }
    }

    /** Returns the id and the address of a peer, as far as they are known. */
    private List<Object> marksOf(final String peer) {
        final List<Object> marks = new ArrayList<>();
        try {
            final TrustedNode node =
                    plan.keys == null ? null : plan.keys.trusted().find(peer);
            if (node != null) {
                marks.add(node.id());
            }
            final InetSocketAddress given = plan.peers.get(peer).endpoint().address();
            if (given != null) {
                final InetSocketAddress address =
                        new InetSocketAddress(HostAddresses.resolve(given.getHostString()), given.getPort());
                marks.add(address);
                if (listensAt(address)) {
                    own.add(peer);
                }
            }
        } catch (final IOException _) {
            // each attempt to connect reports it
        }
        return marks;
    }

    private boolean listensAt(final InetSocketAddress other) throws IOException {
        final InetSocketAddress local = plan.endpoint == null ? null : plan.endpoint.address();
        if (local == null || local.getPort() != other.getPort()) {
            return false;
        }
        final InetAddress host = other.getAddress();
        return local.getAddress().isAnyLocalAddress()
                ? host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null
                : local.getAddress().equals(host);
    }

    /** A site recognizes its other addresses in the first report. With keys, it would refuse itself before that. */
    boolean isOwnAddress(final String peer) {
        return own.contains(peer);
    }

    /** Returns the number of sites, with this one. */
    public int siteCount() {
        return siteCount;
    }

    /**
     * Returns the smallest in-sync set that acknowledges. The plan must have an arbiter.
     *
     * @throws IllegalArgumentException if the sites are too few, or if they are two and the user has not chosen.
     */
    public int minInSync() {
        final int chosen = plan.failover.minInSync();
        if (siteCount < Math.max(2, chosen)) {
            throw new IllegalArgumentException(
                    "--arbiter: needs a --peer for each other site, and enough of them for --min-in-sync. Other sites: "
                            + (siteCount - 1));
        }
        if (chosen == 0 && siteCount == 2) {
            throw new IllegalArgumentException(
                    "two sites with an arbiter need a choice for the time in which one of them is down. With --min-in-sync 2, writes stop, and each"
                            + " acknowledged message is on two disks. With --min-in-sync 1, writes continue on one disk, and the loss of that disk loses"
                            + " acknowledged messages. Give both sites the same value. In Java, call withMinInSync on the Failover");
        }
        return chosen == 0 ? 2 : chosen;
    }
}
