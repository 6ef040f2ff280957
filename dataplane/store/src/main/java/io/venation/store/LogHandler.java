package io.venation.store;

/**
 * Receives the changes of a store in order, on the thread that polls. Addresses are valid until the method returns. If
 * a method throws, the next poll repeats the same change.
 */
public interface LogHandler {
    /**
     * Reports a put of a new frame.
     *
     * @param sequence of the record, ≥ 0.
     * @param digest   absolute address of the 32-byte digest.
     * @param receipt  absolute address of the 128-byte receipt, or 0 if the log does not contain receipts, like those
     *                 of a served store and of a store in memory.
     */
    default void onPut(final long sequence, final long digest, final long receipt) {}

    /**
     * Reports that a frame was pinned. A frame can have several pins.
     *
     * @param sequence of the record.
     * @param digest   absolute address of the 32-byte digest.
     */
    default void onPin(final long sequence, final long digest) {}

    /**
     * Reports that one pin was removed.
     *
     * @param sequence of the record.
     * @param digest   absolute address of the 32-byte digest.
     */
    default void onUnpin(final long sequence, final long digest) {}

    /**
     * Reports that a frame was freed.
     *
     * @param sequence of the record.
     * @param digest   absolute address of the 32-byte digest.
     */
    default void onFree(final long sequence, final long digest) {}

    /**
     * Reports that a frame was damaged and is no longer returned.
     *
     * @param sequence of the record.
     * @param digest   absolute address of the 32-byte digest.
     */
    default void onQuarantine(final long sequence, final long digest) {}

    /**
     * Reports that roots may have been lost, or that the owner has confirmed the roots.
     *
     * @param sequence of the record.
     * @param areKnown whether the owner has confirmed the roots.
     */
    default void onRoots(final long sequence, final boolean areKnown) {}
}
