package io.venation.aeron.internal.socket;

import io.venation.nativehash.NativeLibrary;
import io.venation.nativehash.internal.Sockets;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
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
 *   slot:   0 iovec │ 32 sockaddr │ 64 cmsghdr, length of a datagram │ 128 datagrams ...
 * </pre>
 */
public final class ReceiveBatch {
    static final int SLOT_COUNT = 8;

    private static final Logger LOGGER = LoggerFactory.getLogger(ReceiveBatch.class);

    private static final int SOL_UDP = 17;
    private static final int UDP_GRO = 104;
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
    private static final int CMSG_LEN = 64;
    private static final int CMSG_LEVEL = CMSG_LEN + 8;
    private static final int CMSG_TYPE = CMSG_LEN + 12;
    private static final int CMSG_DATA = CMSG_LEN + 16;
    private static final int DATA_OFFSET = 128;

    private static final int NAME_LENGTH = CMSG_LEN - SA_FAMILY;
    private static final int CONTROL_LENGTH = DATA_OFFSET - CMSG_LEN;
    /** Joined datagrams have the limit of one IP packet. */
    private static final int DATA_LENGTH = 65_536;

    private final DatagramChannel channel;
    private final int descriptor;
    private final ByteBuffer bytes =
            ByteBuffer.allocateDirect(slotOffset(SLOT_COUNT)).order(ByteOrder.LITTLE_ENDIAN);
    private final UnsafeBuffer fields = new UnsafeBuffer(bytes);
    /** The {@code sockaddr} of {@link #source}. */
    private final long[] sourceName = new long[NAME_LENGTH / Long.BYTES];

    private InetSocketAddress source;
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
            fields.putLong(header + MSG_CONTROL, slot + CMSG_LEN);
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
        final boolean isJoined = fields.getLong(header + MSG_CONTROLLEN) > 0
                && fields.getInt(slot + CMSG_LEVEL) == SOL_UDP
                && fields.getInt(slot + CMSG_TYPE) == UDP_GRO
                && fields.getInt(slot + CMSG_DATA) > 0;
        segmentLength = isJoined ? fields.getInt(slot + CMSG_DATA) : length;
        beginOffset = slot + DATA_OFFSET;
        endOffset = beginOffset + length;
        resetLengths(header);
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
