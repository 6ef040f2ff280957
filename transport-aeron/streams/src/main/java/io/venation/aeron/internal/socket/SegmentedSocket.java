package io.venation.aeron.internal.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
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

    private final DatagramChannel channel;
    /** Null if the system or the JDK lacks the option. */
    private final SocketOption<Boolean> dontFragment;

    private int segmentLength;
    private boolean canDivide = System.getProperty("os.name").equals("Linux");

    /** Wraps a socket that does not block. */
    public SegmentedSocket(final DatagramChannel channel) {
        this.channel = channel;
        dontFragment = dontFragment(channel);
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

    public DatagramChannel channel() {
        return channel;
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

    /** Sends one datagram. Returns false if the socket is full. After an error, the datagram is lost. */
    public synchronized boolean send(final ByteBuffer datagram, final InetSocketAddress address) {
        if (datagram.remaining() > segmentLength && !divideAt(0)) {
            return true;
        }
        try {
            return channel.send(datagram, address) > 0;
        } catch (final IOException | UnsupportedAddressTypeException _) { // a socket that divides does not fragment
            return segmentLength == 0 || !divideAt(0) || send(datagram, address);
        }
    }

    /** Sends an answer or a probe, also if data has filled the socket. A probe that is lost here would look like a blocked path. */
    public synchronized void sendUrgent(final ByteBuffer datagram, final InetSocketAddress address) {
        if (!send(datagram, address)) {
            try {
                final int usualBytes = channel.getOption(StandardSocketOptions.SO_SNDBUF);
                channel.setOption(StandardSocketOptions.SO_SNDBUF, 2 * usualBytes);
                send(datagram, address);
                channel.setOption(StandardSocketOptions.SO_SNDBUF, usualBytes);
            } catch (final IOException _) {
                // the socket is closed
            }
        }
    }

    /** Sends an urgent datagram that no system may fragment. */
    public synchronized void sendWhole(final ByteBuffer datagram, final InetSocketAddress address) {
        forbidFragments(true);
        sendUrgent(datagram, address);
        forbidFragments(false);
    }

    private void forbidFragments(final boolean isForbidden) {
        try {
            if (dontFragment != null) {
                channel.setOption(dontFragment, isForbidden);
            }
        } catch (final IOException _) {
            // the socket is closed
        }
    }
}
