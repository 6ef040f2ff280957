package io.venation.store;

/**
 * Stores each frame once and finds it by its digest. A second put of the same 12,288 bytes stores nothing. One thread
 * writes.
 */
public interface FrameStore extends FrameSource, FrameSink, AutoCloseable {
    /**
     * Returns whether the store has a frame.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return true if {@link #get} would find the frame.
     */
    boolean contains(long digest);

    /**
     * Returns the number of stored frames.
     *
     * @return ≥ 0.
     */
    long frameCount();

    @Override
    void close();
}
