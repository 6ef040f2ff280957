package io.venation.message;

import io.venation.receipt.ReceiptFlyweight;

/** Describes the message that a handler is receiving. A flyweight, valid only inside the handler. */
public interface MessageHeader {
    /** Returns the id of the publisher's Aeron session; 0 in a ring or a journal. */
    int sessionId();

    /** Returns the number of the message. Each publication, ring and journal counts from 0, without gaps. */
    long number();

    /** Returns when the publisher packed the end of the message, in ms since 1970. It never decreases. */
    long timeMs();

    /** Returns the verified receipt of the frame in which the message ends. */
    ReceiptFlyweight receipt();

    /**
     * Returns the key, the headers and the timestamp of a message in a journal. Allocates, unless it has none.
     *
     * @throws IllegalArgumentException if the writer has stored malformed attributes.
     */
    default MessageAttributes attributes() {
        return MessageAttributes.NONE;
    }
}
