package io.venation.aeron;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives several datagrams with one system call, and returns them one by one. Linux joins consecutive datagrams of one source and of
 * equal length, of which the last can be shorter ({@code UDP_GRO} in udp(7)). A control message contains that length.
 *
 * <p>All datagrams of the socket must pass through this object, because the JDK would return joined datagrams as one. One thread: the
 * driver's receiver. Like the JDK, it allocates only when the source changes.
 *
 * <pre>
 *   0 msghdr │ 64 iovec │ 96 sockaddr │ 128 cmsghdr, length of a datagram │ 192 datagrams ...
 * </pre>
 */
final class ReceiveBatch {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReceiveBatch.class);

    private static final int SOL_UDP = 17;
    private static final int UDP_GRO = 104;
    private static final int AF_INET = 2;

    // offsets, with the names of the fields in C
    private static final int MSG_NAME = 0;
    private static final int MSG_NAMELEN = 8;
    private static final int MSG_IOV = 16;
    private static final int MSG_IOVLEN = 24;
    private static final int MSG_CONTROL = 32;
    private static final int MSG_CONTROLLEN = 40;
    private static final int IOV_BASE = 64;
    private static final int IOV_LEN = IOV_BASE + 8;
    private static final int SA_FAMILY = 96;
    private static final int SIN_PORT = SA_FAMILY + 2;
    private static final int SIN_ADDR = SA_FAMILY + 4;
    private static final int SIN6_ADDR = SA_FAMILY + 8;
    private static final int SIN6_SCOPE_ID = SA_FAMILY + 24;
    private static final int CMSG_LEN = 128;
    private static final int CMSG_LEVEL = CMSG_LEN + 8;
    private static final int CMSG_TYPE = CMSG_LEN + 12;
    private static final int CMSG_DATA = CMSG_LEN + 16;
    private static final int DATA_OFFSET = 192;

    private static final int NAME_LENGTH = CMSG_LEN - SA_FAMILY;
    private static final int CONTROL_LENGTH = DATA_OFFSET - CMSG_LEN;
    /** Joined datagrams have the limit of one IP packet. */
    private static final int DATA_LENGTH = 65_536;

    private final DatagramChannel channel;
    private final int descriptor;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(DATA_OFFSET + DATA_LENGTH);
    private final UnsafeBuffer fields = new UnsafeBuffer(bytes);
    private final ByteBuffer name = bytes.slice(SA_FAMILY, NAME_LENGTH);
    /** The {@code sockaddr} of {@link #source}. */
    private final ByteBuffer sourceName = ByteBuffer.allocateDirect(NAME_LENGTH);

    private InetSocketAddress source;
    /** The waiting datagrams are between these offsets. */
    private int beginOffset;

    private int endOffset;
    private int segmentLength;

    private ReceiveBatch(final DatagramChannel channel, final int descriptor) {
        this.channel = channel;
        this.descriptor = descriptor;
        final long address = fields.addressOffset();
        fields.putLong(MSG_NAME, address + SA_FAMILY);
        fields.putLong(MSG_IOV, address + IOV_BASE);
        fields.putLong(MSG_IOVLEN, 1);
        fields.putLong(MSG_CONTROL, address + CMSG_LEN);
        fields.putLong(IOV_BASE, address + DATA_OFFSET);
        fields.putLong(IOV_LEN, DATA_LENGTH);
    }

    /**
     * Lets a socket join datagrams. Requires {@link ReceiveCall#isLinked}.
     *
     * @param channel not connected, so that it reports no errors of the network. It must not be closed during {@link #receive}.
     * @return null if the system or the JVM cannot do that. The socket is unchanged then.
     */
    static ReceiveBatch open(final DatagramChannel channel) {
        try {
            final ReceiveBatch batch = new ReceiveBatch(channel, RawSocketOption.descriptor(channel));
            RawSocketOption.set(channel, SOL_UDP, UDP_GRO, 1);
            return batch;
        } catch (final ReflectiveOperationException | RuntimeException e) {
            LOGGER.debug("each received datagram needs a system call of its own", e);
            return null;
        }
    }

    /** Returns whether datagrams of the last system call wait here. A selector does not see them. */
    boolean hasWaiting() {
        return beginOffset < endOffset;
    }

    /**
     * Returns the next datagram. Reads the socket if none waits.
     *
     * @param buffer receives the datagram at its start, as far as it fits. Its position is the length then.
     * @return the source, or null if no datagram has arrived.
     */
    InetSocketAddress receive(final ByteBuffer buffer) {
        buffer.clear();
        if (!hasWaiting() && !readSocket()) {
            return null;
        }
        final int length = Math.min(segmentLength, endOffset - beginOffset);
        final int keptLength = Math.min(length, buffer.capacity());
        buffer.put(0, bytes, beginOffset, keptLength).position(keptLength);
        beginOffset += length;
        return source;
    }

    private boolean readSocket() {
        if (!channel.isOpen()) {
            return false; // the descriptor can belong to another socket now
        }
        fields.putInt(MSG_NAMELEN, NAME_LENGTH);
        fields.putLong(MSG_CONTROLLEN, CONTROL_LENGTH);
        final int length = ReceiveCall.receive(descriptor, fields.addressOffset());
        if (length < 0) {
            return false;
        }
        if (!name.equals(sourceName)) {
            source = decodeSource();
            sourceName.put(0, name, 0, NAME_LENGTH);
        }
        final boolean isJoined = fields.getLong(MSG_CONTROLLEN) > 0
                && fields.getInt(CMSG_LEVEL) == SOL_UDP
                && fields.getInt(CMSG_TYPE) == UDP_GRO
                && fields.getInt(CMSG_DATA) > 0;
        segmentLength = isJoined ? fields.getInt(CMSG_DATA) : length;
        beginOffset = DATA_OFFSET;
        endOffset = DATA_OFFSET + length;
        return true;
    }

    private InetSocketAddress decodeSource() {
        final boolean isIpv4 = fields.getShort(SA_FAMILY) == AF_INET;
        final byte[] host = new byte[isIpv4 ? 4 : 16];
        fields.getBytes(isIpv4 ? SIN_ADDR : SIN6_ADDR, host);
        final int scope = isIpv4 ? 0 : fields.getInt(SIN6_SCOPE_ID);
        try {
            return new InetSocketAddress(
                    scope == 0 ? InetAddress.getByAddress(host) : Inet6Address.getByAddress(null, host, scope),
                    Short.toUnsignedInt(fields.getShort(SIN_PORT, ByteOrder.BIG_ENDIAN)));
        } catch (final UnknownHostException e) {
            throw new IllegalStateException("length=" + host.length, e);
        }
    }
}
