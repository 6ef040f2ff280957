package io.venation.security.internal;

import java.io.IOException;

/** Sends messages to the process at the other end of a connection. Thread-safe. */
@FunctionalInterface
public interface MessageOutput {
    /**
     * Sends a message. Waits if the other end is slow.
     *
     * @param message starts with an SBE header of any schema, except that of the connection itself. At most 65,535 bytes.
     * @throws IOException if the connection is lost.
     */
    void send(byte[] message) throws IOException;
}
