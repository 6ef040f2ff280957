package io.venation.session;

import io.aeron.Aeron;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.codec.session.FailureCode;
import io.venation.security.ConnectionHandler;
import io.venation.security.ConnectionKeys;
import io.venation.security.DatagramKeys;
import io.venation.security.DatagramPeer;
import io.venation.security.KeyNumbers;
import io.venation.security.MessageOutput;
import io.venation.security.internal.TunnelEnd;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;

/**
 * The connection to one process at another node, as its sessions see it. They continue while the TLS connection is lost,
 * and end when the other node may no longer connect. Thread-safe.
 */
final class NodeConnection implements ConnectionHandler, TunnelEnd {
    /** The server at this end of a connection. Threads of the connection call it. */
    interface Server {
        /** Lets a path use the socket of the server. */
        void attach(NetworkPath path);

        Access access(String node);
    }

    private final DatagramKeys keys;
    private final DatagramPeer peer;
    private final int features;
    /** Null if this end has no paths. */
    private final NetworkPath path;
    /** Null at a client, whose sessions attach the path. */
    private final Server own;

    private final AtomicLong socketTag = new AtomicLong();
    private volatile int peerFeatures;
    private volatile Access access;
    private final EarlyRequests earlyRequests = new EarlyRequests();

    /** Null before the first connection. */
    private volatile MessageOutput output;

    private volatile boolean hasEnded;
    /** Reason for the end, or null if a process has closed the connection. Written before the keys are removed. */
    private volatile SessionException failure;

    private NodeConnection(
            final DatagramKeys keys, final int features, final InetSocketAddress server, final Server own) {
        this.keys = keys;
        this.features = features;
        this.own = own;
        peer = keys.add(own == null);
        path = features == 0 ? null : NetworkPath.withKeys(peer, server);
    }

    /**
     * Creates the connection of a client, without keys.
     *
     * @param keys     of the media driver.
     * @param features of {@link TunnelEnd}.
     * @param server   its UDP address, or null if it has no single one.
     */
    static NodeConnection toServer(final DatagramKeys keys, final int features, final InetSocketAddress server) {
        return new NodeConnection(keys, server == null ? 0 : features, server, null);
    }

    /** Creates the connection of a server, without keys. */
    static NodeConnection toClient(final DatagramKeys keys, final int features, final Server own) {
        return new NodeConnection(keys, features, null, own);
    }

    @Override
    public int features() {
        return features;
    }

    @Override
    public void onFeatures(final int other, final InetSocketAddress address) {
        peerFeatures = other;
        if (path != null) {
            path.onGreeting(features, other, address);
            if (own != null && path.isSupported()) {
                own.attach(path);
            }
        }
    }

    @Override
    public void onTunnel(final Output tunnel) {
        if (path != null) {
            path.onKeys(tunnel);
        }
    }

    @Override
    public void onDatagrams(final DirectBuffer message, final int offset, final int length) throws IOException {
        if (path == null || !path.isSupported()) {
            throw new IOException("the other end sent an unexpected message");
        }
        path.onDatagrams(message, offset, length);
    }

    @Override
    public void onAccessRequest() throws IOException {
        if (own != null) {
            output.send(own.access(peer.node()).encode());
        }
    }

    @Override
    public void onAccessReply(final DirectBuffer message, final int length) throws IOException {
        access = Access.decode(message, length);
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
        if (path != null) {
            path.close();
        }
        hasEnded = true;
    }

    /** Returns the other process, for channels to it. */
    DatagramPeer peer() {
        return peer;
    }

    /** Returns the path to the other process, or null. */
    NetworkPath path() {
        return path;
    }

    /** Returns the answer to {@link Access#request}, or null. */
    Access access() {
        return access;
    }

    /** Returns the setting of the other process, or null if it has no paths. */
    TcpFallback peerFallback() {
        return TcpFallback.of(peerFeatures);
    }

    /** Returns the tag with which all sessions of a client share one socket. */
    long socketTag(final Aeron aeron) {
        return socketTag.updateAndGet(tag -> tag == 0 ? aeron.nextCorrelationId() : tag);
    }

    /**
     * Ends a client's session if one end forces TCP, and the other cannot use it.
     *
     * @param server for the message.
     */
    void requireCommonTransport(final String server) {
        final TcpFallback here = TcpFallback.of(features);
        final TcpFallback there = peerFallback();
        if (here == TcpFallback.ALWAYS && (there == null || there == TcpFallback.NEVER)) {
            throw new SessionException(server + (there == null ? " is an older release" : " has --tcp never")
                    + ", so it takes no data over TCP. Remove --tcp always here");
        }
        if (here == TcpFallback.NEVER && there == TcpFallback.ALWAYS) {
            throw new SessionException(server + " has --tcp always. Remove --tcp never here");
        }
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
