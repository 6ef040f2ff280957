package io.venation.aeron.internal;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.security.internal.HostAddresses;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.ChannelLimits;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.agrona.SystemUtil;

/** Chooses the parameters of channels. A sealed frame with its Aeron header, 12,480 bytes, is the unit. Any thread. */
public final class ChannelProfile {
    /** One sealed frame per message. */
    public static final int IPC_MTU = SealedFrameLayout.STRIDE;
    /**
     * For IPv4 networks with 1,500-byte packets: a sealed frame takes nine fragments. With encryption and headers, a
     * packet has 1,496 bytes.
     */
    public static final int NETWORK_MTU = 1_440;
    /** For IPv6, whose header is 20 bytes longer. A packet has 1,484 bytes. */
    public static final int NETWORK_MTU_IPV6 = 1_408;
    /** Term length of a publication to another machine. Half a term is in transit at most. */
    private static final int NETWORK_TERM_LENGTH = 16 * 1024 * 1024;

    private ChannelProfile() {}

    /**
     * Returns the channel that {@link LatticePlane#addPublication} opens. Adds {@code mtu} and {@code term-length} if the
     * caller's URI lacks them.
     *
     * @param channel the caller's Aeron URI.
     * @param context settings, after {@link PlaneContext#conclude()}.
     * @return the complete URI.
     * @throws IllegalArgumentException if the terms are too short for a batch.
     */
    public static String publicationChannel(final String channel, final PlaneContext context) {
        final ChannelUri uri = ChannelUri.parse(channel);
        final Profile profile = context.profile();
        final InetAddress remote = uri.isIpc() ? null : host(uri.get(CommonContext.ENDPOINT_PARAM_NAME, ""));
        final int mtu = uri.isIpc() ? IPC_MTU : remote == null ? NETWORK_MTU : mtu(remote, profile);
        final int termLength = uri.isIpc()
                ? profile.ipcTermLength()
                : remote != null && remote.isLoopbackAddress() ? profile.loopbackTermLength() : NETWORK_TERM_LENGTH;
        putAbsent(uri, CommonContext.MTU_LENGTH_PARAM_NAME, context.mtuLength() != 0 ? context.mtuLength() : mtu);
        putAbsent(
                uri,
                CommonContext.TERM_LENGTH_PARAM_NAME,
                context.termLength() != 0 ? context.termLength() : termLength);
        final String term = uri.get(CommonContext.TERM_LENGTH_PARAM_NAME);
        if (!ChannelLimits.isTermLength(SystemUtil.parseSize(CommonContext.TERM_LENGTH_PARAM_NAME, term))) {
            throw new IllegalArgumentException(
                    CommonContext.TERM_LENGTH_PARAM_NAME + "=" + term + ": must be " + ChannelLimits.TERM_LENGTH_RULE);
        }
        return uri.toString();
    }

    /**
     * Returns the channel that {@link LatticePlane#addSubscription} opens. On UDP, adds {@code so-rcvbuf} and
     * {@code rcv-wnd} if the caller's URI lacks them. The window never exceeds the buffer.
     *
     * @param channel the caller's Aeron URI.
     * @param context settings, after {@link PlaneContext#conclude()}.
     * @return the complete URI.
     */
    public static String subscriptionChannel(final String channel, final PlaneContext context) {
        final ChannelUri uri = ChannelUri.parse(channel);
        if (uri.isUdp() && uri.prefix().isEmpty()) {
            putAbsent(uri, CommonContext.SOCKET_RCVBUF_PARAM_NAME, context.windowLength());
            final long bufferLength = SystemUtil.parseSize(
                    CommonContext.SOCKET_RCVBUF_PARAM_NAME, uri.get(CommonContext.SOCKET_RCVBUF_PARAM_NAME));
            putAbsent(uri, CommonContext.RECEIVER_WINDOW_LENGTH_PARAM_NAME, (int)
                    Math.min(context.windowLength(), bufferLength));
        }
        return uri.toString();
    }

    private static void putAbsent(final ChannelUri uri, final String name, final int value) {
        if (!uri.containsKey(name)) {
            uri.put(name, Integer.toString(value));
        }
    }

    /**
     * Returns the MTU for a remote host.
     *
     * @param remote  its address.
     * @param profile has the MTU of loopback.
     * @return that MTU, {@link #NETWORK_MTU} or {@link #NETWORK_MTU_IPV6}.
     */
    public static int mtu(final InetAddress remote, final Profile profile) {
        if (remote.isLoopbackAddress()) {
            return profile.loopbackMtu();
        }
        return remote instanceof Inet6Address ? NETWORK_MTU_IPV6 : NETWORK_MTU;
    }

    /** Returns the host of {@code HOST:PORT}, or null if it is missing or unknown. */
    private static InetAddress host(final String endpoint) {
        final String host = HostAddresses.host(endpoint);
        try {
            return host.isEmpty() ? null : InetAddress.getByName(host);
        } catch (final UnknownHostException e) {
            return null;
        }
    }
}
