package io.venation.message;

import org.agrona.DirectBuffer;

/** Receives messages and controls the poll. If it throws, the poll rethrows, and the next poll continues after that message. */
@FunctionalInterface
public interface ControlledMessageHandler {
    /** Tells the poll how to continue. */
    enum Action {
        /** End the poll. A later poll delivers this message again. */
        ABORT,
        /** End the poll after this message. */
        BREAK,
        /** Continue with the next message. */
        CONTINUE
    }

    /**
     * Receives a whole, verified message, in the order of its publisher.
     *
     * @param buffer contains the message, valid only inside the call.
     * @param offset of the first byte.
     * @param length bytes, ≥ 0.
     * @param header valid only inside the call.
     * @return how to continue.
     */
    Action onMessage(DirectBuffer buffer, int offset, int length, MessageHeader header);
}
