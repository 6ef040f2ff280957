package io.venation.message.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.message.MessageLimits;

/**
 * Defines messages inside the payload of a frame. All fields are little-endian, and the digests of the frame cover them.
 *
 * <pre>
 *    0  magic "VM" u16, version u8 = 1, flags u8: 1 = a fragment follows the header
 *    4  end u16: bytes in use, with this header
 *    6  count u16: messages that end in this frame
 *    8  number u64 of the first message or fragment
 *   16  time u64, ms since 1970; never below that of the previous frame
 *   24  position i64: the last one attached to a message that has ended in this frame or earlier; -1 if none
 *   32  with flag 1: message length u32, offset in the message u32, then bytes up to the end of the message or the frame
 *       then, for each whole message: length u16, bytes
 * </pre>
 *
 * <p>A message of up to {@value #WHOLE_LIMIT} bytes is never split. A longer one starts a frame, and continues in the frames with the
 * next sequences. Any other frame aborts it, and the next message takes its number. So one frame is enough to continue a journal, and
 * a binary search finds a number or a time.
 *
 * <p>A frame of version 2 has one fragment of a {@linkplain BlockLayout block} and nothing else. Its byte 3 is the writer's level of
 * compression. A block is like a long message that takes several numbers, and all of them end in its last frame. Only journals have blocks.
 *
 * <p>The methods take the address of the 12,288 bytes of a frame.
 */
public final class MessageLayout {
    /** Means that a writer has attached no position. */
    public static final long NO_POSITION = -1;
    /** Bytes before the messages. */
    public static final int HEADER_LENGTH = 32;
    /** Bytes before a whole message. */
    public static final int PREFIX_LENGTH = 2;
    /** Bytes of the longest message that is not split. */
    public static final int WHOLE_LIMIT = LatticeFrame.LENGTH - HEADER_LENGTH - PREFIX_LENGTH;

    static final int MAGIC = 'V' | ('M' << 8) | (1 << 16);
    static final int BLOCK_MAGIC = 'V' | ('M' << 8) | (2 << 16);
    static final int FLAGS_SHIFT = 24;
    static final int FRAGMENT_FLAG = 1 << FLAGS_SHIFT;
    static final int END_OFFSET = 4;
    static final int COUNT_OFFSET = 6;
    static final int NUMBER_OFFSET = 8;
    static final int TIME_OFFSET = 16;
    static final int POSITION_OFFSET = 24;
    static final int MESSAGE_LENGTH_OFFSET = 32;
    static final int MESSAGE_OFFSET_OFFSET = 36;
    static final int FRAGMENT_OFFSET = 40;

    /** Bytes of each fragment except the last of a message. */
    public static final int FRAGMENT_LIMIT = LatticeFrame.LENGTH - FRAGMENT_OFFSET;

    /** The most messages that can end in one frame. */
    public static final int COUNT_LIMIT = (LatticeFrame.LENGTH - HEADER_LENGTH) / PREFIX_LENGTH;

    private MessageLayout() {}

    /**
     * Fills a frame with the start of a message that never ends.
     *
     * @param next the valid frame that follows, or 0. The message gets a length that this frame cannot continue.
     */
    public static void writeUnfinished(final long frame, final StreamEnd end, final long next) {
        final boolean isTaken = next != 0 && hasFragment(next) && messageLength(next) == WHOLE_LIMIT + 1;
        OffHeap.zero(frame, LatticeFrame.LENGTH);
        OffHeap.putU32(frame, MAGIC | FRAGMENT_FLAG);
        OffHeap.putU32(frame + END_OFFSET, LatticeFrame.LENGTH); // and a count of 0
        OffHeap.putU64(frame + NUMBER_OFFSET, end.number());
        OffHeap.putU64(frame + TIME_OFFSET, end.timeMs());
        OffHeap.putU64(frame + POSITION_OFFSET, end.position());
        OffHeap.putU32(frame + MESSAGE_LENGTH_OFFSET, WHOLE_LIMIT + (isTaken ? 2 : 1));
    }

    /** Returns whether a frame starts like a fragment of a block. It need not be valid. */
    public static boolean isBlock(final long frame) {
        return (OffHeap.getU32(frame) & (FRAGMENT_FLAG - 1)) == BLOCK_MAGIC;
    }

