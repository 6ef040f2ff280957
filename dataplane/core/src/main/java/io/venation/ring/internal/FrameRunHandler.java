package io.venation.ring.internal;

/** Receives runs of frames that lie at a fixed stride. The polling thread calls it. */
@FunctionalInterface
public interface FrameRunHandler {
    /**
     * Receives a run. The frames are valid until this method returns.
     *
     * @param address absolute address of the first sealed frame.
     * @param stride  bytes from the start of one sealed frame to the next.
     * @param count   number of frames, ≥ 1.
     */
    void onFrames(long address, long stride, int count);
}
