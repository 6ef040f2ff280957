package io.venation.store;

/**
 * Stores frames, in a local store or over a connection to a remote one.
 *
 * <p>One thread.
 */
public interface FrameSink {
    /** The maximum number of frames per {@link #put}. */
    int MAX_COUNT = 64;

    /**
     * Hashes frames and stores the new ones.
     *
     * @param frames  absolute address of the first frame's 12,288 bytes. The frames are copied.
     * @param stride  bytes between frame starts, ≥ 12,288.
     * @param count   frames, 0..{@link #MAX_COUNT}. Use a multiple of 16 to fill all lanes of the kernels.
     * @param digests absolute address of {@code count} × 32 bytes, to which the digests are written.
     * @return a mask of the new frames: bit i is 0 if frame i was already stored.
     */
    long put(long frames, long stride, int count, long digests);
}