    /** Returns whether a frame has this format. The other methods require it. */
    public static boolean isValid(final long frame) {
        final int end = end(frame);
        if (((OffHeap.getU32(frame) & ~FRAGMENT_FLAG) != MAGIC && !isBlock(frame))
                || end <= HEADER_LENGTH
                || end > LatticeFrame.LENGTH
                || firstNumber(frame) < 0
                || nextNumber(frame) < 0
                || timeMs(frame) < 0
                || position(frame) < NO_POSITION) {
            return false;
        }
        if (isBlock(frame)) {
            return isFragment(frame, BlockLayout.HEADER_LENGTH, BlockLayout.LENGTH_LIMIT)
                    && end == FRAGMENT_OFFSET + fragmentLength(frame)
                    && isLastFragment(frame) == (count(frame) > 0);
        }
        int offset = HEADER_LENGTH;
        int count = 0;
        if (hasFragment(frame)) {
            if (!isFragment(frame, WHOLE_LIMIT, MessageLimits.LENGTH_LIMIT)) {
                return false;
            }
            offset = FRAGMENT_OFFSET + fragmentLength(frame);
            count = isLastFragment(frame) ? 1 : 0;
        }
        for (; offset <= end - PREFIX_LENGTH; count++) {
            offset += PREFIX_LENGTH + OffHeap.getU16(frame + offset);
        }
        return offset == end && count == count(frame);
    }

    private static boolean isFragment(final long frame, final int tooShort, final int longest) {
        final int length = messageLength(frame);
        final int start = messageOffset(frame);
        return length > tooShort && length <= longest && start >= 0 && start < length && start % FRAGMENT_LIMIT == 0;
    }

    private static boolean isLastFragment(final long frame) {
        return messageLength(frame) - messageOffset(frame) <= FRAGMENT_LIMIT;
    }

    /** Returns the bytes in use. */
    public static int end(final long frame) {
        return OffHeap.getU16(frame + END_OFFSET);
    }

    /** Returns the number of messages that end in the frame. */
    public static int count(final long frame) {
        return OffHeap.getU16(frame + COUNT_OFFSET);
    }

    /** Returns the number of the first message, which can have started in an earlier frame. */
    public static long firstNumber(final long frame) {
        return OffHeap.getU64(frame + NUMBER_OFFSET);
    }

    /** Returns the first number of the next frame. */
    public static long nextNumber(final long frame) {
        return firstNumber(frame) + count(frame);
    }

    /** Returns the lowest number that a reader can deliver if it starts at this frame. */
    public static long firstWholeNumber(final long frame) {
        if (earlierFrames(frame) == 0) {
            return firstNumber(frame);
        }
        return firstNumber(frame) + (isBlock(frame) ? count(frame) : Math.min(1, count(frame)));
    }

    /** Returns the level of compression of a block's writer; 0 for none. */
    public static int level(final long frame) {
        return (int) OffHeap.getU32(frame) >>> FLAGS_SHIFT;
    }

    /** Returns when the frame was packed, in ms since 1970. */
    public static long timeMs(final long frame) {
        return OffHeap.getU64(frame + TIME_OFFSET);
    }

    /** Returns the writer's position after the frame, or {@link #NO_POSITION}. */
    public static long position(final long frame) {
        return OffHeap.getU64(frame + POSITION_OFFSET);
    }

    /** Returns how many earlier frames contain parts of the first message. */
    public static int earlierFrames(final long frame) {
        return hasFragment(frame) ? messageOffset(frame) / FRAGMENT_LIMIT : 0;
    }

    static boolean hasFragment(final long frame) {
        return (OffHeap.getU32(frame) & FRAGMENT_FLAG) != 0 || isBlock(frame);
    }

    static int messageLength(final long frame) {
        return (int) OffHeap.getU32(frame + MESSAGE_LENGTH_OFFSET);
    }

    static int messageOffset(final long frame) {
        return (int) OffHeap.getU32(frame + MESSAGE_OFFSET_OFFSET);
    }

    static int fragmentLength(final long frame) {
        return Math.min(FRAGMENT_LIMIT, messageLength(frame) - messageOffset(frame));
    }
}
