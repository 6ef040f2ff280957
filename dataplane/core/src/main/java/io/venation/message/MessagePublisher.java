package io.venation.message;

import io.venation.seal.ResultCode;
import org.agrona.DirectBuffer;

/**
 * Accepts messages from any threads, and keeps the order of each thread. An accepted message needs no further call.
 *
 * <p>A result is a <i>ticket</i> or a negative {@link ResultCode}. Tickets are positive and grow in the order of the messages, like
 * Aeron's positions. After a negative result, nothing of the message is sent.
 */
public interface MessagePublisher {
    /**
     * Copies a message and publishes it.
     *
     * @param buffer contains the message.
     * @param offset of its first byte.
     * @param length bytes, 0..{@link #maxMessageLength()}.
     * @return a ticket, or a negative {@link ResultCode}.
     * @throws IllegalArgumentException  if the length is out of range.
     * @throws IndexOutOfBoundsException if the buffer is too short.
     */
    long offer(DirectBuffer buffer, int offset, int length);

    /**
     * Claims space for a message, which the caller writes in place.
     *
     * @param length bytes, 0..{@link #maxMessageLength()}.
     * @param claim  receives the space.
     * @return a ticket, or a negative {@link ResultCode}.
     * @throws IllegalArgumentException if the length is out of range.
     * @throws IllegalStateException    if the claim is still open.
     */
    long tryClaim(int length, MessageClaim claim);

    /** Returns the bytes of the longest message that this publisher accepts. */
    int maxMessageLength();
}
