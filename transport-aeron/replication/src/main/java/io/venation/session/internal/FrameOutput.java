package io.venation.link.internal.wire;

import io.venation.aeron.StreamTotals;
import io.venation.frame.OffHeap;
import io.venation.frame.SealedFrameLayout;
import io.venation.journal.JournalReader;
import io.venation.seal.internal.ShortFrames;
import java.lang.foreign.Arena;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the frame stream of a session, one batch at a time. Each frame is short and follows a {@link FramePrefix}. For an old peer,
 * each frame is whole and is one Aeron message.
 *
 * <p>The caller reads a batch into the slots of this object. Full frames are then already at their places in the stream, and {@link #add}
 * moves only the frames after a short or omitted one.
 *
 * <p>One thread: that of the session. Allocates nothing.
 */
public final class FrameOutput implements AutoCloseable {
    private static final int CAPACITY = JournalReader.BATCH_LIMIT * (FramePrefix.LENGTH + SealedFrameLayout.LENGTH);
    /** The shortest terms allow messages of this length. */
    private static final int MESSAGE_LIMIT = 65_536;

    private final Channel channel;

    private final StreamTotals totals;
    private final boolean isWhole;
    private final int prefixLength;
    private final int messageLength;
    private final Arena arena = Arena.ofShared();
    private final UnsafeBuffer buffer =
            new UnsafeBuffer(arena.allocate(CAPACITY, 64).address(), CAPACITY);

    private int sentOffset;
    private int endOffset;
    /** Aeron's window while no byte waits for the network. */
    private long emptyWindow;

    private long queueLimit = Long.MAX_VALUE;
    private boolean isFree;

    public FrameOutput(final Channel channel, final boolean isWhole, final StreamTotals totals) {
        this.channel = channel;
        this.isWhole = isWhole;
        this.totals = totals;
        prefixLength = isWhole ? 0 : FramePrefix.LENGTH;

        // Full fragments leave in few system calls. If one has room for a whole frame, each frame is a message.
        final int fragmentLength = channel.fragmentLength();
        messageLength = isWhole || fragmentLength > SealedFrameLayout.LENGTH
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

    /** Returns the address of a slot for a sealed frame. Write to the slots only while the output {@linkplain #isFree is free}. */
    public long slot(final int index) {
        return buffer.addressOffset() + prefixLength + (long) index * stride();
    }

    /** Returns the bytes from one slot to the next. */
    public int stride() {
        return prefixLength + SealedFrameLayout.LENGTH;
    }

    /** Adds the frame in a slot to the batch, and can overwrite the earlier slots. Returns its bytes in the stream. */
    public int add(final int lane, final int slotIndex) {
        final long address = slot(slotIndex);
        // A damaged length can have any value. The sink rejects such a frame.
        final int shortLength =
                Math.clamp(ShortFrames.length(address), SealedFrameLayout.FRAME_OFFSET, SealedFrameLayout.LENGTH);
        final int length = isWhole ? SealedFrameLayout.LENGTH : shortLength;
        if (!isWhole) {
            buffer.putLong(endOffset, FramePrefix.of(lane, length), ByteOrder.LITTLE_ENDIAN);
            endOffset += FramePrefix.LENGTH;
        }
        if (address != buffer.addressOffset() + endOffset) {
            OffHeap.copy(address, buffer.addressOffset() + endOffset, length);
        }
        endOffset += length;
        if (totals != null) {
            totals.countSent(1, shortLength - SealedFrameLayout.FRAME_OFFSET);
        }
        return length;
    }

    /** Offers the rest of the batch. Returns the work done. */
    public int flush() {
        isFree = false;
        int work = 0;
        while (sentOffset < endOffset) {
            final int length = Math.min(messageLength, endOffset - sentOffset);
            if (!channel.offerFrames(buffer, sentOffset, length)) {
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
        final long window = channel.frameWindow();
        emptyWindow = Math.max(emptyWindow, window);
        isFree = emptyWindow - window <= queueLimit;
        return work;
    }

    @Override
    public void close() {
        arena.close();
    }
}
