package io.venation.aeron.internal.stream;

import io.aeron.logbuffer.FrameDescriptor;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.FrameVerifier;
import org.agrona.concurrent.UnsafeBuffer;

/** Contains contiguous frames that one kernel call verifies, and the results. */
public final class FrameRun extends KernelTask {
    private static final int STRIDE = SealedFrameLayout.STRIDE;

    /** Null if frames are not verified. */
    public final FrameVerifier verifier;

    public UnsafeBuffer buffer;
    public int headerOffset;
    public int count;
    /** Stream position after the first frame. In a term, the others follow at the stride. */
    public long position;
    /** Index of the next frame to deliver. */
    public int index;
    /** Bit i is set if frame i is valid. */
    public long good;

    private long expectedSequence;
    private boolean onLink;

    public FrameRun(final FrameVerifier verifier) {
        this.verifier = verifier;
    }

    /** Returns whether a message in a term is a sealed frame in one piece. */
    public static boolean isFrame(final UnsafeBuffer term, final int headerOffset, final int length) {
        return length == STRIDE
                && !FrameDescriptor.isPaddingFrame(term, headerOffset)
                && (FrameDescriptor.frameFlags(term, headerOffset) & FrameDescriptor.UNFRAGMENTED)
                        == FrameDescriptor.UNFRAGMENTED;
    }

    /** Returns how many complete frames follow each other from an offset in a term, at most {@code limit}. */
    public static int countFrames(final UnsafeBuffer term, final int headerOffset, final int limit) {
        int count = 0;
        int next = headerOffset;
        while (count < limit
                && next <= term.capacity() - STRIDE
                && isFrame(term, next, FrameDescriptor.frameLengthVolatile(term, next))) {
            count++;
            next += STRIDE;
        }
        return count;
    }

    /** Starts a run over other frames, which are not verified yet. */
    public void begin(final UnsafeBuffer buffer, final int headerOffset, final int count, final long position) {
        this.buffer = buffer;
        this.headerOffset = headerOffset;
        this.count = count;
        this.position = position;
        index = 0;
        reset();
    }

    public void expect(final long expectedSequence, final boolean onLink) {
        this.expectedSequence = expectedSequence;
        this.onLink = onLink;
    }

    @Override
    protected void call() {
        final long address = buffer.addressOffset() + headerOffset + SealedFrameLayout.HEADER_LENGTH;
        good = verifier.verify(address, STRIDE, count, expectedSequence, onLink);
    }

    public boolean isHandedOut() {
        return index == count;
    }

    public boolean contains(final long position) {
        return position >= this.position && position < this.position + (long) count * STRIDE;
    }

    public int indexOf(final long position) {
        return (int) (position - this.position) / STRIDE;
    }

    public void trim() {
        if (verifier != null) {
            verifier.trim();
        }
    }
}
