package io.venation.aeron;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.venation.receipt.ReceiptFlyweight;

/**
 * Receives frames one by one and controls the poll. Called on the polling thread. If a method throws, the poll
 * rethrows. The frame then counts as consumed, and no other frame is lost.
 */
public interface ControlledFrameHandler extends RejectHandler {
    /**
     * Receives a verified frame, in stream order.
     *
     * @param frame    the frame in place, valid only inside the call.
     * @param receipt  a copy of its verified receipt, valid only inside the call.
     * @param position stream position after the frame, in bytes.
     * @return {@code ABORT}: end the poll and deliver this frame again (without another verification); {@code BREAK}:
     *     end the poll after this frame; {@code COMMIT}: release the consumed bytes to the sender and continue; {@code
     *     CONTINUE}: continue.
     */
    Action onFrame(FrameView frame, ReceiptFlyweight receipt, long position);
}
