package io.venation.message.internal;

import io.venation.message.MessageLimits;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Defines a block: messages that are compressed together, and that readers get all or not at all. The {@link MessageLayout} divides it
 * into frames.
 *
 * <pre>
 *    0  codec u8: 0 = none, 1 = Zstandard
 *    1  length u32 of the entries before the compression
 *    5  entries, or one Zstandard frame with them
 *
 *    entry:   head, bytes       head = 4 * number of bytes + kind, as an unsigned LEB128
 *    kind 0   a message
 *    kind 1   a message with attributes: their length as an LEB128, the attributes, then the value
 *    kind 2   an annotation of the next messages, which takes no number
 * </pre>
 */
public final class BlockLayout {
    /** A writer compresses no more at once, unless it is one message. */
    public static final int FULL_LENGTH = 128 * 1024;
    /** The most messages in a block. */
    public static final int COUNT_LIMIT = 0xffff;

    static final int CODEC_OFFSET = 0;
    static final int LENGTH_OFFSET = 1;
    static final int HEADER_LENGTH = 5;

    static final int STORED = 0;
    static final int ZSTANDARD = 1;

    static final int MESSAGE = 0;
    static final int RECORD = 1;
    static final int ANNOTATION = 2;
    static final int KIND_BITS = 2;
    static final int KIND_MASK = (1 << KIND_BITS) - 1;

    /** Bytes of the longest LEB128. */
    static final int NUMBER_LIMIT = 5;
    /** The entries can be so much longer than the longest message. With {@link #FULL_LENGTH}, this also covers a stored block of 16 frames. */
    private static final int OVERHEAD_LIMIT = 64 * 1024;

    static final int LENGTH_LIMIT = HEADER_LENGTH + entriesLimit(MessageLimits.LENGTH_LIMIT);

    private BlockLayout() {}

    /** Returns the bytes of entries that a reader accepts, if it accepts messages of this length. */
    static int entriesLimit(final int maxLength) {
        return Math.max(maxLength, FULL_LENGTH) + OVERHEAD_LIMIT;
    }

    /** Writes an LEB128, and returns the offset after it. */
    static int putNumber(final MutableDirectBuffer to, final int offset, final long value) {
        int end = offset;
        long rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            to.putByte(end++, (byte) (rest | 0x80));
        }
        to.putByte(end, (byte) rest);
        return end + 1;
    }

    /** Reads an LEB128. Returns its value times 8 plus its length; or -1 if it is too long, or passes the end. */
    static long getNumber(final DirectBuffer from, final int offset, final int end) {
        long value = 0;
        for (int i = 0; i < NUMBER_LIMIT && offset + i < end; i++) {
            final byte part = from.getByte(offset + i);
            value |= (part & 0x7fL) << (7 * i);
            if (part >= 0) {
                return value << 3 | (i + 1);
            }
        }
        return -1;
    }

    /** Returns the value in a result of {@link #getNumber}. */
    static long value(final long number) {
        return number >>> 3;
    }

    /** Returns the length in a result of {@link #getNumber}. */
    static int width(final long number) {
        return (int) number & 7;
    }
}
