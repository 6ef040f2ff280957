package io.venation.bench.internal.kernel;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.SplittableRandom;

/**
 * Holds sixteen sealed frames of random bytes, laid out as in an Aeron term: each follows a 32-byte header, the stride
 * is 12,480 bytes, and each lattice frame starts on a 64-byte boundary.
 */
public final class SealedBatch {
    public static final int COUNT = 16;
    private static final int AERON_HEADER_LENGTH = 32;
    public static final int STRIDE = AERON_HEADER_LENGTH + SealedFrameLayout.LENGTH;

    private final MemorySegment term = Arena.global().allocate((long) COUNT * STRIDE, 64);

    public SealedBatch() {
        final SplittableRandom random = new SplittableRandom(12_288);
        final byte[] bytes = new byte[FrameKernels.FRAME_LENGTH];
        for (int i = 0; i < COUNT; i++) {
            random.nextBytes(bytes);
            MemorySegment.copy(
                    bytes,
                    0,
                    term,
                    ValueLayout.JAVA_BYTE,
                    sealedFrameOffset(i) + SealedFrameLayout.FRAME_OFFSET,
                    bytes.length);
        }
    }

    private static long sealedFrameOffset(final int index) {
        return AERON_HEADER_LENGTH + (long) index * STRIDE;
    }

    /** Returns the address of the first sealed frame. */
    public long sealedFrames() {
        return term.address() + AERON_HEADER_LENGTH;
    }

    /** Returns the address of the first receipt. */
    public long receipts() {
        return sealedFrames() + SealedFrameLayout.RECEIPT_OFFSET;
    }

    /** Returns the address of the first lattice frame. */
    long frames() {
        return sealedFrames() + SealedFrameLayout.FRAME_OFFSET;
    }

    /** Returns the envelope and the receipt of a frame. */
    MemorySegment beforeFrame(final int index) {
        return term.asSlice(sealedFrameOffset(index), SealedFrameLayout.FRAME_OFFSET);
    }
}
