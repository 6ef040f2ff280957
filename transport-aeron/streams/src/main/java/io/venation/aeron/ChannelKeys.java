package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.media.UdpChannel;
import io.venation.aeron.internal.NetworkPaths;
import io.venation.security.DatagramKeys;
import io.venation.security.DatagramPeer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Switches on encryption in the URI of a channel. The embedded driver then encrypts each datagram that it sends on the
 * channel, and drops each one that no peer has encrypted for it. Other drivers ignore these parameters, so do not use
 * such channels with them. {@link #addSubscription} and {@link #addPublication} check that.
 *
 * <p>All channels of a socket must be encrypted, or none. Streams of several peers can share a socket.
 */
public final class ChannelKeys {
    private static final String PEER_PARAMETER = "venation-peer";
    private static final String KEYS_PARAMETER = "venation-keys";
    /** The endpoints add this to the label of their socket, which AeronStat shows. */
    private static final String LABEL = "encrypted ";

    private static final String NOT_ENCRYPTED =
            ": the socket is not encrypted. Close the open streams on this address, and use the driver of this process";

    static final String GROUP_REFUSAL = ": multicast and multi-destination channels cannot be encrypted."
            + " Open one encrypted stream for each receiver, or use no keys and set isOpen to true in a closed network";

    private ChannelKeys() {}

    /**
     * Returns a channel for an encrypted publication. Open it with {@link #addPublication}.
     *
     * @param channel a UDP channel with one destination.
     * @param peer    at the destination.
     * @return the channel, for the driver that has this peer.
     */
    public static String sendTo(final String channel, final DatagramPeer peer) {
        return with(channel, PEER_PARAMETER, Integer.toString(peer.id()));
    }

    /**
     * Returns a channel for a subscription that receives from peers only. Open it with {@link #addSubscription}.
     *
     * @param channel a UDP channel with one address.
     * @return the channel.
     */
    public static String receive(final String channel) {
        return with(channel, KEYS_PARAMETER, "required");
    }

    /**
     * Adds a subscription. If its channel is encrypted, so is its socket.
     *
     * @param aeron    the client.
     * @param channel  encrypted or not.
     * @param streamId of the subscription.
     * @return the subscription.
     * @throws IllegalArgumentException if the channel is encrypted for a publication only.
     * @throws IllegalStateException if the channel is encrypted, but another subscription has opened the socket without
     *     encryption, or the driver cannot encrypt.
     */
    public static Subscription addSubscription(final Aeron aeron, final String channel, final int streamId) {
        return subscribe(aeron, channel, () -> aeron.addSubscription(channel, streamId));
    }

    static Subscription subscribe(final Aeron aeron, final String channel, final Supplier<Subscription> opener) {
        requireDirection(channel, KEYS_PARAMETER, PEER_PARAMETER, "receive");
        final Subscription subscription = opener.get();
        if (isLost(aeron, channel, KEYS_PARAMETER, subscription.channelStatusId())) {
            subscription.close();
            throw new IllegalStateException(channel + NOT_ENCRYPTED);
        }
        return subscription;
    }

    /**
     * Adds an exclusive publication. If its channel is encrypted, so is its socket.
     *
     * @param aeron    the client.
     * @param channel  encrypted or not.
     * @param streamId of the publication.
     * @return the publication.
     * @throws IllegalArgumentException if the channel is encrypted for a subscription only.
     * @throws IllegalStateException if the channel is encrypted, but the driver cannot encrypt.
     */
    public static ExclusivePublication addPublication(final Aeron aeron, final String channel, final int streamId) {
        requireDirection(channel, PEER_PARAMETER, KEYS_PARAMETER, "sendTo");
        final ExclusivePublication publication = aeron.addExclusivePublication(channel, streamId);
        if (isLost(aeron, channel, PEER_PARAMETER, publication.channelStatusId())) {
            publication.close();
            throw new IllegalStateException(channel + NOT_ENCRYPTED);
        }
        return publication;
    }

    /** Refuses a channel with only the parameter of the other direction. It passes {@link #requireProtected}, but is not encrypted. */
    private static void requireDirection(
            final String channel, final String own, final String other, final String method) {
        final ChannelUri uri = ChannelUri.parse(channel);
        if (uri.containsKey(other) && !uri.containsKey(own)) {
            throw new IllegalArgumentException(
                    channel + ": is encrypted for the other direction only. Use ChannelKeys." + method);
        }
    }

    private static boolean isLost(final Aeron aeron, final String channel, final String parameter, final int statusId) {
        return ChannelUri.parse(channel).containsKey(parameter)
                && !aeron.countersReader().getCounterLabel(statusId).contains(LABEL);
    }

    /**
     * Refuses a channel that other machines can use and that is not encrypted.
     *
     * @param channel of a publication or a subscription.
     * @throws IllegalArgumentException if the channel is such a one.
     */
    public static void requireProtected(final String channel) {
        final ChannelUri uri = ChannelUri.parse(channel);
        if (hasKeys(uri) || !leavesMachine(uri)) {
            return;
        }
        throw new IllegalArgumentException(
                channel
                        + (isGroup(uri)
                                ? GROUP_REFUSAL
                                : ": has no keys, so other machines could read and change the stream."
                                        + " Encrypt it with EncryptedSender and EncryptedReceiver, or set isOpen to true in a closed network"));
    }

    static boolean hasKeys(final ChannelUri uri) {
        return uri.containsKey(PEER_PARAMETER) || uri.containsKey(KEYS_PARAMETER);
    }

    private static boolean isGroup(final ChannelUri uri) {
        if (uri.containsKey(CommonContext.MDC_CONTROL_PARAM_NAME)
                || uri.containsKey(CommonContext.MDC_CONTROL_MODE_PARAM_NAME)) {
            return true;
        }
        try {
            return InetAddress.ofLiteral(host(uri.get(CommonContext.ENDPOINT_PARAM_NAME, "")))
                    .isMulticastAddress();
        } catch (final IllegalArgumentException _) {
            return false; // a name
        }
    }

    private static String host(final String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    /** Returns whether other machines could use a channel. */
    static boolean leavesMachine(final ChannelUri uri) {
        if (!uri.isUdp() || !uri.prefix().isEmpty()) { // a spy uses the memory of the driver
            return false;
        }
        final List<String> addresses = Stream.of(
                        CommonContext.ENDPOINT_PARAM_NAME, CommonContext.MDC_CONTROL_PARAM_NAME)
                .map(uri::get)
                .filter(Objects::nonNull)
                .toList();
        return addresses.isEmpty() || !addresses.stream().allMatch(address -> isLoopback(host(address)));
    }

    /**
     * Returns whether a host is {@code localhost} or an IP address of loopback. Other names do not count, because the
     * name service could give a loopback address now, and that of a stranger for the next connection.
     *
     * @param host a name or an IP address.
     * @return true for {@code localhost} and for addresses of loopback.
     */
    public static boolean isLoopback(final String host) {
        try {
            return (host.equalsIgnoreCase("localhost") ? InetAddress.getByName(host) : InetAddress.ofLiteral(host))
                    .isLoopbackAddress();
        } catch (final IllegalArgumentException | UnknownHostException _) {
            return false;
        }
    }

    /** Marks the socket of an encrypted endpoint. */
    static void mark(final AtomicCounter status) {
        status.appendToLabel(LABEL);
    }

    private static String with(final String channel, final String name, final String value) {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.put(name, value);
        return uri.toString();
    }

    /**
     * Returns the keys for a subscription's channel, or null if the channel is not encrypted.
     *
     * @param nodes null if the driver has none.
     */
    static DatagramKeys receiveKeys(final UdpChannel channel, final DatagramKeys keys, final ChannelNodes nodes) {
        return isEncrypted(channel, KEYS_PARAMETER) ? keys : nodeKeys(channel, nodes);
    }

    /** Returns the keys for a publication's channel, as above. */
    static DatagramKeys sendKeys(final UdpChannel channel, final DatagramKeys keys, final ChannelNodes nodes) {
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
                || channel.hasExplicitEndpoint() && nodes.address(node(channel)) == null) {
            throw new IllegalArgumentException(channel.originalUriString()
                    + ": a channel between nodes must have the name of a node as its host, or control-mode=manual");
        }
        return nodes.keys();
    }

    private static String node(final UdpChannel channel) {
        return channel.remoteData().getHostString();
    }

    /** Returns the current peer of a publication's channel with one destination, or null if the channel is not encrypted. */
    static Supplier<DatagramPeer> peer(final UdpChannel channel, final DatagramKeys keys, final ChannelNodes nodes) {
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
