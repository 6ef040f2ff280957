package io.venation.replica;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The other side of a reconciliation, in this process or elsewhere. A {@code SetReconciler} there answers the messages.
 */
@FunctionalInterface
public interface ReconciliationPeer {
    /**
     * Sends a message to the peer and returns its answer.
     *
     * @param message contains the message.
     * @param offset  start of the message.
     * @param length  bytes of the message, at most {@code SetReconciler.MAX_MESSAGE_LIMIT}.
     * @param answer  buffer for up to {@code SetReconciler.MAX_MESSAGE_LIMIT} bytes. It must not be the message's own.
     * @return bytes of the answer, 0 if the reconciliation is complete.
     */
    int answer(DirectBuffer message, int offset, int length, MutableDirectBuffer answer);
}
