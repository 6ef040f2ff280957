package io.venation.security.internal;

import io.venation.internal.Loops;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import io.venation.security.internal.ConnectionInput.Greeting;
import io.venation.security.internal.ConnectionInput.RefusedException;
import io.venation.security.internal.OpenHandshakes.Handshake;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Accepts TLS connections of trusted nodes at the TCP port with the number of the UDP port. Each client process has a
 * {@link ConnectionHandler}, which survives lost connections. Virtual threads serve the clients. Thread-safe.
 */
public final class SecureListener implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** The selector releases closed connections only when it wakes. */
    private static final long SELECT_MS = 1_000;

    private static final int BACKLOG = 1_024;

    /** The media driver gives up a silent peer after the same time. */
    static final long ABSENCE_NS = TimeUnit.SECONDS.toNanos(60);

    /** A TLS record begins with its type, its version, and its length as a big-endian uint16. */
    private static final int RECORD_HEADER_LENGTH = 5;

    private static final int RECORD_LIMIT = 16_384;
    private static final byte HANDSHAKE_RECORD = 22;

    /** The last datagrams of a client can arrive this long after the end of its connection. They may report a failure. */
    static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Largest number of processes of one node that are clients at the same time. */
    public static final int CLIENT_LIMIT = 64;

    /** Identifies a client process. In a network, its handler acts for one key. Elsewhere the key is null, because it can change. */
    private record ClientId(String node, NodeId key, long number) {}

    /** A client process. */
    private static final class Client {
        private final ConnectionHandler handler;
        private SecureConnection connection;
        private boolean isLost;
        private long lostNs;

        private Client(final ConnectionHandler handler) {
            this.handler = handler;
        }
    }

    private final ServerSocketChannel server;
    private final Selector selector;
    private final KeyDirectory keys;
    private final Function<TrustedNode, ConnectionHandler> handlers;
    private final NanoClock clock;
    /** Null if strangers may not connect. */
    private final ToIntFunction<TrustedNode> clientLimits;

    private final OpenHandshakes handshakes = new OpenHandshakes();
    private final Map<ClientId, Client> clients = new HashMap<>();
    private volatile boolean isClosed;

    private SecureListener(
            final ServerSocketChannel server,
            final Selector selector,
            final KeyDirectory keys,
            final Function<TrustedNode, ConnectionHandler> handlers,
            final NanoClock clock,
            final ToIntFunction<TrustedNode> clientLimits) {
        this.server = server;
        this.selector = selector;
        this.keys = keys;
        this.handlers = handlers;
        this.clock = clock;
        this.clientLimits = clientLimits;
    }

    /**
     * Starts to listen.
     *
     * @param address  of the TCP port.
     * @param keys     contains the key of this node and the trusted nodes. Changes take effect within a second.
     * @param handlers creates the handler of a new client process.
     * @param clock    measures all deadlines.
     * @return the listener.
     * @throws IOException if the key or the trusted nodes cannot be read, or the port is in use.
     */
    public static SecureListener open(
            final InetSocketAddress address,
            final KeyDirectory keys,
            final Function<TrustedNode, ConnectionHandler> handlers,
            final NanoClock clock)
            throws IOException {
        return open(address, keys, handlers, clock, null);
    }

    /**
     * Starts to listen, as above. Unknown nodes may connect for some seconds, to ask for admission to a network.
     *
     * @param address         of the TCP port.
     * @param keys            contains the key of this node and the trusted nodes.
     * @param handlers        creates the handler of a new client process. A stranger has no permissions.
     * @param clock           measures all deadlines.
     * @param clientLimits    returns how many processes of a node can be clients at the same time, usually {@link #CLIENT_LIMIT}.
     * @return the listener.
     * @throws IOException if the key or the trusted nodes cannot be read, or the port is in use.
     */
    public static SecureListener open(
            final InetSocketAddress address,
            final KeyDirectory keys,
            final Function<TrustedNode, ConnectionHandler> handlers,
            final NanoClock clock,
            final ToIntFunction<TrustedNode> clientLimits)
            throws IOException {
        keys.key();
        keys.trusted(); // otherwise the listener would refuse all nodes, and not tell why
        final Selector selector = Selector.open();
        ServerSocketChannel server = null;
        try {
            server = ServerSocketChannel.open();
            server.socket().bind(address, BACKLOG);
            server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        } catch (final IOException e) {
            CloseHelper.quietCloseAll(server, selector);
            throw new IOException(
                    "cannot listen at TCP port " + address.getPort() + ": " + e.getMessage()
                            + ". Find the process that uses the port: ss -ltnp 'sport = :" + address.getPort() + "'",
                    e);
        }
        final SecureListener listener = new SecureListener(server, selector, keys, handlers, clock, clientLimits);
        Thread.ofPlatform().daemon().name("tls-accept").start(Loops.lasting(listener::accept));
        // Strangers can keep the carriers of virtual threads busy, and this thread ends their connections.
        Thread.ofPlatform().daemon().name("tls-timer").start(Loops.lasting(listener::watch));
        CarrierWatch.start(() -> listener.isClosed);
        return listener;
    }

    /** Accepts connections until the listener is closed. A connection gets a thread only when it has sent something. */
    private void accept() {
        final List<SelectionKey> ready = new ArrayList<>();
        while (!isClosed) {
            try {
                selector.select(ready::add, SELECT_MS);
                final boolean canAccept = ready.removeIf(key -> key.channel() == server);
                if (!ready.isEmpty()) {
                    ready.forEach(SelectionKey::cancel);
                    // Remove the keys before a thread reads. Otherwise the selector could wait for that thread.
                    selector.selectNow(_ -> {});
                    ready.forEach(key -> Thread.startVirtualThread(
                            () -> serve((SocketChannel) key.channel(), (Handshake) key.attachment())));
                }
                if (canAccept) {
                    acceptNext(); // last, because it fails if too many files are open
                }
            } catch (final IOException | ClosedSelectorException e) {
                LockSupport.parkNanos(INTERVAL_NS); // too many open files; or closed
            }
            ready.clear();
        }
        handshakes.closeOld(clock.nanoTime() + OpenHandshakes.LIFE_NS);
    }

    private void acceptNext() throws IOException {
        final SocketChannel channel = server.accept();
        if (channel != null) {
            final Handshake handshake = handshakes.add(channel.socket(), clock.nanoTime());
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, handshake);
        }
    }

    private void serve(final SocketChannel channel, final Handshake handshake) {
        try (Socket socket = channel.socket()) {
            channel.configureBlocking(true);
            final byte[] start = readHello(socket.getInputStream());
            if (start != null) { // silence and garbage cost no memory for TLS
                socket.setTcpNoDelay(true);
                handshake.isActive(true);
                final PeerCheck peer = new PeerCheck(keys.trusted(), null, clientLimits != null);
                final SecureConnection connection;
                try {
                    connection = new SecureConnection(
                            socket, new ByteArrayInputStream(start), keys.currentKey(), peer, clock);
                } catch (final IOException e) {
                    handshake.isActive(false);
                    if (peer.id() != null && peer.node() == null) {
                        awaitEnd(socket);
                    }
                    return;
                }
                serve(connection, handshake);
            }
        } catch (final IOException e) {
            // the connection is lost; the client connects again
        } finally {
            handshakes.remove(handshake);
        }
    }

    /** Reads the first TLS record. Returns null if it is no handshake, or does not name this protocol. */
    private static byte[] readHello(final InputStream input) throws IOException {
        final byte[] header = input.readNBytes(RECORD_HEADER_LENGTH);
        if (header.length < RECORD_HEADER_LENGTH || header[0] != HANDSHAKE_RECORD) {
            return null;
        }
        final int length = Short.toUnsignedInt(ByteBuffer.wrap(header).getShort(RECORD_HEADER_LENGTH - Short.BYTES));
        if (length > RECORD_LIMIT) {
            return null;
        }
        final byte[] body = input.readNBytes(length);
        return new String(body, StandardCharsets.ISO_8859_1).contains(SecureConnection.PROTOCOL)
                ? ByteBuffer.allocate(header.length + body.length)
                        .put(header)
                        .put(body)
                        .array()
                : null;
    }

    /** Waits until a refused client has read the reason. The system may discard it if this end closes first. */
    private static void awaitEnd(final Socket socket) throws IOException {
        socket.shutdownOutput();
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private void serve(final SecureConnection connection, final Handshake handshake) throws IOException {
        final Greeting greeting = connection.input().readGreeting();
        final ClientId id = new ClientId(
                connection.peer(),
                clientLimits == null ? null : connection.node().id(),
                greeting.clientId());
        try {
            recordNewKey(connection);
            if (!admit(connection.node(), handshake)) {
                return; // the next attempt of the client learns the reason
            }
            greet(id, connection, greeting);
            final String reason = connection.input().readEnd(client(id));
            LockSupport.parkNanos(LATE_NS);
            onEnd(id, connection, reason.isEmpty() ? null : id.node + " " + reason, false);
        } catch (final RefusedException e) {
            connection.end(e.getMessage());
        } finally {
            onLoss(id, connection);
        }
    }

    /**
     * Compares a node with the list of trusted nodes again, because a client can delay its handshake. Ends the deadline of the handshake
     * if the node is trusted.
     *
     * @param accepted as it was when TLS checked its key.
     * @return false if the node has since been removed or renamed, or has lost a permission.
     */
    private boolean admit(final TrustedNode accepted, final Handshake handshake) throws IOException {
        final TrustedNodes trusted = keys.trusted();
        final TrustedNode node = trusted.find(accepted.id());
        if (node == null) { // a stranger keeps its short deadline
            return clientLimits != null && accepted.permissions().isEmpty() && !trusted.isRefused(accepted.id());
        }
        handshakes.remove(handshake);
        final boolean isOwn = node.id().equals(keys.currentKey().id());
        if (clientLimits == null || isOwn || !node.permissions().isEmpty()) { // anybody can become a guest of a network
            handshakes.remember(handshake, node.name());
        }
        return node.name().equals(accepted.name()) && node.permissions().containsAll(accepted.permissions());
    }

    private void recordNewKey(final SecureConnection connection) throws RefusedException {
        try {
            connection.recordNewKey(keys);
        } catch (final IOException e) { // the user of the client replaces keys, and must learn of the problem
            throw new RefusedException(
                    "cannot record the new key of this node: its disk is full, or it may not write the list of keys");
        }
    }

    private void greet(final ClientId id, final SecureConnection connection, final Greeting greeting)
            throws IOException {
        connection.sendGreeting(connect(id, connection)); // without the lock, because it can block
        synchronized (this) {
            final Client client = clients.get(id);
            if (client == null || client.connection != connection) {
                throw new IOException("closed");
            }
            connection.open(client.handler, greeting);
        }
    }

    /** Makes a connection the current one of its client. Returns the greeting of this end. */
    private synchronized Greeting connect(final ClientId id, final SecureConnection connection) throws IOException {
        if (isClosed) {
            throw new IOException("closed");
        }
        final Client earlier = clients.get(id);
        if (clientLimits != null
                && earlier != null
                && !connection
                        .node()
                        .permissions()
                        .containsAll(earlier.connection.node().permissions())) {
            earlier.connection.drop(); // its handler still has the old permissions
            onEnd(id, earlier.connection, id.node + " has lost a permission", true);
        }
        final int limit = clientLimits == null ? CLIENT_LIMIT : clientLimits.applyAsInt(connection.node());
        if (!clients.containsKey(id)
                && clients.keySet().stream()
                                .filter(other -> other.node.equals(id.node))
                                .count()
                        >= limit) {
            throw new RefusedException("serves " + limit + " processes of this node, which is its limit. Try"
                    + " again when others have ended");
        }
        final Client client = clients.computeIfAbsent(id, ignored -> new Client(handlers.apply(connection.node())));
        if (client.connection != null) {
            client.connection.drop();
        }
        client.connection = connection;
        client.isLost = false;
        return Greeting.of(id.number, client.handler.onConnect(connection), client.handler);
    }

    private synchronized ConnectionHandler client(final ClientId id) throws IOException {
        final Client client = clients.get(id);
        if (client == null) {
            throw new IOException("closed");
        }
        return client.handler;
    }

    private synchronized void onEnd(
            final ClientId id, final SecureConnection connection, final String reason, final boolean isTemporary) {
        final Client client = clients.get(id);
        if (client != null && client.connection == connection) {
            clients.remove(id);
            client.handler.onEnd(reason, isTemporary);
        }
    }

    /** Records the loss of a connection. Does nothing if it has ended. */
    private synchronized void onLoss(final ClientId id, final SecureConnection connection) {
        final Client client = clients.get(id);
        if (client != null && client.connection == connection) {
            client.isLost = true;
            client.lostNs = clock.nanoTime();
        }
    }

    /** Checks all deadlines until the listener is closed. */
    private void watch() {
        long checkedNs = clock.nanoTime() - CHECK_INTERVAL_NS;
        while (!isClosed) {
            final long nowNs = clock.nanoTime();
            handshakes.closeOld(nowNs);
            if (nowNs - checkedNs >= CHECK_INTERVAL_NS) {
                checkedNs = nowNs;
                check(nowNs, keys.trustedOrNone(), keys.currentKey().id());
            }
            LockSupport.parkNanos(INTERVAL_NS);
        }
    }

    private synchronized void check(final long nowNs, final TrustedNodes trusted, final NodeId ownId) {
        for (final Map.Entry<ClientId, Client> entry : List.copyOf(clients.entrySet())) {
            final String name = entry.getKey().node;
            final Client client = entry.getValue();
            final SecureConnection connection = client.connection;
            if (!connection.check(nowNs, trusted, ownId)) {
                onEnd(entry.getKey(), connection, trusted.removal(name), false);
                Thread.startVirtualThread(connection::endRemoved); // the other end can be gone at once
            } else if (client.isLost && nowNs - client.lostNs >= ABSENCE_NS) {
                onEnd(entry.getKey(), connection, name + ": connection lost", true);
            }
        }
    }

    /** Returns the TCP port. */
    public int port() {
        return server.socket().getLocalPort();
    }

    /** Returns the number of connections whose other end has not proved that it is a trusted node. */
    public int handshakeCount() {
        return handshakes.count();
    }

    /** Closes the port and all connections. Clients try to connect again. */
    @Override
    public synchronized void close() {
        isClosed = true;
        CloseHelper.quietCloseAll(server, selector);
        for (final Client client : clients.values()) {
            client.connection.drop();
            client.handler.onEnd(null, false);
        }
        clients.clear();
    }
}
