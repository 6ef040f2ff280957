package io.venation.message.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.internal.ReceiptLayout;

/**
 * Defines the frames with which the writer of a journal ends a segment early. For the {@link MessageLayout}, each of them starts a message
 * or a block that never ends. So it takes no number, and its header repeats the next number and the position.
 *
 * <p>A <i>filler</i> has only that header. A <i>carry</i> is one or more frames with the data that must outlast the earlier messages:
 *
 * <pre>
 *    0  header of a first fragment
 *   40  magic "END", version u8 = 1
 *   44  index of this frame in the carry u16, and the count of its frames u16
 *   48  time of the last message u64, ms since 1970
 *   56  length of this frame's data u16, then the data
 * </pre>
 *
 * <p>A real first fragment fills its frame, so no message can imitate these frames.
 */
public final class CarryLayout {
    /** Bytes of the data in each frame except the last. Records of 25 bytes never span two frames. */
    public static final int DATA_LIMIT = 12_225;

    public static final int DATA_OFFSET = 58;

    private static final int MAGIC = 'E' | ('N' << 8) | ('D' << 16) | (1 << 24);
    private static final int INDEX_OFFSET = 44;
    private static final int COUNT_OFFSET = 46;
    private static final int LAST_TIME_OFFSET = 48;
    private static final int DATA_LENGTH_OFFSET = 56;

    private CarryLayout() {}

    /** Writes all fields between the header and the data. */
    static void write(final long frame, final int index, final int count, final long lastTimeMs, final int dataLength) {
        OffHeap.putU32(frame + MessageLayout.FRAGMENT_OFFSET, MAGIC);
        OffHeap.putU32(frame + INDEX_OFFSET, index | count << Short.SIZE);
        OffHeap.putU64(frame + LAST_TIME_OFFSET, lastTimeMs);
        OffHeap.putU16(frame + DATA_LENGTH_OFFSET, dataLength);
    }

    /** Returns whether a frame has no part of a message: a filler, a carry, a note, or the record of a level. */
    public static boolean isEmpty(final long frame, final long receipt) {
        return MessageLayout.count(frame) == 0
                && OffHeap.getU64(receipt + ReceiptLayout.PAYLOAD_LENGTH_OFFSET) < LatticeFrame.LENGTH
                && MessageLayout.isValid(frame)
                && MessageLayout.earlierFrames(frame) == 0;
    }

    /** Returns whether a sealed frame belongs to a carry. The other methods require that, and take the address of its payload. */
    public static boolean isCarry(final long sealedFrame) {
        final long frame = sealedFrame + SealedFrameLayout.FRAME_OFFSET;
        return isEmpty(frame, sealedFrame + SealedFrameLayout.RECEIPT_OFFSET)
                && OffHeap.getU32(frame + MessageLayout.FRAGMENT_OFFSET) == MAGIC
                && dataLength(frame) <= DATA_LIMIT;
    }

    public static int index(final long frame) {
        return OffHeap.getU16(frame + INDEX_OFFSET);
    }

    public static int frameCount(final long frame) {
        return OffHeap.getU16(frame + COUNT_OFFSET);
    }

    public static long lastTimeMs(final long frame) {
        return OffHeap.getU64(frame + LAST_TIME_OFFSET);
    }

    public static int dataLength(final long frame) {
        return OffHeap.getU16(frame + DATA_LENGTH_OFFSET);
    }
}
