package io.venation.aeron.internal.socket;

import io.venation.nativehash.internal.NativeLibrary;
import io.venation.nativehash.internal.Sockets;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives several datagrams with one system call. Each of its slots receives one datagram, or several that Linux has joined: consecutive
 * ones of one source and of equal length, of which the last can be shorter ({@code UDP_GRO} in udp(7)). A control message contains that
 * length. The caller takes them as <i>runs</i>: adjacent datagrams of one source and length.
 *
 * <p>All datagrams of the socket must pass through this object, because the JDK would return joined datagrams as one. One thread: the
 * driver's receiver. Like the JDK, it allocates only when the source changes.
 *
 * <pre>
 *   batch:  mmsghdr of each slot │ slot │ slot ...
 *   slot:   0 iovec │ 32 sockaddr │ 64 control messages: length of a datagram, local address │ 128 datagrams ...
 * </pre>
 */
public final class ReceiveBatch {
    static final int SLOT_COUNT = 8;

    private static final Logger LOGGER = LoggerFactory.getLogger(ReceiveBatch.class);

    private static final int SOL_UDP = 17;
    private static final int UDP_GRO = 104;
    private static final int SOL_IP = 0;
    private static final int IP_PKTINFO = 8;
    private static final int SOL_IPV6 = 41;
    private static final int IPV6_RECVPKTINFO = 49;
    private static final int IPV6_PKTINFO = 50;
    private static final int AF_INET = 2;

    // offsets in a header, with the names of the fields in C
    private static final int MSG_NAME = 0;
    private static final int MSG_NAMELEN = 8;
    private static final int MSG_IOV = 16;
    private static final int MSG_IOVLEN = 24;
    private static final int MSG_CONTROL = 32;
    private static final int MSG_CONTROLLEN = 40;
    private static final int MSG_LEN = 56;
    private static final int HEADER_LENGTH = 64;

    // offsets in a slot
    private static final int IOV_BASE = 0;
    private static final int IOV_LEN = 8;
    private static final int SA_FAMILY = 32;
    private static final int SIN_PORT = SA_FAMILY + 2;
    private static final int SIN_ADDR = SA_FAMILY + 4;
    private static final int SIN6_ADDR = SA_FAMILY + 8;
    private static final int SIN6_SCOPE_ID = SA_FAMILY + 24;
    private static final int CONTROL_OFFSET = 64;
    private static final int DATA_OFFSET = 128;

    // offsets in a control message
    private static final int CMSG_LEVEL = 8;
    private static final int CMSG_TYPE = 12;
    private static final int CMSG_DATA = 16;
    private static final int IPI_SPEC_DST = CMSG_DATA + 4;

    private static final int NAME_LENGTH = CONTROL_OFFSET - SA_FAMILY;
    private static final int CONTROL_LENGTH = DATA_OFFSET - CONTROL_OFFSET;
    /** Joined datagrams have the limit of one IP packet. */
    private static final int DATA_LENGTH = 65_536;

    private final DatagramChannel channel;
    private final int descriptor;
    private final ByteBuffer bytes =
            ByteBuffer.allocateDirect(slotOffset(SLOT_COUNT)).order(ByteOrder.LITTLE_ENDIAN);
    private final UnsafeBuffer fields = new UnsafeBuffer(bytes);
    /** The {@code sockaddr} of {@link #source}. */
    private final long[] sourceName = new long[NAME_LENGTH / Long.BYTES];

    private final byte[] localName = new byte[16];

    private InetSocketAddress source;
    private InetAddress local;
    private int slotIndex;
    private int filledCount;
    /** The waiting datagrams of the slot are between these offsets. */
    private int beginOffset;

    private int endOffset;
    private int segmentLength;

    private ReceiveBatch(final DatagramChannel channel, final int descriptor) {
        this.channel = channel;
        this.descriptor = descriptor;
        for (int i = 0; i < SLOT_COUNT; i++) {
            final int header = i * HEADER_LENGTH;
            final long slot = fields.addressOffset() + slotOffset(i);
            fields.putLong(header + MSG_NAME, slot + SA_FAMILY);
            fields.putLong(header + MSG_IOV, slot + IOV_BASE);
            fields.putLong(header + MSG_IOVLEN, 1);
            fields.putLong(header + MSG_CONTROL, slot + CONTROL_OFFSET);
            fields.putLong(slotOffset(i) + IOV_BASE, slot + DATA_OFFSET);
            fields.putLong(slotOffset(i) + IOV_LEN, DATA_LENGTH);
            resetLengths(header);
        }
    }

    private static int slotOffset(final int index) {
        return SLOT_COUNT * HEADER_LENGTH + index * (DATA_OFFSET + DATA_LENGTH);
    }

    private void resetLengths(final int header) {
        fields.putInt(header + MSG_NAMELEN, NAME_LENGTH);
        fields.putLong(header + MSG_CONTROLLEN, CONTROL_LENGTH);
    }

