package io.venation.aeron;

import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;

/** Receives frames with consecutive numbers, starting at any number. Throws if another message arrives. */
final class NumberedReader implements FrameHandler {
    /** Runs in the handler after a frame is counted. */
    Runnable afterwards = () -> {};

    long count;
    /** The expected number of the next frame. */
    long next = -1;

    @Override
    public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
        final long number = frame.buffer().getLong(0);
        if (count > 0 && number != next) {
            throw new AssertionError("number=" + number + ", expected " + next);
        }
        next = number + 1;
        count++;
        afterwards.run();
    }

    @Override
    public void onRejected(final long position, final RejectReason reason) {
        throw new AssertionError("at " + position + ": " + reason.sentence());
    }
}
