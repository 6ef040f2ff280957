package io.venation.store.internal;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Hashes frames and compares the results with the digests that the frames must have. The frames must be in memory that
 * no other thread or process can change or truncate.
 *
 * <p>One thread, that of the kernels. Allocates nothing after construction.
 */
public final class DigestVerifier {
    /** The maximum number of frames per call. */
    public static final int MAX_COUNT = Long.SIZE;

    private final FrameKernels kernels;
    private final DigestAlgorithm digestAlgorithm;
    private final MemorySegment computed = Arena.ofAuto().allocate((long) MAX_COUNT * Digests.LENGTH, Long.BYTES);

    /**
     * Creates a verifier.
     *
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm the hash that computes the digests.
     */
    public DigestVerifier(final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this.kernels = Objects.requireNonNull(kernels, "kernels");
        this.digestAlgorithm = Objects.requireNonNull(digestAlgorithm, "digestAlgorithm");
    }

    /**
     * Verifies frames in one kernel call.
     *
     * @param frames       absolute address of {@code count} × 12,288 bytes.
     * @param count        frames, 0..{@link #MAX_COUNT}. Use a multiple of 16 to fill all lanes of the kernels.
     * @param digests      absolute address of the first expected digest.
     * @param digestStride bytes from one digest to the next.
     * @return mask of the frames that match their digests.
     */
    public long verify(final long frames, final int count, final long digests, final int digestStride) {
        final long first = computed.address();
        FrameHashing.hash(kernels, digestAlgorithm, frames, LatticeFrame.LENGTH, count, first);
        long matching = 0;
        for (int i = 0; i < count; i++) {
            if (Digests.same(first + (long) i * Digests.LENGTH, digests + (long) i * digestStride)) {
                matching |= 1L << i;
            }
        }
        Reference.reachabilityFence(computed);
        return matching;
    }

    /**
     * Verifies one frame.
     *
     * @param frame  absolute address of 12,288 bytes.
     * @param digest absolute address of the expected digest.
     * @return true if they match.
     */
    public boolean verify(final long frame, final long digest) {
        return verify(frame, 1, digest, Digests.LENGTH) != 0;
    }
}
