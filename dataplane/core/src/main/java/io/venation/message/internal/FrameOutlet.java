package io.venation.message.internal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.ResultCode;

/** Takes the sealed frames of a {@link MessageSender}. Except for {@link #state}, one thread at a time calls it. */
public interface FrameOutlet {
    /** Returns 0, or the negative {@link ResultCode} with which the sender refuses messages. Any thread, for each message. */
    long state();

    /**
     * Takes the first frames of a run. The sender passes the others again later.
     *
     * @param address of the first sealed frame. The frames are {@link SealedFrameLayout#STRIDE} bytes apart.
     * @param count   frames, ≥ 1.
     * @return the number of frames taken, 0..count.
     */
    int append(long address, int count);

    /** Reports that the frames taken so far contain all messages with tickets up to this one. */
    default void onSent(final long ticket) {}
}
