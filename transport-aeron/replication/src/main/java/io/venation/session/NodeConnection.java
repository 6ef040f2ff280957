package io.venation.session;

import io.venation.codec.session.FailureCode;
import io.venation.security.ConnectionHandler;
import io.venation.security.ConnectionKeys;
import io.venation.security.DatagramKeys;
import io.venation.security.DatagramPeer;
import io.venation.security.KeyNumbers;
import io.venation.security.MessageOutput;
import java.io.IOException;
import org.agrona.DirectBuffer;

/**
 * The connection to one process at another node, as its sessions see it. They continue while the TLS connection is lost,
 * and end when the other node may no longer connect. Thread-safe.
 */
final class NodeConnection implements ConnectionHandler {
    private final DatagramKeys keys;
    private final DatagramPeer peer;
    private final EarlyRequests earlyRequests = new EarlyRequests();

    /** Null before the first connection. */
    private volatile MessageOutput output;

    private volatile boolean hasEnded;
    /** Reason for the end, or null if a process has closed the connection. Written before the keys are removed. */
    private volatile SessionException failure;

    /**
     * Creates a connection without keys.
     *
     * @param keys     of the media driver.
     * @param isServer whether the other process listens.
     */
    NodeConnection(final DatagramKeys keys, final boolean isServer) {
        this.keys = keys;
        peer = keys.add(isServer);
    }

    @Override
    public KeyNumbers onConnect(final ConnectionKeys connected) {
        return keys.accept(peer, connected);
    }

    @Override
    public void onReady(final ConnectionKeys connected, final KeyNumbers numbers) {
        keys.sendUnder(peer, connected, numbers);
    }

    @Override
    public void onOpen(final MessageOutput opened) {
        output = opened;
    }

    @Override
    public void onMessage(final DirectBuffer message, final int length) throws IOException {
        earlyRequests.add(message, length);
    }

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        failure = reason == null
                ? null
                : new SessionException(isTemporary ? FailureCode.INTERRUPTED : FailureCode.FAILED, reason);
        keys.remove(peer);
        hasEnded = true;
    }

    /** Returns the other process, for channels to it. */
    DatagramPeer peer() {
        return peer;
    }

    /** Returns the requests that the other process has sent over TLS. */
    EarlyRequests earlyRequests() {
        return earlyRequests;
    }

    /** Sends an optional message over TLS in the background. */
    void trySend(final byte[] message) {
        final MessageOutput current = output;
        Thread.ofPlatform().daemon().name("tls-request").start(() -> {
            try {
                current.send(message);
            } catch (final IOException _) {
                // the client connects again
            }
        });
    }

    /** Returns whether sessions can use the connection. */
    boolean isReady() {
        return output != null;
    }

    /** Returns whether no datagram can arrive any more. */
    boolean hasEnded() {
        return hasEnded;
    }

    /**
     * Ends a session if the connection has failed.
     *
     * @throws SessionException with the reason.
     */
    void requireNoFailure() {
        if (failure != null) {
            throw new SessionException(failure.code(), failure.getMessage());
        }
    }
}
