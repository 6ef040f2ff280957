package io.venation.store;

/** Receives the frames of a store one by one. */
@FunctionalInterface
public interface FrameVisitor {
    /**
     * Receives a frame. All three addresses are read-only.
     *
     * @param digest  absolute address of the 32-byte digest.
     * @param receipt absolute address of the 128-byte receipt, or 0 if the store keeps no receipts.
     * @param frame   absolute address of the 12,288 bytes.
     */
    void onFrame(long digest, long receipt, long frame);
}
