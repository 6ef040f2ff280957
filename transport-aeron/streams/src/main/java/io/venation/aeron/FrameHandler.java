package io.venation.aeron;

import io.venation.receipt.ReceiptFlyweight;

/**
 * Receives frames one by one. Called on the polling thread. If a method throws, the poll rethrows. The frame then
 * counts as consumed, and no other frame is lost.
 */
public interface FrameHandler extends RejectHandler {
    /**
     * Receives a verified frame, in stream order.
     *
     * @param frame    the frame in place, valid only inside the call. It always has 12,288 bytes: the first
     *                 {@link ReceiptFlyweight#payloadLength()} are the message.
     * @param receipt  a copy of its verified receipt, valid only inside the call.
     * @param position stream position after the frame, in bytes: the result of the publication's commit.
     */
    void onFrame(FrameView frame, ReceiptFlyweight receipt, long position);
}
