package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.store.internal.DigestVerifier;
import io.venation.store.internal.Digests;
import java.lang.foreign.Arena;

/**
 * Verifies the frames of a store through the mapped segments. The kernels get copies, because another process may
 * truncate a segment file, and a read beyond its end in native code kills the process.
 *
 * <p>One thread, that of the kernels. Allocates nothing after construction.
 */
final class SlotVerifier {
    /**
     * Frames that are copied and verified together. They fill all lanes of the kernels and stay in the processor's
     * cache.
     */
    static final int RUN_COUNT = 16;

    private final Segments segments;
    private final DigestVerifier verifier;
    private final long frames;

    SlotVerifier(final Segments segments, final DigestVerifier verifier, final Arena arena) {
        this.segments = segments;
        this.verifier = verifier;
        frames = arena.allocate((long) RUN_COUNT * LatticeFrame.LENGTH, 64).address();
    }

    /**
     * Verifies the frames of consecutive slots in one segment.
     *
     * @param count   slots, 0..{@link FrameStore#MAX_COUNT}.
     * @param digests absolute address of {@code count} × 32 bytes: the expected digests.
     * @return mask of the undamaged frames.
     * @throws java.io.UncheckedIOException if the segment file was truncated.
     */
    long verify(final long slot, final int count, final long digests) {
        long whole = 0;
        for (int from = 0; from < count; from += RUN_COUNT) {
            final int run = Math.min(RUN_COUNT, count - from);
            segments.copyFrames(slot + from, run, frames);
            whole |= verifier.verify(frames, run, digests + (long) from * Digests.LENGTH, Digests.LENGTH) << from;
        }
        return whole;
    }

    /** Copies a frame to the caller's memory. Returns whether the copy is undamaged. */
    boolean copy(final long slot, final long digest, final long target) {
        segments.copyFrames(slot, 1, target);
        return verifier.verify(target, digest);
    }
}
