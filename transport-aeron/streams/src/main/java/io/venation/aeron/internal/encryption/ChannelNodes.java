package io.venation.aeron.internal.encryption;

import io.venation.security.internal.DatagramKeys;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Describes a network to the driver of one of its nodes. The driver then encrypts each UDP channel, also those with several
 * destinations, which Aeron Cluster opens. The name of a node stands for its address there, for example in {@code
 * aeron:udp?endpoint=NODE:1}. So Aeron can pass on a channel, the driver knows which keys to use, and a node can move.
 *
 * <p>Ports 1 to 99 of a node are the port of its address and the 98 after it. Other numbers are ports of the system.
 *
 * <p>The channels of {@link ChannelKeys} have addresses, and keys of their own. Any thread calls these methods.
 */
public interface ChannelNodes {
    /**
     * Stands for the address of a node that is not known at present. A channel to that node opens, and delivers nothing. Aeron asks for the
     * address again about every six seconds.
     */
    InetSocketAddress UNKNOWN = InetSocketAddress.createUnresolved("unknown", 0);

    /**
     * Aeron's MTU between machines. With encryption (28 bytes), UDP (8) and IPv6 (40), a packet fits the 1,280 bytes that every path of
     * IPv6 carries without fragments.
     */
    int MTU = 1_184;

    /**
     * Returns the keys for the other nodes, and for the node itself.
     *
     * @return from {@link DatagramKeys#ofNodes}.
     */
    DatagramKeys keys();

    /**
     * Returns the address of a node. The node itself binds its sockets there.
     *
     * @param node name in a channel.
     * @return with a host that need not be resolved; {@link #UNKNOWN}; or null if this is not the name of a node.
     */
    InetSocketAddress address(String node);

    /**
     * Returns whether a node has an address. Only such a node is a member of the network.
     *
     * @param node name in a channel.
     * @return false also if this is not the name of a node.
     */
    default boolean isKnown(final String node) {
        final InetSocketAddress address = address(node);
        return address != null && !address.equals(UNKNOWN);
    }

    /**
     * Returns the address from which the node itself sends datagrams.
     *
     * @return its own address, or the wildcard address for any.
     */
    InetAddress source();

    /**
     * Returns whether a node may take part in a stream. The driver calls this method for each datagram.
     *
     * @param node     name of a node that sends the stream to this one, or receives it.
     * @param streamId of the stream.
     * @return false to drop its datagrams.
     */
    boolean isAllowed(String node, int streamId);
}
