package io.venation.aeron;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Contains contiguous frames in place, with their receipts. One gathering write can take them all.
 *
 * <p>A flyweight, valid only inside the handler. One thread. Allocates nothing after it has been used in each term.
 */
public final class FrameBlock {
    private final FrameView[] frames;
    private final ByteBuffer[] byteBuffers;
    private int count;
    private long receipts;
    private int receiptStride;
    private long position;

    public FrameBlock(final int capacity, final int sessionId) {
        frames = new FrameView[capacity];
        byteBuffers = new ByteBuffer[capacity];
        Arrays.setAll(frames, i -> new FrameView(sessionId));
    }

    public void wrap(
            final UnsafeBuffer log,
            final int headerOffset,
            final int count,
            final long receipts,
            final int receiptStride,
            final long position) {
        for (int i = 0; i < count; i++) {
            frames[i].wrap(log, headerOffset + i * SealedFrameLayout.STRIDE);
        }
        this.count = count;
        this.receipts = receipts;
        this.receiptStride = receiptStride;
        this.position = position;
    }

    /**
     * Returns the number of frames.
     *
     * @return 1..64.
     */
    public int count() {
        return count;
    }

    /**
     * Returns a frame of the block.
     *
     * @param index 0 ≤ index &lt; {@link #count()}.
     * @return the frame in place.
     */
    public FrameView frame(final int index) {
        return frames[Objects.checkIndex(index, count)];
    }

    /**
     * Returns all frames as byte buffers.
     *
     * @return {@link #count()} buffers with 12,288 bytes each between position and limit. Ignore later elements.
     */
    public ByteBuffer[] byteBuffers() {
        for (int i = 0; i < count; i++) {
            byteBuffers[i] = frames[i].byteBuffer();
        }
        return byteBuffers;
    }

    /**
     * Returns the address of the receipts: copies of the verified receipts, or the receipts in place if the mode does
     * not verify.
     *
     * @return absolute address of the first receipt; the others follow at {@link #receiptStride()}.
     */
    public long receipts() {
        return receipts;
    }

    /**
     * Returns the distance between two receipts.
     *
     * @return bytes: 128 if frames are verified, else 12,480.
     */
    public int receiptStride() {
        return receiptStride;
    }

    /**
     * Returns how many bytes of a frame carry data.
     *
     * @param index 0 ≤ index &lt; {@link #count()}.
     * @return 0..12,288.
     */
    public int payloadLength(final int index) {
        return (int) OffHeap.getU64(receipts
                + (long) Objects.checkIndex(index, count) * receiptStride
                + ReceiptLayout.PAYLOAD_LENGTH_OFFSET);
    }

    /**
     * Returns the end of the block.
     *
     * @return stream position after the last frame, in bytes.
     */
    public long position() {
        return position;
    }
}
