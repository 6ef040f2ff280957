package io.venation.node.internal;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes the messages of a protocol, and its durable state. Any thread. */
public interface MessageCodec {
    /**
     * Encodes a message.
     *
     * @param message of the protocol.
     * @param buffer  receives the message.
     * @param offset  of the first byte.
     * @return length of the encoded message in bytes.
     */
    int encode(Message message, MutableDirectBuffer buffer, int offset);

    /**
     * Decodes a message. It can come from a hostile peer, so the codec limits the memory that it uses.
     *
     * @param buffer contains the message.
     * @param offset of the first byte.
     * @param length of the message in bytes.
     * @return the message.
     * @throws IllegalArgumentException if it is malformed.
     */
    Message decode(DirectBuffer buffer, int offset, int length);
}
