package io.venation.security.internal;

import io.venation.internal.Loops;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import io.venation.security.internal.ConnectionInput.Greeting;
import io.venation.security.internal.ConnectionInput.RefusedException;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps a TLS connection from this process to a {@link SecureListener}. If the connection is lost, and once a day, the
 * client connects again, so the {@link ConnectionHandler} receives new keys. Two threads do all work. Thread-safe.
 */
public final class SecureClient implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Longest pause between two attempts. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** Time for the first connection. */
    private static final int CONNECT_MS = 4_000;

    private static final long CONNECT_NS = TimeUnit.MILLISECONDS.toNanos(CONNECT_MS);
    /** Time for an attempt, if a stranger answers with one byte after the other. */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(5);

    /** Streams end after 10 s without a datagram. If they use the connection, a new one must replace it before that. */
    private static final long TUNNEL_SILENCE_NS = TimeUnit.SECONDS.toNanos(4);

    private static final long CONNECTION_LIFE_NS = TimeUnit.DAYS.toNanos(1);

    /** Reports that another attempt would fail too. */
    private static final class RefusalException extends IOException {
        private static final long serialVersionUID = 1L;

        RefusalException(final String message) {
            super(message);
        }
    }

    /** Address of this end; null if the system chooses it. */
    private final InetAddress source;

    private final String host;
    private final int port;
    private final String name;
    /** The only node to accept, or null before the first connection if all trusted nodes are accepted. */
    private String expectedNode;

    private final KeyDirectory keys;
    private final ConnectionHandler handler;
    private final NanoClock clock;
    private final long clientId = new SecureRandom().nextLong();

    /** The socket of the current attempt or connection. */
    private volatile Socket socket;

    /** The last socket that the timer has closed, or null. */
    private volatile Socket expired;

    /** The last connection, or null before the first one. */
    private volatile SecureConnection connection;

    private volatile boolean isConnected;

    /** The end of the last connection, or the start of the first attempt. */
    private long lostNs;
    /** Whether the other end has closed the last connection. */
    private boolean isClosedByPeer;

    /** The next pause is shorter. */
    private long pauseLimitNs = INTERVAL_NS;

    /** The reason for the user if the listener is no longer trusted, otherwise null. */
    private volatile String removal;

    private volatile boolean isClosed;

    private SecureClient(
            final InetAddress source,
            final String host,
            final int port,
            final String expectedNode,
            final KeyDirectory keys,
            final ConnectionHandler handler,
            final NanoClock clock) {
        this.source = source;
        this.host = host;
        this.port = port;
        this.name = HostAddresses.text(host, port);
        this.expectedNode = expectedNode;
        this.keys = keys;
        this.handler = handler;
        this.clock = clock;
        this.lostNs = clock.nanoTime();
    }

    /**
     * Starts to connect and returns at once.
     *
     * @param host         name or address of the listener.
     * @param port         of the listener.
     * @param expectedNode name of the only trusted node to accept, or null for all.
     * @param keys         contains the key of this node and the trusted nodes. Changes take effect within a second.
     * @param handler      receives the keys, or the reason if no connection is possible.
     * @param clock        measures all deadlines.
     * @return the client.
     * @throws IOException if the key cannot be read.
     */
    public static SecureClient open(
            final String host,
            final int port,
            final String expectedNode,
            final KeyDirectory keys,
            final ConnectionHandler handler,
            final NanoClock clock)
            throws IOException {
        return open(null, host, port, expectedNode, keys, handler, clock);
    }

    /**
     * Starts to connect and returns at once, as above.
     *
     * @param source       address of this machine from which to connect, or null if the system chooses it.
     * @param host         name or address of the listener.
     * @param port         of the listener.
     * @param expectedNode name of the only trusted node to accept, or null for all.
     * @param keys         contains the key of this node and the trusted nodes.
     * @param handler      receives the keys, or the reason if no connection is possible.
     * @param clock        measures all deadlines.
     * @return the client.
     * @throws IOException              if the key cannot be read.
     * @throws IllegalArgumentException if the port is invalid.
     */
    public static SecureClient open(
            final InetAddress source,
            final String host,
            final int port,
            final String expectedNode,
            final KeyDirectory keys,
            final ConnectionHandler handler,
            final NanoClock clock)
            throws IOException {
        return new SecureClient(source, host, port, expectedNode, keys, handler, clock).start(null);
    }

    /**
     * Starts to connect and returns at once, as above.
     *
     * @param host         name or address of the listener.
     * @param port         of the listener.
     * @param early        a TCP connection to the listener for the first attempt, or null.
     * @param expectedNode name of the only trusted node to accept, or null for all.
     * @param keys         contains the key of this node and the trusted nodes.
     * @param handler      receives the keys, or the reason if no connection is possible.
     * @param clock        measures all deadlines.
     * @return the client.
     * @throws IOException if the key cannot be read.
     */
    public static SecureClient open(
            final String host,
            final int port,
            final EarlySocket early,
            final String expectedNode,
            final KeyDirectory keys,
            final ConnectionHandler handler,
            final NanoClock clock)
            throws IOException {
        return new SecureClient(null, host, port, expectedNode, keys, handler, clock).start(early);
    }

    private SecureClient start(final EarlySocket early) throws IOException {
        InetSocketAddress.createUnresolved(host, port); // checks the port
        keys.key();
        // The JVM polls the sockets of virtual threads in a native method, and then takes 0.3 s longer to exit.
        final AtomicReference<EarlySocket> first = new AtomicReference<>(early);
        Thread.ofPlatform().daemon().name("tls-client").start(Loops.lasting(() -> run(first.getAndSet(null))));
        Thread.ofPlatform().daemon().name("tls-timer").start(Loops.lasting(this::watch));
        SecureConnection.prepare();
        return this;
    }

    /** Connects again and again until another attempt is useless. */
    private void run(final EarlySocket first) {
        EarlySocket early = first == null ? null : first.ifRecent(clock.nanoTime());
        String reason = null;
        boolean isTemporary = false;
        for (boolean isFirst = true; !isClosed && reason == null; isFirst = false) {
            try (Socket attempt = early == null ? new Socket() : early.socket()) {
                socket = attempt;
                if (!isClosed) { // otherwise close() has not seen this socket
                    if (early == null) {
                        connect(attempt);
                    } else {
                        early.await(CONNECT_MS);
                    }
                    use(attempt);
                }
            } catch (final RefusalException e) {
                reason = e.getMessage();
            } catch (final IOException e) {
                reason = onLoss(e, isFirst && socket != null && socket.isConnected());
                isTemporary = removal == null;
            }
            early = null;
        }
        final boolean wasClosed = isClosed;
        isClosed = true; // stops the timer
        if (wasClosed) {
            LockSupport.parkNanos(SecureListener.LATE_NS); // the driver sends the last messages of the sessions
        }
        handler.onEnd(wasClosed ? null : reason, isTemporary);
    }

    private void connect(final Socket attempt) throws IOException {
        final InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new IOException("unknown host");
        }
        if (source != null) {
            attempt.bind(new InetSocketAddress(source, 0));
        }
        attempt.connect(address, CONNECT_MS);
    }

    /** Makes the handshake, and reads until the connection ends. */
    private void use(final Socket attempt) throws IOException {
        attempt.setTcpNoDelay(true);
        attempt.setSoTimeout(CONNECT_MS);
        final SecureConnection connected = authenticate(attempt);
        connected.recordNewKey(keys);
        expectedNode = connected.peer(); // the handler continues with the same node only
        connected.sendGreeting(Greeting.of(clientId, handler.onConnect(connected), handler));
        final Greeting greeting = readGreeting(connected);
        attempt.setSoTimeout(0); // from now on, the timer detects a lost connection
        connection = connected;
        isConnected = true;
        pauseLimitNs = INTERVAL_NS;
        connected.open(handler, greeting);
        final String reason;
        try {
            reason = connected.input().readEnd(handler);
        } catch (final IOException e) {
            isClosedByPeer = !attempt.isClosed();
            throw e;
        }
        throw new RefusalException(name + " " + reason);
    }

    private SecureConnection authenticate(final Socket attempt) throws IOException {
        final TrustedNodes trusted = keys.trusted();
        final PeerCheck peer = new PeerCheck(trusted, expectedNode, false);
        try {
            return new SecureConnection(attempt, null, keys.currentKey(), peer, clock);
        } catch (final IOException e) {
            if (peer.id() == null || peer.node() != null) {
                throw e;
            }
            if (connection != null) { // a stranger must not end running sessions
                throw new IOException("node " + peer.id() + " answers instead of " + expectedNode, e);
            }
            final String id = name + " is node " + peer.id();
            final TrustedNode other = trusted.find(peer.id());
            final String compare = ". Compare this id with `venation keys` on that machine, then: ";
            final String trust = " " + peer.id() + keys.option();
            throw new RefusalException(
                    expectedNode == null
                            ? id + ", which is not trusted here" + compare + "venation keys trust NAME" + trust
                            : other == null
                                    ? id + ", not " + expectedNode + compare + "venation keys remove " + expectedNode
                                            + keys.option() + " && venation keys trust " + expectedNode + trust
                                    : name + " is " + other.name() + ", not " + expectedNode
                                            + ". Compare the addresses: venation keys list" + keys.option());
        }
    }

    /** Reads the first message of the listener, or its refusal: a client finishes the handshake before the listener. */
    private Greeting readGreeting(final SecureConnection connected) throws IOException {
        try {
            return connected.input().readGreeting();
        } catch (final SSLException e) {
            if (e.getMessage().contains("certificate")) {
                throw new RefusalException(
                        name + " does not trust this node. On that machine: venation keys trust NAME "
                                + keys.currentKey().id() + " --allow PERMISSIONS");
            }
            throw e;
        }
    }

    /**
     * Waits for the next attempt, for a random time. The listener closes handshakes if too many are open, so clients that
     * have started together must not return together. Returns the reason if there is no other attempt.
     *
     * @param isFirstHandshake whether the first attempt has reached the listener. Another one then follows, even if the time is over. On a
     *                         busy machine, the two JVMs can need all of it to load the classes of TLS.
     */
    private String onLoss(final IOException failure, final boolean isFirstHandshake) {
        final long nowNs = clock.nanoTime();
        if (isConnected) {
            isConnected = false;
            lostNs = nowNs;
            if (removal == null && !isClosed) { // otherwise the handler receives the reason at once
                handler.onLost();
            }
        } else if (isClosedByPeer && handler instanceof final TunnelEnd end) {
            isClosedByPeer = false;
            end.onClosedByPeer(nowNs);
        }
        if (removal != null) {
            return removal;
        }
        if (!isFirstHandshake && nowNs - lostNs >= (connection == null ? CONNECT_NS : SecureListener.ABSENCE_NS)) {
            if (failure instanceof RefusedException) {
                return name + " " + failure.getMessage();
            }
            final String cause = failure instanceof EOFException ? "closed by the other end" : failure.getMessage();
            final String problem = expired == socket ? "the attempt took too long" : cause;
            return name + ": no TLS connection: " + problem
                    + ". Check that the command there runs, without --open, and that its TCP port is reachable";
        }
        if (!isClosed) {
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(pauseLimitNs));
            pauseLimitNs = Math.min(2 * pauseLimitNs, PAUSE_NS);
        }
        return null;
    }

    /** Checks the socket and the last connection until the client is closed. */
    private void watch() {
        long startNs = clock.nanoTime();
        long checkedNs = startNs - CHECK_INTERVAL_NS; // the connection can be older than this thread
        Socket checked = null;
        while (!isClosed) {
            LockSupport.parkNanos(isConnected ? CHECK_INTERVAL_NS : INTERVAL_NS); // an idle node has many connections
            final long nowNs = clock.nanoTime();
            final Socket current = socket;
            if (current != checked) {
                checked = current;
                startNs = nowNs;
            }
            if (nowNs - startNs >= (isConnected ? CONNECTION_LIFE_NS : ATTEMPT_NS)) {
                expired = current;
                CloseHelper.quietClose(current);
            }
            final SecureConnection last = connection;
            if (last != null && nowNs - checkedNs >= CHECK_INTERVAL_NS) { // its keys remain valid if it is lost
                checkedNs = nowNs;
                if (handler instanceof final TunnelEnd tunnel
                        && tunnel.carriesStreams()
                        && nowNs - last.input().heardNs() > TUNNEL_SILENCE_NS) {
                    last.drop();
                }
                final TrustedNodes trusted = keys.trustedOrNone();
                if (!last.check(nowNs, trusted, keys.currentKey().id())) {
                    removal = trusted.removal(name);
                    last.endRemoved();
                    CloseHelper.quietClose(current);
                }
            }
        }
    }

    /** Ends the connection. The listener then removes the keys of this process. Waits up to two seconds for a slow listener. */
    @Override
    public void close() {
        isClosed = true;
        final SecureConnection current = connection;
        if (current != null) {
            current.end("");
        }
        CloseHelper.quietClose(socket);
    }
}
