package io.venation.aeron.internal.socket;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the settings of a UDP socket that change from one datagram to the next. All datagrams of the socket must pass through this object.
 * A thread holds its lock from a change of a setting until it has sent.
 */
public final class SegmentedSocket {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentedSocket.class);
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int SOL_IP = 0;
    private static final int IP_MTU_DISCOVER = 10;
    private static final int SOL_IPV6 = 41;
    private static final int IPV6_MTU_DISCOVER = 23;
    // values of these options in ip(7). The last two ignore the MTU that the system has cached for a destination
    private static final int PMTUDISC_DONT = 0;
    private static final int PMTUDISC_PROBE = 3;
    private static final int PMTUDISC_OMIT = 5;

    private final DatagramChannel channel;
    /** Null if the system or the JDK lacks the option. */
    private final SocketOption<Boolean> dontFragment;

    private final boolean isIpv6;

    /** Negative if it is unknown, or can belong to another socket now. */
    private int descriptor = -1;

    private int usualDiscovery = PMTUDISC_DONT;
    private int segmentLength;
    private boolean canDivide = System.getProperty("os.name").equals("Linux");

    /** Wraps a socket that does not block. */
    public SegmentedSocket(final DatagramChannel channel) {
        this.channel = channel;
        dontFragment = dontFragment(channel);
        isIpv6 = channel.socket().getLocalAddress() instanceof Inet6Address;
        try {
            descriptor = canDivide ? RawSocketOption.descriptor(channel) : -1;
        } catch (final ReflectiveOperationException | RuntimeException e) {
            LOGGER.debug("the system chooses the source of each datagram", e);
        }
    }

    /** Finds the option by its name, because a runtime can lack the module jdk.net. */
    @SuppressWarnings("unchecked")
    private static SocketOption<Boolean> dontFragment(final DatagramChannel channel) {
        for (final SocketOption<?> option : channel.supportedOptions()) {
            if (option.name().equals("IP_DONTFRAGMENT")) {
                return (SocketOption<Boolean>) option;
            }
        }
        return null;
    }

    public boolean canForbidFragments() {
        return dontFragment != null;
    }

    /** Returns the length into which the socket divides a buffer, or 0. */
    synchronized int segmentLength() {
        return segmentLength;
    }

    /** Sets that length ({@code UDP_SEGMENT} in udp(7)). Returns false if the system cannot do that. */
    synchronized boolean divideAt(final int length) {
        if (length != segmentLength && canDivide) {
            try {
                RawSocketOption.set(channel, SOL_UDP, UDP_SEGMENT, length);
                segmentLength = length;
            } catch (final ReflectiveOperationException | RuntimeException e) {
                LOGGER.debug("each datagram needs a system call of its own", e);
                canDivide = false;
            }
        }
        return length == segmentLength;
    }

    /** Sends a buffer as the socket is set. Returns its length, or 0 if the socket is full. */
    public synchronized int write(final ByteBuffer datagrams, final Destination to) throws IOException {
        return to.source() != null && descriptor >= 0 && datagrams.isDirect()
                ? to.send(descriptor, isIpv6, datagrams)
                : channel.send(datagrams, to.address());
    }

    /** Sends datagrams of equal length with one system call. Returns false if the system has not taken them. */
    public synchronized boolean sendBatch(final ByteBuffer datagrams, final int length, final Destination to) {
        try {
            return divideAt(length) && write(datagrams, to) > 0;
        } catch (final IOException | UnsupportedAddressTypeException _) {
            return false;
        }
    }

    /** Sends one datagram. Returns false if the socket is full. After an error, the datagram is lost. */
    public synchronized boolean send(final ByteBuffer datagram, final Destination to) {
        if (datagram.remaining() > segmentLength && !divideAt(0)) {
            return true;
        }
        try {
            return write(datagram, to) > 0;
        } catch (final IOException | UnsupportedAddressTypeException _) { // a socket that divides does not fragment
            return segmentLength == 0 || !divideAt(0) || send(datagram, to);
        }
    }

    /** Sends an answer or a probe, also if data has filled the socket. A probe that is lost here would look like a blocked path. */
    public synchronized void sendUrgent(final ByteBuffer datagram, final Destination to) {
        if (!send(datagram, to)) {
            try {
                final int usualBytes = channel.getOption(StandardSocketOptions.SO_SNDBUF);
                channel.setOption(StandardSocketOptions.SO_SNDBUF, 2 * usualBytes);
                send(datagram, to);
                channel.setOption(StandardSocketOptions.SO_SNDBUF, usualBytes);
            } catch (final IOException _) {
                // the socket is closed
            }
        }
    }

    /** Sends an urgent datagram that no system may fragment. */
    public synchronized void sendWhole(final ByteBuffer datagram, final Destination to) {
        forbidFragments(true);
        sendUrgent(datagram, to);
        forbidFragments(false);
    }

    /** Lets all datagrams ignore the MTU that the system has learned from ICMP, because probes determine it. That value can be outdated. */
    public synchronized void ignoreCachedMtu() {
        if (usualDiscovery != PMTUDISC_OMIT) {
            usualDiscovery = PMTUDISC_OMIT;
            forbidFragments(false);
        }
    }

    /** Ends the use of the descriptor, before the channel is closed. */
    public synchronized void close() {
        descriptor = -1;
    }

    private boolean setDiscovery(final int mode) {
        try {
            RawSocketOption.set(channel, SOL_IP, IP_MTU_DISCOVER, mode);
            if (isIpv6) {
                RawSocketOption.set(channel, SOL_IPV6, IPV6_MTU_DISCOVER, mode);
            }
            return true;
        } catch (final ReflectiveOperationException | RuntimeException _) {
            return false;
        }
    }

    private void forbidFragments(final boolean isForbidden) {
        if (descriptor >= 0 && setDiscovery(isForbidden ? PMTUDISC_PROBE : usualDiscovery)) {
            return;
        }
        try {
            if (dontFragment != null) {
                channel.setOption(dontFragment, isForbidden);
            }
        } catch (final IOException _) {
            // the socket is closed
        }
    }
}
