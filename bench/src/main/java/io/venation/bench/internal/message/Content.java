package io.venation.bench.internal.message;

import org.agrona.DirectBuffer;

/** Makes the message with any number, and checks it later. One thread. Allocates nothing for a message. */
public interface Content {
    /** Returns a message, which is valid until the next call. */
    DirectBuffer numbered(long number);

    /** Checks every byte of a message. */
    void check(long number, DirectBuffer buffer, int offset, int length);

    /** Returns the mean length of the messages, at least 1. */
    int meanLength();
}