    /**
     * Lets a socket join datagrams.
     *
     * @param channel not connected, so that it reports no errors of the network. It must not be closed during {@link #fill}.
     * @return null without the native library, or if the system or the JVM cannot do that. The socket is unchanged then.
     */
    public static ReceiveBatch open(final DatagramChannel channel) {
        if (!NativeLibrary.isAvailable()) {
            return null;
        }
        try {
            final ReceiveBatch batch = new ReceiveBatch(channel, RawSocketOption.descriptor(channel));
            final InetAddress bound = channel.socket().getLocalAddress();
            if (bound.isAnyLocalAddress() && bound instanceof Inet6Address) {
                RawSocketOption.set(channel, SOL_IPV6, IPV6_RECVPKTINFO, 1);
            } else if (bound.isAnyLocalAddress()) {
                RawSocketOption.set(channel, SOL_IP, IP_PKTINFO, 1);
            }
            RawSocketOption.set(channel, SOL_UDP, UDP_GRO, 1);
            return batch;
        } catch (final ReflectiveOperationException | RuntimeException e) {
            LOGGER.debug("each received datagram needs a system call of its own", e);
            return null;
        }
    }

    /** Returns whether datagrams of the last system call wait here. A selector does not see them. */
    public boolean hasWaiting() {
        return slotIndex < filledCount;
    }

    /** Reads the socket, while no datagram waits. Returns the first source, or null if no datagram has arrived. */
    public InetSocketAddress fill() {
        slotIndex = 0;
        // The descriptor of a closed channel can belong to another socket now.
        filledCount = channel.isOpen() ? Sockets.receive(descriptor, fields.addressOffset(), SLOT_COUNT) : 0;
        if (!hasWaiting()) {
            return null;
        }
        beginSlot();
        return source;
    }

    /** Returns the buffer of all runs. It is little-endian. */
    public ByteBuffer bytes() {
        return bytes;
    }

    /** Returns the offset of the next run. */
    public int offset() {
        return beginOffset;
    }

    /** Returns the length of each datagram of the next run. */
    public int length() {
        return Math.min(segmentLength, endOffset - beginOffset);
    }

    /** Returns the number of datagrams in the next run, at least 1. */
    public int count() {
        return endOffset - beginOffset <= segmentLength ? 1 : (endOffset - beginOffset) / segmentLength;
    }

    public InetSocketAddress source() {
        return source;
    }

    /** Returns the address to which the next run was sent, if the socket has the wildcard address. Otherwise returns null. */
    public InetAddress local() {
        return local;
    }

    /** Removes datagrams from the start of the next run. */
    public void remove(final int count) {
        beginOffset += count * length();
        if (beginOffset == endOffset && ++slotIndex < filledCount) {
            beginSlot();
        }
    }

    private void beginSlot() {
        final int header = slotIndex * HEADER_LENGTH;
        final int slot = slotOffset(slotIndex);
        if (takeName(slot)) {
            source = decodeSource(slot);
        }
        final int length = fields.getInt(header + MSG_LEN);
        segmentLength = length;
        final long controlEnd = slot + CONTROL_OFFSET + fields.getLong(header + MSG_CONTROLLEN);
        for (int message = slot + CONTROL_OFFSET; message + CMSG_DATA < controlEnd; ) {
            readControl(message);
            message += BitUtil.align(Math.max(CMSG_DATA, fields.getInt(message)), Long.BYTES);
        }
        beginOffset = slot + DATA_OFFSET;
        endOffset = beginOffset + length;
        resetLengths(header);
    }

    private void readControl(final int message) {
        final int level = fields.getInt(message + CMSG_LEVEL);
        final int type = fields.getInt(message + CMSG_TYPE);
        if (level == SOL_UDP && type == UDP_GRO && fields.getInt(message + CMSG_DATA) > 0) {
            segmentLength = fields.getInt(message + CMSG_DATA);
        } else if (level == SOL_IP && type == IP_PKTINFO) {
            takeLocal(message + IPI_SPEC_DST, 4);
        } else if (level == SOL_IPV6 && type == IPV6_PKTINFO) {
            takeLocal(message + CMSG_DATA, localName.length);
        }
    }

    private void takeLocal(final int offset, final int length) {
        int difference = 0;
        for (int i = 0; i < length; i++) {
            difference |= localName[i] ^ fields.getByte(offset + i);
        }
        if (difference != 0) {
            fields.getBytes(offset, localName, 0, length);
            try {
                local = InetAddress.getByAddress(Arrays.copyOf(localName, length));
            } catch (final UnknownHostException e) {
                throw new IllegalStateException("length=" + length, e);
            }
        }
    }

    /** Copies the {@code sockaddr} of a slot, and returns whether it is another one. */
    private boolean takeName(final int slot) {
        long difference = 0;
        for (int i = 0; i < sourceName.length; i++) {
            final long word = fields.getLong(slot + SA_FAMILY + i * Long.BYTES);
            difference |= word ^ sourceName[i];
            sourceName[i] = word;
        }
        return difference != 0;
    }

    private InetSocketAddress decodeSource(final int slot) {
        final boolean isIpv4 = fields.getShort(slot + SA_FAMILY) == AF_INET;
        final byte[] host = new byte[isIpv4 ? 4 : 16];
        fields.getBytes(slot + (isIpv4 ? SIN_ADDR : SIN6_ADDR), host);
        final int scope = isIpv4 ? 0 : fields.getInt(slot + SIN6_SCOPE_ID);
        try {
            return new InetSocketAddress(
                    scope == 0 ? InetAddress.getByAddress(host) : Inet6Address.getByAddress(null, host, scope),
                    Short.toUnsignedInt(fields.getShort(slot + SIN_PORT, ByteOrder.BIG_ENDIAN)));
        } catch (final UnknownHostException e) {
            throw new IllegalStateException("length=" + host.length, e);
        }
    }

    public void free() {
        BufferUtil.free(bytes);
    }
}
