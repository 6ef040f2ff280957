package io.venation.aeron.internal.socket;

import io.venation.nativehash.internal.Sockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.BufferUtil;

/**
 * Contains the address of a peer, and the own address that this peer uses. A socket at the wildcard address would choose its source by the
 * routing table, and the peer or its firewall would then drop the answers. Immutable.
 */
public final class Destination {
    private static final int IPV6_LENGTH = 16;

    private final InetSocketAddress address;
    private final InetAddress source;
    private final ByteBuffer words = ByteBuffer.allocate(2 * IPV6_LENGTH).order(ByteOrder.nativeOrder());

    /** Creates a destination. If the source is null, the system chooses it. */
    public Destination(final InetSocketAddress address, final InetAddress source) {
        this.address = address;
        this.source = source;
        if (source != null) {
            put(0, address.getAddress().getAddress());
            put(IPV6_LENGTH, source.getAddress());
        }
    }

    private void put(final int offset, final byte[] host) {
        words.putShort(offset + 10, (short) 0xffff).put(offset + IPV6_LENGTH - host.length, host);
    }

    public InetSocketAddress address() {
        return address;
    }

    public InetAddress source() {
        return source;
    }

    /** Sends a direct buffer from the source. Returns its length, or 0 if the socket is full. */
    int send(final int descriptor, final boolean isIpv6, final ByteBuffer datagram) throws IOException {
        final int result = Sockets.send(
                descriptor,
                isIpv6,
                BufferUtil.address(datagram) + datagram.position(),
                datagram.remaining(),
                words.getLong(0),
                words.getLong(Long.BYTES),
                address.getPort(),
                words.getLong(IPV6_LENGTH),
                words.getLong(IPV6_LENGTH + Long.BYTES));
        if (result < 0) {
            throw new IOException("sendmsg: errno=" + -result);
        }
        datagram.position(datagram.position() + result);
        return result;
    }
}
