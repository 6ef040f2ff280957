package io.venation.store.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Verifies the frames of another source and hides damaged ones, for callers that do not verify frames themselves.
 *
 * <p>One thread, that of the source. Allocates nothing after construction.
 */
public final class VerifyingSource implements FrameSource {
    private final FrameSource source;
    private final DigestVerifier verifier;
    private final MemorySegment memory = Arena.ofAuto().allocate(LatticeFrame.LENGTH, 64);

    /**
     * Creates a source from another one.
     *
     * @param source          provides the frames. Their bytes must not change after {@link #get}.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm the hash that computes the digests.
     */
    public VerifyingSource(
            final FrameSource source, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this.source = Objects.requireNonNull(source, "source");
        verifier = new DigestVerifier(kernels, digestAlgorithm);
    }

    @Override
    public long get(final long digest) {
        final long frame = source.get(digest);
        if (frame == NOT_FOUND) {
            return NOT_FOUND;
        }
        OffHeap.copyMapped(frame, memory.address(), LatticeFrame.LENGTH);
        final boolean isWhole = verifier.verify(memory.address(), digest);
        Reference.reachabilityFence(memory);
        return isWhole ? frame : NOT_FOUND;
    }

    @Override
    public boolean keepsFrames() {
        return source.keepsFrames();
    }

    @Override
    public void requireValidFrames() {
        source.requireValidFrames();
    }
}
