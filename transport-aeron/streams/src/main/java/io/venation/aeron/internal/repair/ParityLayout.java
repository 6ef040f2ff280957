package io.venation.aeron.internal.repair;

import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.nativehash.internal.NativeLibrary;
import io.venation.nativehash.internal.Xor;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lays out a parity datagram: the XOR of consecutive datagrams of one stream. With it, the receiver rebuilds one lost
 * datagram of the group without a round trip. Aeron ignores both types of the frame.
 *
 * <pre>
 *   0  +---------------------------------------------------------------+
 *      |  header of an Aeron data frame, type {@link #TYPE},                  |
 *      |  with the position of the first datagram of the group         |
 *  24  +-------------------------------+-------------------------------+
 *      |      datagrams (u16)          |   XOR of their lengths (u16)  |
 *  28  +-------------------------------+-------------------------------+
 *      |              bytes of the term that they fill                 |
 *  32  +---------------------------------------------------------------+
 *      |  XOR of the datagrams, as long as the longest                ...
 * </pre>
 *
 * <p>The short form is no longer than the datagrams, so it fits the MTU and their batch. It omits the XOR of their first 32 bytes.
 *
 * <pre>
 *   0  +---------------------------------------------------------------+
 *      |  the same header, type {@link #SHORT_TYPE}, XOR of the flags         |
 *  24  +-------------------------------+-------------------------------+
 *      |      datagrams (u16)          |   XOR of their lengths (u16)  |
 *  28  +-------------------------------+-------------------------------+
 *      |  bytes of the term / 32 (u16) |  XOR of frame lengths (u16)   |
 *  32  +-------------------------------+-------------------------------+
 *      |  XOR of the datagrams from byte 32 on                        ...
 * </pre>
 */
public final class ParityLayout {
    /** Aeron keeps this type for extensions. */
    public static final int TYPE = 0xffff;

    public static final int SHORT_TYPE = 0xfffe;

    public static final int COUNT_OFFSET = DataHeaderFlyweight.RESERVED_VALUE_OFFSET;
    static final int LENGTH_OFFSET = COUNT_OFFSET + 2;
    static final int SPAN_OFFSET = COUNT_OFFSET + 4;
    static final int SHORT_FRAME_LENGTH_OFFSET = SPAN_OFFSET + 2;
    static final int SHORT_SPAN_UNIT = 32;
    /** Longer datagrams are not rebuilt, because a receiver keeps copies of the last ones of each image. */
    public static final int DATAGRAM_LIMIT = 2_048;

    static final int DATA_OFFSET = DataHeaderFlyweight.HEADER_LENGTH;

    private ParityLayout() {}

    public static boolean isParity(final int frameType) {
        return frameType == TYPE || frameType == SHORT_TYPE;
    }

    /** Combines bytes of a source into the start of a target. */
    static void xor(final UnsafeBuffer target, final DirectBuffer source, final int offset, final int length) {
        Objects.checkFromIndexSize(0, length, target.capacity());
        Objects.checkFromIndexSize(offset, length, source.capacity());
        if (NativeLibrary.isAvailable() && target.byteArray() == null && source.byteArray() == null) {
            Xor.into(target.addressOffset(), source.addressOffset() + offset, length);
            return;
        }
        int i = 0;
        for (; i <= length - Long.BYTES; i += Long.BYTES) {
            target.putLong(i, target.getLong(i) ^ source.getLong(offset + i));
        }
        for (; i < length; i++) {
            target.putByte(i, (byte) (target.getByte(i) ^ source.getByte(offset + i)));
        }
    }
}
