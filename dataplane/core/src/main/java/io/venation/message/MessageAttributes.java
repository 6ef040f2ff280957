package io.venation.message;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Contains what a record of a Kafka client has besides its value. The buffers are copies, so they stay valid after the handler.
 *
 * @param timestampMs that the producer has set, in ms since 1970; or {@link #NO_TIMESTAMP}.
 * @param key         null if the message has none.
 * @param headers     in the producer's order. A name can repeat.
 * @param isNull      whether the value is null. A handler then gets no bytes.
 */
public record MessageAttributes(long timestampMs, ByteBuffer key, List<Header> headers, boolean isNull) {
    /** Means that a message has no timestamp of its own. */
    public static final long NO_TIMESTAMP = Long.MIN_VALUE;

    /** The attributes of a message that has only a value. */
    public static final MessageAttributes NONE = new MessageAttributes(NO_TIMESTAMP, null, List.of(), false);

    /**
     * One header of a message.
     *
     * @param name  not null.
     * @param value can be null.
     */
    public record Header(String name, ByteBuffer value) {}
}
