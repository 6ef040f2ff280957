package io.venation.security.internal;

import java.io.IOException;
import org.agrona.DirectBuffer;

/**
 * Receives the events of the connections to one process at another node. After a new TLS handshake, which replaces a
 * lost or old connection, the same handler receives the new keys.
 *
 * <p>Threads of the connection call the methods, one at a time. Only {@link #onMessage} may block. The other node must then
 * wait too.
 */
public interface ConnectionHandler {
    /**
     * Installs new keys for receiving. The old ones remain valid, because the peer uses them until it has the numbers.
     *
     * @param keys of the new connection.
     * @return the numbers of the keys, unique in this process, for the peer. By default, the handler receives no datagrams.
     */
    default KeyNumbers onConnect(final ConnectionKeys keys) {
        return KeyNumbers.NO_DATAGRAMS;
    }

    /**
     * Starts sending under new keys, because the peer has installed them.
     *
     * @param keys    as in {@link #onConnect}.
     * @param numbers of the keys, for the datagrams of this process.
     */
    default void onReady(final ConnectionKeys keys, final KeyNumbers numbers) {}

    /**
     * Receives the output for messages to the other node. It replaces that of an older connection.
     *
     * @param output of the new connection.
     */
    default void onOpen(final MessageOutput output) {}

    /**
     * Handles a message that is not about the connection itself. Nodes of a network exchange such messages, and a client
     * sends one for each session.
     *
     * @param message contains the message from offset 0 until this method returns.
     * @param length  in bytes.
     * @throws IOException if this node does not accept the message. The connection is then lost.
     */
    default void onMessage(final DirectBuffer message, final int length) throws IOException {
        throw new IOException("the other end sent an unexpected message");
    }

    /**
     * Reports that the connection of a {@link SecureClient} is lost, so messages on it can be lost too. The client then tries to connect
     * again for a minute.
     */
    default void onLost() {}

    /**
     * Removes all keys. This is the last call.
     *
     * @param reason      one line for the user, or null if one of the ends has closed the connection.
     * @param isTemporary whether another connection can succeed although no user changes anything here.
     */
    void onEnd(String reason, boolean isTemporary);
}
