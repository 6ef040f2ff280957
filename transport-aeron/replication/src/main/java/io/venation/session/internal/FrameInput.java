package io.venation.session.internal;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.StreamTotals;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.DirectMemory;
import io.venation.internal.codec.session.FailureCode;
import io.venation.seal.FrameVerifier;
import io.venation.session.SessionException;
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
    private static final int CAPACITY = FrameBatch.LIMIT * STRIDE;

    private final FrameStream stream;
    private final UnsafeBuffer buffer = DirectMemory.allocate(CAPACITY);
    private final FrameStream.FrameBytes onBytes = this::onBytes;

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
    private long byteCount;

    public FrameInput(final FrameStream stream) {
        this.stream = stream;
    }

    private void beginFrame() {
        prefix = 0;
        prefixBytes = 0;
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
        if (firstIndex == 0 && endIndex < FrameBatch.LIMIT) {
            stream.pollFrames(onBytes);
            if (isMalformed) { // Aeron would only log an exception of the handler
                throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the frame stream is malformed");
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
            if (isMalformed || endIndex == FrameBatch.LIMIT || (endIndex > 0 && FramePrefix.lane(prefix) != lane)) {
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
        byteCount += length;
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

    /** Returns the bytes of the stream that have been read. */
    public long byteCount() {
        return byteCount;
    }

    /** Adds the result of a run's verification to the totals, which can be null. The run ends at its first bad frame. */
    public static void count(
            final StreamTotals totals, final FrameVerifier verifier, final int count, final int goodCount) {
        if (totals == null) {
            return;
        }
        long bytes = 0;
        for (int i = 0; i < goodCount; i++) {
            bytes += verifier.payloadLength(i);
        }
        totals.countVerified(count, goodCount, bytes);
        if (goodCount < count) {
            totals.countRejected(verifier.reason(goodCount));
        }
    }

    @Override
    public void close() {
        DirectMemory.free(buffer);
    }
}
