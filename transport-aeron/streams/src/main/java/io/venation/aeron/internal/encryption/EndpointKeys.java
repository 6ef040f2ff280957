package io.venation.aeron.internal.encryption;

import io.aeron.driver.media.UdpChannel;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import java.util.function.Supplier;
import org.agrona.concurrent.status.AtomicCounter;

/** Finds the keys of a socket, from the parameters that {@code ChannelKeys} has put into its channel. */
public final class EndpointKeys {
    public static final String PEER_PARAMETER = "venation-peer";
    public static final String KEYS_PARAMETER = "venation-keys";
    /** The endpoints add this to the label of their socket, which AeronStat shows. */
    public static final String LABEL = "encrypted ";

    private EndpointKeys() {}

    /** Marks the socket of an encrypted endpoint. */
    public static void mark(final AtomicCounter status) {
        status.appendToLabel(LABEL);
    }

    /**
     * Returns the keys for a subscription's channel, or null if the channel is not encrypted.
     *
     * @param nodes null if the driver has none.
     */
    public static DatagramKeys receiveKeys(
            final UdpChannel channel, final DatagramKeys keys, final ChannelNodes nodes) {
        return isEncrypted(channel, KEYS_PARAMETER) ? keys : nodeKeys(channel, nodes);
    }

    /** Returns the keys for a publication's channel, as above. */
    public static DatagramKeys sendKeys(final UdpChannel channel, final DatagramKeys keys, final ChannelNodes nodes) {
        return isEncrypted(channel, PEER_PARAMETER) ? keys : nodeKeys(channel, nodes);
    }

    private static DatagramKeys nodeKeys(final UdpChannel channel, final ChannelNodes nodes) {
        if (nodes == null) {
            return null;
        }
        if (channel.isMulticast()
                || channel.isDynamicControlMode()
                || channel.isResponseControlMode()
                || channel.isChannelSendTimestampEnabled()
                || (channel.hasExplicitEndpoint() && nodes.address(node(channel)) == null)) {
            throw new IllegalArgumentException(channel.originalUriString()
                    + ": a channel between nodes must have the name of a node as its host, or control-mode=manual");
        }
        return nodes.keys();
    }

    private static String node(final UdpChannel channel) {
        return channel.remoteData().getHostString();
    }

    /** Returns the current peer of a publication's channel with one destination, or null if the channel is not encrypted. */
    public static Supplier<DatagramPeer> peer(
            final UdpChannel channel, final DatagramKeys keys, final ChannelNodes nodes) {
        if (!isEncrypted(channel, PEER_PARAMETER)) {
            final String node = node(channel);
            return nodes == null ? null : () -> nodes.keys().peer(node);
        }
        final String id = channel.channelUri().get(PEER_PARAMETER);
        final DatagramPeer peer = keys.peer(Integer.parseInt(id));
        if (peer == null) {
            throw new IllegalArgumentException(PEER_PARAMETER + "=" + id + ": the connection to this peer has ended");
        }
        return () -> peer;
    }

    /**
     * Returns whether a channel has a parameter. Aeron would send to several destinations without the endpoint, and
     * finds the socket of a tag without its address.
     */
    private static boolean isEncrypted(final UdpChannel channel, final String parameter) {
        if (!channel.channelUri().containsKey(parameter)) {
            return false;
        }
        if (channel.isMulticast()
                || channel.isMultiDestination()
                || channel.isResponseControlMode()
                || channel.hasExplicitControl()
                || (channel.hasTag() && !channel.channelUri().containsKey(NetworkPaths.SHARED_PARAMETER))
                || channel.isChannelSendTimestampEnabled()) {
            throw new IllegalArgumentException(channel.originalUriString()
                    + ": an encrypted channel must have one destination, and no control address, tag or timestamp");
        }
        return true;
    }
}
