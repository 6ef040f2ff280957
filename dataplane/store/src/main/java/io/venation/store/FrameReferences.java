package io.venation.store;

import java.util.function.LongConsumer;

/**
 * Finds the frames to which the roots of a store refer, directly or through other frames. The store treats frames as
 * bytes, so the code that builds structures from frames provides this.
 */
@FunctionalInterface
public interface FrameReferences {
    /** No frame refers to another one: a sweep keeps only pinned frames. */
    FrameReferences NONE = (store, reached) -> {};

    /**
     * Visits the frames that a sweep must keep. An exception ends the sweep, and nothing is freed.
     *
     * @param store   contains the roots.
     * @param reached takes the absolute address of each 32-byte digest. It can take a digest several times, and the
     *                digests of roots, which the sweep keeps anyway.
     */
    void visit(StoreView store, LongConsumer reached);
}
