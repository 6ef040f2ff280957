package io.venation.session;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.security.internal.DatagramLayout;
import io.venation.security.internal.HostAddresses;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.ChannelLimits;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;

/** Adapts the channels of a session to its network path. */
final class PathChannels {
    private static final int MTU_UNIT = 32;

    private PathChannels() {}

    /** Returns the one UDP address to which a client sends, or null if its channels have none, or two. */
    static InetSocketAddress server(final SessionEndpoint endpoint) {
        final String address = address(endpoint.controlChannel());
        final InetSocketAddress named = HostAddresses.find(address);
        if (named == null || !address.equals(address(endpoint.frameChannel()))) {
            return null;
        }
        final InetSocketAddress server = new InetSocketAddress(named.getHostString(), named.getPort());
        return server.isUnresolved() || server.getAddress().isMulticastAddress() ? null : server;
    }

    private static String address(final String channel) {
        return ChannelUri.parse(channel).get(CommonContext.ENDPOINT_PARAM_NAME, "");
    }

    /** Returns whether sessions without keys use a path at an address. On loopback, it would only cost a copy. */
    static boolean needsOpenPath(final InetSocketAddress address) {
        return address != null
                && !address.isUnresolved()
                && (!address.getAddress().isLoopbackAddress() || Boolean.getBoolean(LineOptions.LOOPBACK_PROPERTY));
    }

    /** Returns a channel whose subscriptions share one socket. Without a tag, each would get a port of its own from the system. */
    static String shared(final String channel, final long tag) {
        final ChannelUri uri = ChannelUri.parse(channel);
        if (address(channel).endsWith(":0") && !uri.containsKey(CommonContext.TAGS_PARAM_NAME)) {
            uri.put(CommonContext.TAGS_PARAM_NAME, Long.toString(tag));
            uri.put(NetworkPaths.SHARED_PARAMETER, "true");
        }
        return uri.toString();
    }

    /**
     * Returns the channel at which a client with keys receives. If the endpoint has the address that the system would choose anyway, the socket
     * takes any address. The session then continues over UDP if this machine gets a new one.
     */
    static String replies(final SessionEndpoint endpoint) {
        final ChannelUri uri = ChannelUri.parse(endpoint.replyChannel());
        final InetAddress server = server(endpoint).getAddress();
        try {
            final String usual = HostAddresses.text(HostAddresses.local(server).getHostAddress(), 0);
            if (!server.isLoopbackAddress() && usual.equals(uri.get(CommonContext.ENDPOINT_PARAM_NAME))) {
                uri.put(CommonContext.ENDPOINT_PARAM_NAME, HostAddresses.anyPort(server));
            }
        } catch (final IOException _) {
            // this machine has no network at the moment, which the subscription reports
        }
        return uri.toString();
    }

    /** Returns the MTU for a host. It is lower than usual if the own interface is a tunnel, so that datagrams need no pieces. */
    static int defaultMtu(final InetAddress remote, final InetAddress local) throws IOException {
        final int usual = ChannelProfile.mtu(remote, Profile.current());
        final NetworkInterface device = remote.isLoopbackAddress() ? null : NetworkInterface.getByInetAddress(local);
        final int headers = (remote instanceof Inet4Address ? 28 : 48) + DatagramLayout.OVERHEAD;
        final int fitting = device == null ? usual : (device.getMTU() - headers) / MTU_UNIT * MTU_UNIT;
        return fitting < usual && ChannelLimits.isMtu(fitting) ? fitting : usual;
    }
}
