package io.venation.session;

import io.aeron.ChannelUri;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.Subscription;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.security.internal.HostAddresses;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.ChannelLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.agrona.BitUtil;
import org.agrona.SystemUtil;

/**
 * Contains the Aeron channels of one session, for the sender or the receiver.
 *
 * @param name           of the other end, for messages.
 * @param address        of the receiver; null on IPC.
 * @param node           name of the only trusted node to accept there, or null for all. Without keys, it has no effect.
 * @param frameChannel   carries only sealed frames.
 * @param controlChannel carries control messages.
 * @param replyChannel   the sender receives replies here.
 */
public record SessionEndpoint(
        String name,
        InetSocketAddress address,
        String node,
        String frameChannel,
        String controlChannel,
        String replyChannel) {
    /** System property: the term length of frame streams to other machines, a power of two from 512 KiB to 1 GiB. */
    public static final String TERM_LENGTH_PROPERTY = "venation.line.term";

    /** Half a term is the window, which must hold three times bandwidth × delay: enough for 500 Mbit/s at 80 ms. */
    private static final int LINE_TERM_LENGTH = 32 * 1024 * 1024;

    private static final int CONTROL_TERM_LENGTH = 256 * 1024;

    /**
     * Returns the channels for two ends in one process, or in two processes that share a driver.
     *
     * @return the IPC channels.
     */
    public static SessionEndpoint ipc() {
        final String control = new ChannelUriStringBuilder()
                .media(CommonContext.IPC_MEDIA)
                .termLength(CONTROL_TERM_LENGTH)
                .build();
        final String frames = new ChannelUriStringBuilder()
                .media(CommonContext.IPC_MEDIA)
                .mtu(ChannelProfile.IPC_MTU)
                .termLength(Profile.current().ipcTermLength())
                .build();
        return new SessionEndpoint("ipc", null, null, frames, control, control);
    }

    /**
     * Returns the channels for sending to a receiver.
     *
     * @param host its name or address.
     * @param port its UDP port, 1..65535.
     * @param mtu  bytes of a datagram, a multiple of 32 up to {@link ChannelLimits#MTU_LIMIT}; 0 for {@link
     *     ChannelProfile#mtu}.
     * @return the sender's channels.
     * @throws IOException if the host is unknown or unreachable.
     */
    public static SessionEndpoint to(final String host, final int port, final int mtu) throws IOException {
        return to(host, port, mtu, Long.MAX_VALUE, 0);
    }

    /**
     * A receiver to send a known number of frames to. The receiver keeps three terms of each stream in shared memory for
     * half a minute, so a short transfer has short terms.
     *
     * @param host        its name or address.
     * @param port        its UDP port, 1..65535.
     * @param mtu         as above.
     * @param frameLimit  maximum number of frames.
     * @param receivePort the UDP port at which this end receives messages and frames; 0 if the system chooses a port.
     * @return the sender's channels.
     * @throws IOException if the host is unknown or out of reach.
     */
    public static SessionEndpoint to(
            final String host, final int port, final int mtu, final long frameLimit, final int receivePort)
            throws IOException {
        final InetAddress remote = HostAddresses.resolve(host);
        if (mtu != 0 && !ChannelLimits.isMtu(mtu)) {
            throw new IllegalArgumentException("mtu=" + mtu + ": must be " + ChannelLimits.MTU_RULE);
        }
        final InetAddress local = HostAddresses.local(remote);
        final int chosenMtu = mtu != 0 ? mtu : PathChannels.defaultMtu(remote, local);
        final String endpoint = HostAddresses.text(remote.getHostAddress(), port);
        return new SessionEndpoint(
                HostAddresses.text(host, port),
                InetSocketAddress.createUnresolved(host, port),
                null,
                NetworkPaths.growing(
                        udp(endpoint)
                                .mtu(chosenMtu)
                                .termLength(frameTermLength(remote, frameLimit))
                                .build(),
                        mtu,
                        remote),
                udp(endpoint)
                        .mtu(Math.min(chosenMtu, 8_192))
                        .termLength(CONTROL_TERM_LENGTH)
                        .build(),
                udp(HostAddresses.text(local.getHostAddress(), receivePort)).build());
    }

    /**
     * Returns the channels for receiving on a port.
     *
     * @param host name or address of this host.
     * @param port UDP port, 1..65535.
     * @return the receiver's channels; the reply channel is unused.
     * @throws IOException if the host is unknown.
     */
    public static SessionEndpoint at(final String host, final int port) throws IOException {
        final InetAddress local = HostAddresses.resolve(host);
        final String channel =
                udp(HostAddresses.text(local.getHostAddress(), port)).build();
        return new SessionEndpoint(
                HostAddresses.text(host, port), new InetSocketAddress(local, port), null, channel, channel, "");
    }

    /**
     * Returns the same channels for sessions with one node only.
     *
     * @param trusted name of a trusted node, or null for all.
     * @return the endpoint.
     */
    public SessionEndpoint of(final String trusted) {
        return new SessionEndpoint(name, address, trusted, frameChannel, controlChannel, replyChannel);
    }

    /**
     * Returns the channel for replies: the host that the client's packets come from, and the port from its handshake. A network path
     * replaces both.
     *
     * @param sourceIdentity of the client's image.
     * @param replyPort      from the handshake, 0 on IPC.
     * @param mtu            most bytes of a datagram, or 0.
     * @return the channel.
     */
    static String replyTo(final String sourceIdentity, final int replyPort, final int mtu) {
        if (isIpc(sourceIdentity, "replyPort", replyPort)) {
            return ipc().replyChannel();
        }
        return udp(HostAddresses.text(HostAddresses.host(sourceIdentity), replyPort))
                .mtu(mtu == 0 ? ChannelProfile.NETWORK_MTU_IPV6 : Math.min(mtu, ChannelProfile.NETWORK_MTU_IPV6))
                .termLength(CONTROL_TERM_LENGTH)
                .build();
    }

    /**
     * Returns the channel on which a server sends frames: the host that the client's packets come from, and the port from
     * its handshake.
     *
     * @param sourceIdentity of the client's image.
     * @param framesPort     from the handshake, 0 on IPC.
     * @param mtu            bytes of a datagram, 0 to choose it by host.
     * @return the channel.
     */
    static String framesTo(final String sourceIdentity, final int framesPort, final int mtu) throws IOException {
        if (isIpc(sourceIdentity, "framesPort", framesPort)) {
            return ipc().frameChannel();
        }
        final InetAddress remote = InetAddress.getByName(HostAddresses.host(sourceIdentity));
        return NetworkPaths.growing(
                udp(HostAddresses.text(HostAddresses.host(sourceIdentity), framesPort))
                        .mtu(mtu != 0 ? mtu : PathChannels.defaultMtu(remote, HostAddresses.local(remote)))
                        .termLength(frameTermLength(remote, Long.MAX_VALUE))
                        .build(),
                mtu,
                remote);
    }

    private static boolean isIpc(final String sourceIdentity, final String name, final int port) {
        final boolean ipc = isIpc(sourceIdentity);
        if (ipc != (port == 0)) {
            throw new SessionException(name + "=" + port + ": does not fit a client at " + printable(sourceIdentity));
        }
        return ipc;
    }

    static boolean isIpc(final String channel) {
        return channel.startsWith(CommonContext.IPC_CHANNEL);
    }

    /** Returns the source of an image, with brackets around an IPv6 address. */
    static String printable(final String sourceIdentity) {
        return isIpc(sourceIdentity)
                ? sourceIdentity
                : HostAddresses.text(
                        HostAddresses.host(sourceIdentity),
                        HostAddresses.parse(sourceIdentity).getPort());
    }

    /**
     * Returns the term length for a host. On loopback, short terms stay in the CPU caches. A connection with a long
     * round trip needs long terms, because at most half a term can be in transit. More than the whole transfer is never
     * needed.
     */
    private static int frameTermLength(final InetAddress remote, final long frameLimit) {
        final int longest = remote.isLoopbackAddress() ? Profile.current().loopbackTermLength() : lineTermLength();
        return frameLimit >= longest / 2 / SealedFrameLayout.STRIDE
                ? longest
                : Math.max(
                        ChannelLimits.TERM_MINIMUM,
                        BitUtil.findNextPositivePowerOfTwo((int) frameLimit * SealedFrameLayout.STRIDE * 2));
    }

    /**
     * Returns the term length of frame streams to other machines.
     *
     * @return the value of {@link #TERM_LENGTH_PROPERTY}, or the default.
     * @throws IllegalArgumentException if the property is out of range.
     */
    public static int lineTermLength() {
        final int length = SystemUtil.getSizeAsInt(TERM_LENGTH_PROPERTY, LINE_TERM_LENGTH);
        if (!ChannelLimits.isTermLength(length)) {
            throw new IllegalArgumentException(
                    TERM_LENGTH_PROPERTY + "=" + length + ": must be a power of two from 512 KiB to 1 GiB");
        }
        return length;
    }

    private static ChannelUriStringBuilder udp(final String endpoint) {
        return new ChannelUriStringBuilder()
                .media(CommonContext.UDP_MEDIA)
                .endpoint(endpoint)
                .sparse(true); // otherwise the stream begins later
    }

    boolean isReplyReady(final Subscription replies) {
        return isIpc() || replies.tryResolveChannelEndpointPort() != null;
    }

    int replyPort(final Subscription replies) {
        if (isIpc()) {
            return 0;
        }
        final String endpoint =
                ChannelUri.parse(replies.tryResolveChannelEndpointPort()).get(CommonContext.ENDPOINT_PARAM_NAME);
        return HostAddresses.parse(endpoint).getPort();
    }

    boolean isIpc() {
        return isIpc(replyChannel);
    }
}
