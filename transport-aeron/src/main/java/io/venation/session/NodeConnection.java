package io.venation.session;

import io.venation.codec.session.FailureCode;
import io.venation.security.ConnectionHandler;
import io.venation.security.ConnectionKeys;
import io.venation.security.DatagramKeys;
import io.venation.security.DatagramPeer;
import io.venation.security.KeyNumbers;

/**
 * The connection to one process at another node, as its sessions see it. They continue while the TLS connection is lost,
 * and end when the other node may no longer connect. Thread-safe.
 */
final class NodeConnection implements ConnectionHandler {
    private final DatagramKeys keys;
    private final DatagramPeer peer;
    private volatile boolean isReady;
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
        isReady = true;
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

    /** Returns whether sessions can use the connection. */
    boolean isReady() {
        return isReady;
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
