package io.venation.host.internal.cluster;

import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.HostAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Gives the media driver of a node the addresses and keys of the other nodes. Thread-safe. */
public final class NodeChannels implements ChannelNodes {
    private final DatagramKeys keys;
    private final NodeId self;
    private final InetSocketAddress listen;
    private final Function<Digest, String> addresses;
    /** By number of a ledger: names of the nodes that run its clusters. */
    private final Map<Integer, Set<String>> clusterNodes = new ConcurrentHashMap<>();

    /**
     * Creates an object with the keys of a node.
     *
     * @param keys      contains those of the other nodes.
     * @param self      id of this node.
     * @param listen    address at which it listens.
     * @param addresses returns the {@code HOST:PORT} of a node, or null if it is unknown or removed.
     */
    public NodeChannels(
            final DatagramKeys keys,
            final NodeId self,
            final InetSocketAddress listen,
            final Function<Digest, String> addresses) {
        this.keys = keys;
        this.self = self;
        this.listen = listen;
        this.addresses = addresses;
        keys.addSelf(self.name());
    }

    /** Returns the name of this node in channels. */
    public String name() {
        return self.name();
    }

    /**
     * Lets these nodes, and no others, take part in the streams of a ledger, and send commands to its archive. All nodes can be
     * clients of its clusters.
     */
    void allow(final ClusterStreams streams, final Set<String> nodes) {
        clusterNodes.put(streams.ledger(), Set.copyOf(nodes));
    }

    @Override
    public DatagramKeys keys() {
        return keys;
    }

    @Override
    public InetSocketAddress address(final String node) {
        if (node.equals(self.name())) {
            return listen;
        }
        final String address;
        try {
            address = addresses.apply(NodeId.parse(node).digest());
        } catch (final IllegalArgumentException e) {
            return null; // the host of another channel
        }
        try {
            return address == null ? UNKNOWN : HostAddresses.parse(address);
        } catch (final IllegalArgumentException e) {
            return UNKNOWN; // a faulty node can sign any text as its address
        }
    }

    @Override
    public InetAddress source() {
        return listen.getAddress();
    }

    @Override
    public boolean isAllowed(final String node, final int streamId) {
        return ClusterStreams.isForClients(streamId)
                || clusterNodes
                        .getOrDefault(ClusterStreams.ledgerOf(streamId), Set.of())
                        .contains(node);
    }
}
