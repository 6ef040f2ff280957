package io.venation.ring.internal;

import io.venation.frame.internal.SealedFrameLayout;
import java.util.Objects;

/**
 * Holds a batch of frames that the producer has claimed in a ring. The producer fills and seals them, and then commits
 * them in order.
 *
 * <p>Reusable. One thread: the producer. Allocates nothing after construction.
 */
public final class RingBatch {
    private static final int ABORTED = -1;

    private final int[] messageIndexes;
    private FrameRing ring;
    private int count;

    /**
     * Creates an empty claim.
     *
     * @param maxCount the largest number of frames in a claim, ≥ 1. 16 frames use every lane of the widest kernel.
     * @throws IllegalArgumentException if {@code maxCount} is out of range.
     */
    public RingBatch(final int maxCount) {
        if (maxCount < 1) {
            throw new IllegalArgumentException("maxCount=" + maxCount + " not ≥ 1");
        }
        messageIndexes = new int[maxCount];
    }

    /**
     * Returns the number of claimed frames.
     *
     * @return ≥ 0. It is 0 before a claim, and after commit or abort.
     */
    public int count() {
        return count;
    }

    /**
     * Returns the address of a claimed frame.
     *
     * @param index 0 ≤ index &lt; {@link #count()}. The frame must not be aborted.
     * @return absolute address of the sealed frame, 32 bytes after a 64-byte boundary.
     * @throws IndexOutOfBoundsException if no frame with this index is claimed.
     * @throws IllegalStateException     if the frame is aborted.
     */
    public long address(final int index) {
        final int messageIndex = messageIndexes[Objects.checkIndex(index, count)];
        if (messageIndex == ABORTED) {
            throw new IllegalStateException("index=" + index + " is aborted");
        }
        return ring.sealedFrameAddress(messageIndex);
    }

    /**
     * Counts the frames, from an index on, that lie at the ring's stride and are not aborted. One kernel call can
     * process them together.
     *
     * @param index 0 ≤ index &lt; {@link #count()}.
     * @return 0 if the frame at {@code index} is aborted, otherwise 1..count − index.
     * @throws IndexOutOfBoundsException if no frame with this index is claimed.
     */
    public int runLength(final int index) {
        final int first = messageIndexes[Objects.checkIndex(index, count)];
        if (first == ABORTED) {
            return 0;
        }
        int length = 1;
        while (index + length < count && messageIndexes[index + length] == first + length * SealedFrameLayout.STRIDE) {
            length++;
        }
        return length;
    }

    /**
     * Aborts one frame; the others remain claimed. Does nothing if the frame is already aborted.
     *
     * @param index 0 ≤ index &lt; {@link #count()}.
     * @throws IndexOutOfBoundsException if no frame with this index is claimed.
     */
    public void abort(final int index) {
        final int messageIndex = messageIndexes[Objects.checkIndex(index, count)];
        if (messageIndex != ABORTED) {
            ring.abort(messageIndex);
            messageIndexes[index] = ABORTED;
        }
    }

    /** Passes all frames that are not aborted to the consumer, in order. Does nothing if no frame is claimed. */
    public void commit() {
        for (int i = 0; i < count; i++) {
            if (messageIndexes[i] != ABORTED) {
                ring.commit(messageIndexes[i]);
            }
        }
        end();
    }

    /** Aborts all frames. Does nothing if no frame is claimed. */
    public void abort() {
        for (int i = 0; i < count; i++) {
            abort(i);
        }
        end();
    }

    int maxCount() {
        return messageIndexes.length;
    }

    void begin(final FrameRing ring) {
        this.ring = ring;
    }

    void add(final int messageIndex) {
        messageIndexes[count++] = messageIndex;
    }

    private void end() {
        if (count > 0) {
            count = 0;
            ring.claimEnded();
        }
    }
}
