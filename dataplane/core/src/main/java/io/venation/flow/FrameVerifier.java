package io.venation.flow;

import io.venation.hashing.FrameKernels;
import io.venation.receipt.Suite;

/**
 * Verifies sealed frames. One thread.
 *
 * @deprecated use {@link io.venation.seal.FrameVerifier}.
 */
@Deprecated
public final class FrameVerifier {
    /** Equals {@link io.venation.seal.FrameVerifier#MAX_COUNT}. */
    public static final int MAX_COUNT = io.venation.seal.FrameVerifier.MAX_COUNT;
    /** Equals {@link io.venation.seal.FrameVerifier#ANY_SEQUENCE}. */
    public static final long ANY_SEQUENCE = io.venation.seal.FrameVerifier.ANY_SEQUENCE;

    private final io.venation.seal.FrameVerifier verifier;

    /** Creates a verifier with the arguments of its successor. */
    public FrameVerifier(final FrameKernels kernels, final Suite suite) {
        verifier = new io.venation.seal.FrameVerifier(kernels, suite);
    }

    /** Calls {@link io.venation.seal.FrameVerifier#verify}. */
    public long verify(
            final long address, final long stride, final int count, final long firstSequence, final boolean onLink) {
        return verifier.verify(address, stride, count, firstSequence, onLink);
    }

    /** Calls {@link io.venation.seal.FrameVerifier#reason}. */
    public RejectReason reason(final int index) {
        return RejectReason.ofCode(verifier.reason(index).code());
    }

    /** Calls {@link io.venation.seal.FrameVerifier#payloadLength}. */
    public int payloadLength(final int index) {
        return verifier.payloadLength(index);
    }

    /** Calls {@link io.venation.seal.FrameVerifier#addresses}. */
    public long addresses() {
        return verifier.addresses();
    }

    /** Calls {@link io.venation.seal.FrameVerifier#receipts}. */
    public long receipts() {
        return verifier.receipts();
    }
}
