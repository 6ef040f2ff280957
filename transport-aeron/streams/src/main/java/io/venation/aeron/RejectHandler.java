package io.venation.aeron;

import io.venation.seal.RejectReason;

/** Receives reports of rejected messages. Called on the polling thread. */
public interface RejectHandler {
    /**
     * Reports a frame that failed verification, or a message that is no frame. It is counted and never delivered.
     *
     * @param position stream position after the message, in bytes.
     * @param reason   the first rule that the message violates.
     */
    void onRejected(long position, RejectReason reason);
}
