package io.venation.aeron;

/**
 * Receives frames in blocks. Called on the polling thread. If a method throws, the poll rethrows. The block then counts
 * as consumed, and no other frame is lost.
 */
public interface FrameBlockHandler extends RejectHandler {
    /**
     * Receives contiguous verified frames.
     *
     * @param block valid only inside the call.
     */
    void onBlock(FrameBlock block);
}
