package io.venation.aeron.internal.repair;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Omits the zeros at the end of a datagram on a line. A lattice frame has a fixed length, so the frame of a short message or of
 * a small file consists mostly of zeros. Aeron's header contains the complete length, and the receiver restores the zeros
 * before it does anything else with the datagram.
 *
 * <p>This applies to datagrams with one frame of Aeron, either data or parity. Any thread; allocates nothing.
 */
public final class ZeroTail {
    /** Longer datagrams stay complete. This limits the work that a sender can cause with a short datagram. */
    public static final int DATAGRAM_LIMIT = 9_000;

    private static final int UNIT = FrameDescriptor.FRAME_ALIGNMENT;

    private ZeroTail() {}

    /**
     * Returns the number of bytes to send.
     *
     * @param datagram starts with the header of its first frame.
     * @param length   of the complete datagram, at least a header.
     */
    public static int trimmedLength(final UnsafeBuffer datagram, final int length) {
        if (declaredLength(datagram) != length) {
            return length;
        }
        int end = length;
        while (end > DataHeaderFlyweight.HEADER_LENGTH && datagram.getLong(end - Long.BYTES) == 0) {
            end -= Long.BYTES;
        }
        return BitUtil.align(end, UNIT);
    }

    /**
     * Appends the omitted zeros to a datagram, and returns its complete length.
     *
     * @param datagram starts with the header of its first frame.
     * @param length   of the datagram that has arrived, at least a header.
     */
    public static int restore(final UnsafeBuffer datagram, final int length) {
        final int declaredLength = declaredLength(datagram);
        if (declaredLength <= length || declaredLength > datagram.capacity() || length % UNIT != 0) {
            return length;
        }
        datagram.setMemory(length, declaredLength - length, (byte) 0);
        return declaredLength;
    }

    /** Returns the length of a datagram without the filler after its frames of data. */
    public static int withoutFiller(final UnsafeBuffer datagram, final int length) {
        int end = 0;
        while (length - end >= DataHeaderFlyweight.HEADER_LENGTH) {
            final int frameLength = DataHeaderFlyweight.fragmentLength(datagram, end);
            if (frameLength <= 0 || frameLength > length - end) {
                return frameLength == 0 && end > 0 ? end : length;
            }
            end += BitUtil.align(frameLength, UNIT);
        }
        return length;
    }

    /** Returns the aligned length of the first frame, or 0 if a sender never trims such a frame. */
    private static int declaredLength(final UnsafeBuffer datagram) {
        final int type = FrameDescriptor.frameType(datagram, 0);
        final int frameLength = DataHeaderFlyweight.fragmentLength(datagram, 0);
        return (type == DataHeaderFlyweight.HDR_TYPE_DATA || ParityLayout.isParity(type))
                        && frameLength <= DATAGRAM_LIMIT
                ? BitUtil.align(frameLength, UNIT)
                : 0;
    }
}
