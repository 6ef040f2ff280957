package io.venation.store;

/**
 * Reads a store that knows all of its frames, because they are on this machine.
 *
 * <p>One thread.
 */
public interface LocalView extends StoreView {
    /**
     * Returns the number of stored frames.
     *
     * @return ≥ 0.
     */
    long frameCount();

    /**
     * Visits every frame, in the order of slots. The visitor must not write to the store.
     *
     * @param visitor receives the frames.
     */
    void forEach(FrameVisitor visitor);

    /**
     * Returns the current size of the store. Not for the hot path.
     *
     * @return the counts.
     */
    StoreStatistics statistics();
}
