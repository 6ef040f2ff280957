package io.venation.replica.internal;

import io.venation.receipt.Suite;
import io.venation.store.FrameSource;

/**
 * Also receives frames whose seals this process has verified, so that it need not hash them again. A source checks whether the sink of a
 * {@link FrameSource#fetch} has this type.
 */
public interface SealedSink extends FrameSource.Sink {
    /**
     * Receives frames with verified seals. No peer and no other process may be able to change the frames or the receipts from the start of
     * the verification until the method returns. A source that cannot ensure this calls {@link #onFrame} instead.
     *
     * @param indices  of the frames among the requested digests. The sink checks that a frame has the requested digest.
     * @param count    frames, 1..64.
     * @param frames   absolute address of the first frame's 12,288 bytes.
     * @param stride   bytes between frame starts.
     * @param receipts absolute address of {@code count} × 128 bytes: the verified receipts.
     * @param suite    with which the seals were verified.
     */
    void onSealed(int[] indices, int count, long frames, long stride, long receipts, Suite suite);
}
