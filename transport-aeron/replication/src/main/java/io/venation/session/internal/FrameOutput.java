package io.venation.session.internal;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.StreamTotals;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.DirectMemory;
import io.venation.seal.internal.ShortFrames;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the frame stream of a session, one batch at a time. Each frame is short and follows a {@link FramePrefix}.
 *
 * <p>The caller reads a batch into the slots of this object. Full frames are then already at their places in the stream, and {@link #add}
 * moves only the frames after a short or omitted one.
 *
 * <p>One thread: that of the session. Allocates nothing.
 */
public final class FrameOutput implements AutoCloseable {
    private static final int CAPACITY = FrameBatch.LIMIT * (FramePrefix.LENGTH + SealedFrameLayout.LENGTH);
    /** The shortest terms allow messages of this length. */
    private static final int MESSAGE_LIMIT = 65_536;

    private final FrameStream stream;

    private final StreamTotals totals;
    private final int messageLength;
    private final UnsafeBuffer buffer = DirectMemory.allocate(CAPACITY);

    private int sentOffset;
    private int endOffset;
    /** Aeron's window while no byte waits for the network. */
    private long emptyWindow;

    private long queueLimit = Long.MAX_VALUE;
    private boolean isFree;

    public FrameOutput(final FrameStream stream, final StreamTotals totals) {
        this.stream = stream;
        this.totals = totals;

        // Full fragments leave in few system calls. If one has room for a whole frame, each frame is a message.
        final int fragmentLength = stream.fragmentLength();
        messageLength = fragmentLength > SealedFrameLayout.LENGTH
                ? SealedFrameLayout.LENGTH
                : MESSAGE_LIMIT - MESSAGE_LIMIT % fragmentLength;
    }

    /** Limits the bytes that wait in Aeron's terms, because the next frame of each other lane waits behind them. */
    public void queueLimit(final long bytes) {
        queueLimit = bytes;
    }

    /** Returns whether a batch can begin. Only {@link #flush} changes the result, so no lane overtakes one that had to wait. */
    public boolean isFree() {
        return isFree;
    }

    /** Returns whether bytes of a batch wait for {@link #flush}. */
    public boolean hasRest() {
        return sentOffset < endOffset;
    }

    /** Returns the address of a slot for a sealed frame. Write to the slots only while the output {@linkplain #isFree is free}. */
    public long slot(final int index) {
        return buffer.addressOffset() + FramePrefix.LENGTH + (long) index * stride();
    }

    /** Returns the bytes from one slot to the next. */
    public int stride() {
        return FramePrefix.LENGTH + SealedFrameLayout.LENGTH;
    }

    /** Adds the frame in a slot to the batch, and can overwrite the earlier slots. Returns its bytes in the stream. */
    public int add(final int lane, final int slotIndex) {
        final long address = slot(slotIndex);
        // A damaged length can have any value. The sink rejects such a frame.
        final int length =
                Math.clamp(ShortFrames.length(address), SealedFrameLayout.FRAME_OFFSET, SealedFrameLayout.LENGTH);
        buffer.putLong(endOffset, FramePrefix.of(lane, length), ByteOrder.LITTLE_ENDIAN);
        endOffset += FramePrefix.LENGTH;
        if (address != buffer.addressOffset() + endOffset) {
            OffHeap.copy(address, buffer.addressOffset() + endOffset, length);
        }
        endOffset += length;
        if (totals != null) {
            totals.countSent(1, length - SealedFrameLayout.FRAME_OFFSET);
        }
        return length;
    }

    /** Offers the rest of the batch. Returns the work done. */
    public int flush() {
        isFree = false;
        int work = 0;
        while (sentOffset < endOffset) {
            final int length = Math.min(messageLength, endOffset - sentOffset);
            if (!stream.offerFrames(buffer, sentOffset, length)) {
                if (totals != null) {
                    totals.countBackPressure();
                }
                return work;
            }
            sentOffset += length;
            work++;
        }
        sentOffset = 0;
        endOffset = 0;
        final long window = stream.frameWindow();
        emptyWindow = Math.max(emptyWindow, window);
        isFree = emptyWindow - window <= queueLimit;
        return work;
    }

    @Override
    public void close() {
        DirectMemory.free(buffer);
    }
}
