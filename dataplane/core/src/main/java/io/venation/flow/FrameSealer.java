package io.venation.flow;

import io.venation.hashing.FrameKernels;
import io.venation.receipt.Suite;

/**
 * Seals frames in place. One thread.
 *
 * @deprecated use {@link io.venation.seal.FrameSealer}.
 */
@Deprecated
public final class FrameSealer {
    private final io.venation.seal.FrameSealer sealer;

    /** Creates a sealer with the arguments of its successor. */
    public FrameSealer(final FrameKernels kernels, final Suite suite, final boolean onLink) {
        sealer = new io.venation.seal.FrameSealer(kernels, suite, onLink);
    }

    /** Calls {@link io.venation.seal.FrameSealer#seal}. */
    public void seal(
            final long address,
            final long stride,
            final int count,
            final long firstSequence,
            final int[] payloadLengths) {
        sealer.seal(address, stride, count, firstSequence, payloadLengths);
    }
}
