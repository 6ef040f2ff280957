package io.venation.aeron.internal.stream;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.venation.aeron.internal.encryption.EndpointKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.security.internal.HostAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides which channels and destinations a plane accepts.
 *
 * @param isOpen see {@code PlaneContext.isOpen()}.
 */
public record ChannelPolicy(boolean isOpen) {
    private static final String GROUP_REFUSAL = ": multicast and multi-destination channels cannot be encrypted."
            + " Use EncryptedSender.listen for several receivers, or use no keys and set isOpen to true in a closed network";

    /** Throws {@link IllegalArgumentException} if the plane refuses a channel. */
    public void check(final String channel) {
        if (!isOpen && !hasOnlyAddedDestinations(ChannelUri.parse(channel))) {
            requireProtected(channel);
        }
    }

    /** Lets a plane's own driver serve the users of this machine according to {@link #isOpen}. */
    public void applyTo(final Aeron aeron) {
        final LocalUsers users = NetworkPaths.of(aeron).localUsers();
        users.isOpen(isOpen);
        users.onListener();
    }

    /** Throws {@link IllegalArgumentException} for a UDP channel if only another driver could refuse the other users of this machine. */
    public void checkDriver(final Aeron aeron, final String channel) {
        final ChannelUri uri = ChannelUri.parse(channel);
        if (!isOpen && uri.isUdp() && uri.prefix().isEmpty() && !hasKeys(uri) && NetworkPaths.of(aeron) == null) {
            throw new IllegalArgumentException(channel
                    + ": through an external media driver, all users of this machine could read and change the stream."
                    + " Use aeron:ipc or LatticePlane.launch, or set isOpen to true");
        }
    }

    /** Returns a destination for a stream, or throws {@link IllegalArgumentException}. */
    public String destination(final String channel, final String destination) {
        if (!isManual(ChannelUri.parse(channel))) {
            throw new IllegalArgumentException(channel + ": has no list of destinations. Add control-mode=manual");
        }
        final ChannelUri uri = ChannelUri.parse(destination);
        if (hasKeys(uri) || (!isOpen && leavesMachine(uri))) {
            throw new IllegalArgumentException(destination + GROUP_REFUSAL);
        }
        return destination;
    }

    private static boolean isManual(final ChannelUri uri) {
        return CommonContext.MDC_CONTROL_MODE_MANUAL.equals(uri.get(CommonContext.MDC_CONTROL_MODE_PARAM_NAME));
    }

    /** With a tag, a channel shares the destinations of other streams. */
    private static boolean hasOnlyAddedDestinations(final ChannelUri uri) {
        return isManual(uri)
                && Stream.of(
                                CommonContext.ENDPOINT_PARAM_NAME,
                                CommonContext.MDC_CONTROL_PARAM_NAME,
                                CommonContext.TAGS_PARAM_NAME)
                        .noneMatch(uri::containsKey);
    }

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

    private static boolean hasKeys(final ChannelUri uri) {
        return uri.containsKey(EndpointKeys.PEER_PARAMETER) || uri.containsKey(EndpointKeys.KEYS_PARAMETER);
    }

    private static boolean isGroup(final ChannelUri uri) {
        if (uri.containsKey(CommonContext.MDC_CONTROL_PARAM_NAME)
                || uri.containsKey(CommonContext.MDC_CONTROL_MODE_PARAM_NAME)) {
            return true;
        }
        try {
            return InetAddress.ofLiteral(HostAddresses.host(uri.get(CommonContext.ENDPOINT_PARAM_NAME, "")))
                    .isMulticastAddress();
        } catch (final IllegalArgumentException _) {
            return false; // a name
        }
    }

    /** Returns whether other machines could use a channel. */
    private static boolean leavesMachine(final ChannelUri uri) {
        if (!uri.isUdp() || !uri.prefix().isEmpty()) { // a spy uses the memory of the driver
            return false;
        }
        final List<String> addresses = Stream.of(
                        CommonContext.ENDPOINT_PARAM_NAME, CommonContext.MDC_CONTROL_PARAM_NAME)
                .map(uri::get)
                .filter(Objects::nonNull)
                .toList();
        return addresses.isEmpty() || !addresses.stream().allMatch(address -> isLoopback(HostAddresses.host(address)));
    }

    public static boolean isLoopback(final String host) {
        try {
            return (host.equalsIgnoreCase("localhost") ? InetAddress.getByName(host) : InetAddress.ofLiteral(host))
                    .isLoopbackAddress();
        } catch (final IllegalArgumentException | UnknownHostException _) {
            return false;
        }
    }
}
