package io.venation.link.internal.wire;

import io.venation.frame.OffHeap;
import io.venation.frame.SealedFrameLayout;
import io.venation.journal.JournalReader;
import java.lang.foreign.Arena;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the stream that {@link FrameOutput} writes, and restores the zeroes. It collects a <i>run</i>: up to 16 adjacent frames of one
 * lane, which are not verified yet. The boundaries of Aeron's messages have no meaning.
 *
 * <p>One thread: that of the session. Allocates nothing.
 */
public final class FrameInput implements AutoCloseable {
    private static final int STRIDE = SealedFrameLayout.STRIDE;
    private static final int CAPACITY = JournalReader.BATCH_LIMIT * STRIDE;

    private final Channel channel;
    private final boolean isWhole;
    private final Arena arena = Arena.ofShared();
    private final UnsafeBuffer buffer =
            new UnsafeBuffer(arena.allocate(CAPACITY, 64).address(), CAPACITY);
    private final Channel.FrameBytes onBytes = this::onBytes;

    private int lane;
    private int firstIndex;
    /** Slot after the run. It receives the next frame. */
    private int endIndex;

    private long prefix;
    private int prefixBytes;
    private int frameBytes;
    /** Bytes of the next part that an earlier run has taken. */
    private int takenBytes;

    private boolean isMalformed;

    public FrameInput(final Channel channel, final boolean isWhole) {
        this.channel = channel;
        this.isWhole = isWhole;
        beginFrame();
    }

    private void beginFrame() {
        prefix = isWhole ? FramePrefix.of(Lane.SOLE, SealedFrameLayout.LENGTH) : 0;
        prefixBytes = isWhole ? FramePrefix.LENGTH : 0;
        frameBytes = 0;
    }

    /** Returns the offset of a slot. Its lattice frame starts on a cache line. */
    private static int offsetOf(final int index) {
        return index * STRIDE + SealedFrameLayout.HEADER_LENGTH;
    }

    /** Returns the number of frames that are left in the run. Collects the next run if there are none, and extends an untouched one. */
    public int poll() {
        if (firstIndex == endIndex) {
            if (endIndex > 0 && frameBytes > 0) {
                buffer.putBytes(offsetOf(0), buffer, offsetOf(endIndex), frameBytes);
            }
            firstIndex = 0;
            endIndex = 0;
        }
        if (firstIndex == 0 && endIndex < JournalReader.BATCH_LIMIT) {
            channel.pollFrames(onBytes);
            if (isMalformed) { // Aeron would only log an exception of the handler
                throw LinkProtocol.violation("the frame stream is malformed");
            }
        }
        return endIndex - firstIndex;
    }

    private boolean onBytes(final DirectBuffer term, final int offset, final int length) {
        while (takenBytes < length) {
            if (prefixBytes < FramePrefix.LENGTH) {
                prefix |= (term.getByte(offset + takenBytes++) & 0xffL) << (Byte.SIZE * prefixBytes++);
                continue;
            }
            isMalformed = !FramePrefix.isValid(prefix);
            if (isMalformed
                    || endIndex == JournalReader.BATCH_LIMIT
                    || (endIndex > 0 && FramePrefix.lane(prefix) != lane)) {
                return false;
            }
            lane = FramePrefix.lane(prefix);
            final int partLength = Math.min(length - takenBytes, FramePrefix.length(prefix) - frameBytes);
            buffer.putBytes(offsetOf(endIndex) + frameBytes, term, offset + takenBytes, partLength);
            takenBytes += partLength;
            frameBytes += partLength;
            if (frameBytes == FramePrefix.length(prefix)) {
                OffHeap.zero(
                        buffer.addressOffset() + offsetOf(endIndex) + frameBytes,
                        SealedFrameLayout.LENGTH - frameBytes);
                endIndex++;
                beginFrame();
            }
        }
        takenBytes = 0;
        return true;
    }

    public int lane() {
        return lane;
    }

    /** Returns the address of the run's next sealed frame. The others follow at {@link SealedFrameLayout#STRIDE}. */
    public long address() {
        return buffer.addressOffset() + offsetOf(firstIndex);
    }

    public void remove(final int count) {
        firstIndex += count;
    }

    @Override
    public void close() {
        arena.close();
    }
}
