package io.venation.message;

import org.agrona.DirectBuffer;

/** Receives messages on the polling thread. If it throws, the poll rethrows, and the next poll continues after that message. */
@FunctionalInterface
public interface MessageHandler {
    /**
     * Receives a whole, verified message, in the order of its publisher.
     *
     * @param buffer contains the message, valid only inside the call.
     * @param offset of the first byte.
     * @param length bytes, ≥ 0.
     * @param header valid only inside the call.
     */
    void onMessage(DirectBuffer buffer, int offset, int length, MessageHeader header);
}
