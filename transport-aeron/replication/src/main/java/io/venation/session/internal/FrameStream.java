package io.venation.session.internal;

import org.agrona.DirectBuffer;

/** Carries the bytes of frames from one end of a session to the other. One thread. */
public interface FrameStream {
    /** Receives parts of the stream. */
    @FunctionalInterface
    interface FrameBytes {
        /** Returns false to get the same part again in the next poll. */
        boolean onBytes(DirectBuffer buffer, int offset, int length);
    }

    /** Appends bytes. Returns false if the receiver must read first, and throws if it is gone. */
    boolean offerFrames(DirectBuffer buffer, int offset, int length);

    /** Returns the bytes that fit into one datagram. */
    int fragmentLength();

    /** Returns how many bytes the stream can take now. */
    long frameWindow();

    /** Passes the arrived parts to a receiver, which is the same in each call. */
    void pollFrames(FrameBytes receiver);
}
