package io.venation.store.internal;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.store.FrameStore;

/** Checks and hashes the frames of a put, for all stores. */
public final class FrameHashing {
    private static final int DIGEST_LENGTH = 32;

    private FrameHashing() {}

    public static void check(final long stride, final int count) {
        if (stride < LatticeFrame.LENGTH) {
            throw new IllegalArgumentException("stride=" + stride + ": must be at least " + LatticeFrame.LENGTH);
        }
        if (count < 0 || count > FrameStore.MAX_COUNT) {
            throw new IllegalArgumentException("count=" + count + ": must be from 0 to " + FrameStore.MAX_COUNT);
        }
    }

    public static void hash(
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final long frames,
            final long stride,
            final int count,
            final long digests) {
        kernels.digests(digestAlgorithm, frames, stride, count, digests, DIGEST_LENGTH);
    }
}
