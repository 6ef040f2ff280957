package io.venation.session;

import io.aeron.Aeron;
import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.internal.codec.session.FailureCode;
import io.venation.security.internal.DatagramKeys;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * The connection to one process at another node, as its sessions see it. They continue while the TLS connection is lost,
 * and end when the other node may no longer connect. Thread-safe.
 */
final class NodeConnection extends PeerConnection {
    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final AtomicLong socketTag = new AtomicLong();
    private final EarlyRequests earlyRequests = new EarlyRequests();

    private volatile boolean hasEnded;
    /** When the server has last refused to replace a connection that it has closed, or null. */
    private volatile Long closedNs;
    /** Reason for the end, or null if a process has closed the connection. Written before the keys are removed. */
    private volatile SessionException failure;

    private NodeConnection(
            final DatagramKeys keys, final int features, final InetSocketAddress server, final Server own) {
        super(keys, features, server, own);
    }

    /**
     * Creates the connection of a client, without keys.
     *
     * @param keys     of the media driver.
     * @param features of {@code TunnelEnd}.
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
    public void onMessage(final DirectBuffer message, final int length) throws IOException {
        earlyRequests.add(message, length);
    }

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        failure = reason == null
                ? null
                : new SessionException(isTemporary ? FailureCode.INTERRUPTED : FailureCode.FAILED, reason);
        super.onEnd(reason, isTemporary);
        hasEnded = true;
    }

    @Override
    public void onClosedByPeer(final long nowNs) {
        closedNs = nowNs;
    }

    /** Returns whether the server has closed the TCP connection after a time, and its last datagrams have had time to arrive. */
    boolean isClosedSince(final long startNs, final NanoClock clock) {
        final Long timeNs = closedNs;
        return timeNs != null && timeNs - startNs > 0 && clock.nanoTime() - timeNs >= LATE_NS;
    }

    /** Returns the setting of the other process, or null if it has no paths. */
    TcpFallback peerFallback() {
        return TcpFallback.of(peerFeatures());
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
        final TcpFallback here = TcpFallback.of(features());
        final TcpFallback there = peerFallback();
        if (here == TcpFallback.ALWAYS && (there == null || there == TcpFallback.NEVER)) {
            throw new SessionException(
                    server + (there == null ? " is a node or has an external media driver" : " has --tcp never")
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
    void sendLater(final byte[] message) {
        Thread.ofPlatform().daemon().name("tls-request").start(() -> trySend(message));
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
