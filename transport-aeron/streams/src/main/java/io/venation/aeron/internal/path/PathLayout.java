package io.venation.aeron.internal.path;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Lays out the datagrams of a network path. Version and type are where Aeron has them, so other drivers ignore these datagrams.
 *
 * <pre>
 * probe, reply:  0 round (u32) │ 4 version 0 │ 5 flags │ 6 type │ 8 token (u64) │ 16 MTU of the probe (u16)
 *                │ 18 MTU that the sender uses (u16) │ 20 port (u16) │ 22 longest data (u16) │ 24 IPv6 address │ 40 zeros of a probe ...
 * piece:         0 number of the datagram (u32) │ 4 version 0 │ 5 index │ 6 type │ 8 length of the datagram (u16) │ 10 bytes ...
 * </pre>
 *
 * <p>A probe contains the address of its sender's socket. A reply contains the address from which the probe came.
 */
public final class PathLayout {
    public static final int PROBE_TYPE = 0xfffd;
    public static final int REPLY_TYPE = 0xfffc;
    public static final int PIECE_TYPE = 0xfffb;

    static final int ROUND_OFFSET = 0;
    static final int VERSION_OFFSET = 4;
    static final int FLAGS_OFFSET = 5;
    static final int TYPE_OFFSET = 6;
    static final int TOKEN_OFFSET = 8;
    static final int PROBE_MTU_OFFSET = 16;
    static final int USED_MTU_OFFSET = 18;
    static final int PORT_OFFSET = 20;
    static final int ARRIVED_LENGTH_OFFSET = 22;
    static final int HOST_OFFSET = 24;
    static final int PROBE_LENGTH = 40;

    /** Flag: the sender uses TCP for its streams. */
    static final int USES_TCP = 1;
    /** Flag: the probe measures loss. It gets a reply over UDP and one over TCP. */
    static final int SAMPLE = 2;
    /** Flag: the MTU of the sender can still grow. */
    static final int IS_SEARCHING = 4;
    /** Flag: the sender is a server. Two servers without keys must not keep each other busy after one forged probe. */
    static final int FROM_SERVER = 8;
    /** Flag: the reply has the length of the longest datagram of data that has arrived over UDP since the round before. */
    static final int REPORTS_DATA = 16;
    /** Flag: the batches of the sender's probes are lost. */
    static final int LOSES_BATCHES = 32;

    static final int NUMBER_OFFSET = 0;
    static final int INDEX_OFFSET = 5;
    static final int WHOLE_LENGTH_OFFSET = 8;
    static final int PIECE_HEADER_LENGTH = 10;
    /** Enough for the longest datagram on the narrowest path. */
    static final int PIECE_LIMIT = 64;

    /** Aeron's limit. */
    static final int DATAGRAM_LIMIT = 65_504;
    /** A packet has these bytes besides Aeron's datagram, as both ends count them for the rate. */
    private static final int PACKET_OVERHEAD = 56;

    private static final int HOST_LENGTH = 16;

    private PathLayout() {}

    static int type(final DirectBuffer datagram) {
        return unsigned(datagram, TYPE_OFFSET);
    }

    static int unsigned(final DirectBuffer datagram, final int offset) {
        return Short.toUnsignedInt(datagram.getShort(offset, LITTLE_ENDIAN));
    }

    /** Writes the fields of a probe or a reply, except the address. */
    public static void putProbe(
            final MutableDirectBuffer to,
            final int type,
            final int flags,
            final int round,
            final long token,
            final int probeMtu,
            final int usedMtu) {
        to.putInt(ROUND_OFFSET, round, LITTLE_ENDIAN);
        to.putByte(VERSION_OFFSET, (byte) 0);
        to.putByte(FLAGS_OFFSET, (byte) flags);
        to.putShort(TYPE_OFFSET, (short) type, LITTLE_ENDIAN);
        to.putLong(TOKEN_OFFSET, token, LITTLE_ENDIAN);
        to.putShort(PROBE_MTU_OFFSET, (short) probeMtu, LITTLE_ENDIAN);
        to.putShort(USED_MTU_OFFSET, (short) usedMtu, LITTLE_ENDIAN);
        to.putShort(ARRIVED_LENGTH_OFFSET, (short) 0);
    }

    /** Writes the address of a probe or a reply. An IPv4 address takes the mapped form. */
    public static void putAddress(final MutableDirectBuffer to, final InetSocketAddress address) {
        final byte[] host = address.getAddress().getAddress();
        to.putShort(PORT_OFFSET, (short) address.getPort(), LITTLE_ENDIAN);
        to.setMemory(HOST_OFFSET, HOST_LENGTH, (byte) 0);
        to.putShort(HOST_OFFSET + 10, (short) 0xffff);
        to.putBytes(HOST_OFFSET + HOST_LENGTH - host.length, host);
    }

    static InetSocketAddress address(final DirectBuffer from) {
        final byte[] host = new byte[HOST_LENGTH];
        from.getBytes(HOST_OFFSET, host);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(host), unsigned(from, PORT_OFFSET));
        } catch (final UnknownHostException e) {
            throw new IllegalStateException("length=" + host.length, e);
        }
    }

    /** Writes the header of a piece. */
    public static void putPiece(
            final MutableDirectBuffer to, final int offset, final int number, final int index, final int wholeLength) {
        to.putInt(offset + NUMBER_OFFSET, number, LITTLE_ENDIAN);
        to.putByte(offset + VERSION_OFFSET, (byte) 0);
        to.putByte(offset + INDEX_OFFSET, (byte) index);
        to.putShort(offset + TYPE_OFFSET, (short) PIECE_TYPE, LITTLE_ENDIAN);
        to.putShort(offset + WHOLE_LENGTH_OFFSET, (short) wholeLength, LITTLE_ENDIAN);
    }

    /** Returns by how many bytes the packets of a datagram's pieces exceed its own packet. */
    static int extraLength(final int wholeLength, final int pieceCount, final int pieceLength) {
        return pieceCount * (pieceLength + PACKET_OVERHEAD) - wholeLength - PACKET_OVERHEAD;
    }
}
