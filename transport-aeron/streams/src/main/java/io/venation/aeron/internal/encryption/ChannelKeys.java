package io.venation.aeron.internal.encryption;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.venation.aeron.internal.stream.ChannelPolicy;
import io.venation.security.internal.DatagramPeer;
import java.util.function.Supplier;

/**
 * Switches on encryption in the URI of a channel. The embedded driver then encrypts each datagram that it sends on the
 * channel, and drops each one that no peer has encrypted for it. Other drivers ignore these parameters, so do not use
 * such channels with them. {@link #addSubscription} and {@link #addPublication} check that.
 *
 * <p>All channels of a socket must be encrypted, or none. Streams of several peers can share a socket.
 */
public final class ChannelKeys {
    private static final String NOT_ENCRYPTED =
            ": the socket is not encrypted. Close the open streams on this address, and use the driver of this process";

    private ChannelKeys() {}

    /**
     * Returns a channel for an encrypted publication. Open it with {@link #addPublication}.
     *
     * @param channel a UDP channel with one destination.
     * @param peer    at the destination.
     * @return the channel, for the driver that has this peer.
     */
    public static String sendTo(final String channel, final DatagramPeer peer) {
        return with(channel, EndpointKeys.PEER_PARAMETER, Integer.toString(peer.id()));
    }

    /**
     * Returns a channel for a subscription that receives from peers only. Open it with {@link #addSubscription}.
     *
     * @param channel a UDP channel with one address.
     * @return the channel.
     */
    public static String receive(final String channel) {
        return with(channel, EndpointKeys.KEYS_PARAMETER, "required");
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

    public static Subscription subscribe(final Aeron aeron, final String channel, final Supplier<Subscription> opener) {
        requireDirection(channel, EndpointKeys.KEYS_PARAMETER, EndpointKeys.PEER_PARAMETER, "receive");
        final Subscription subscription = opener.get();
        if (isLost(aeron, channel, EndpointKeys.KEYS_PARAMETER, subscription.channelStatusId())) {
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
        requireDirection(channel, EndpointKeys.PEER_PARAMETER, EndpointKeys.KEYS_PARAMETER, "sendTo");
        final ExclusivePublication publication = aeron.addExclusivePublication(channel, streamId);
        if (isLost(aeron, channel, EndpointKeys.PEER_PARAMETER, publication.channelStatusId())) {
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
                && !aeron.countersReader().getCounterLabel(statusId).contains(EndpointKeys.LABEL);
    }

    /**
     * Refuses a channel that other machines can use and that is not encrypted.
     *
     * @param channel of a publication or a subscription.
     * @throws IllegalArgumentException if the channel is such a one.
     */
    public static void requireProtected(final String channel) {
        ChannelPolicy.requireProtected(channel);
    }

    /**
     * Returns whether a host is {@code localhost} or an IP address of loopback. Other names do not count, because the
     * name service could give a loopback address now, and that of a stranger for the next connection.
     *
     * @param host a name or an IP address.
     * @return true for {@code localhost} and for addresses of loopback.
     */
    public static boolean isLoopback(final String host) {
        return ChannelPolicy.isLoopback(host);
    }

    private static String with(final String channel, final String name, final String value) {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.put(name, value);
        return uri.toString();
    }
}
