package io.venation.session;

import io.aeron.Image;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.EarlySocket;
import io.venation.security.internal.SecureClient;
import io.venation.security.internal.SecureListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * Authenticates the nodes that this process talks to, and encrypts its sessions. Each pair of processes has one TLS
 * connection. All sessions between them use its keys. The last of these sessions closes it. Thread-safe.
 *
 * <p>Close the sessions before this object.
 */
public final class NodeConnections implements AutoCloseable {
    /** A listener, and the way to it. The node is null if any trusted node may listen there. */
    private record Listener(InetSocketAddress address, String node, InetSocketAddress udpAddress, String replyChannel) {
        static Listener of(final SessionEndpoint endpoint) {
            return new Listener(
                    endpoint.address(), endpoint.node(), PathChannels.server(endpoint), endpoint.replyChannel());
        }
    }

    /** The connection to a listener. */
    private static final class Server {
        private final NodeConnection connection;
        private final SecureClient client;
        private int sessionCount;

        private Server(final NodeConnection connection, final SecureClient client) {
            this.connection = connection;
            this.client = client;
        }
    }

    private final DatagramKeys datagramKeys;
    private final KeyDirectory keys;
    private final NanoClock clock;
    private final TcpFallback tcp;
    private final Map<Listener, Server> servers = new HashMap<>();
    private final Map<DatagramPeer, NodeConnection> clients = new ConcurrentHashMap<>();
    /** Null before {@link #launchDriver}. */
    private volatile EmbeddedDriver driver;

    /**
     * Creates an object without connections.
     *
     * @param driver of all sessions.
     * @param keys   contains the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param clock  measures all deadlines.
     */
    public NodeConnections(final EmbeddedDriver driver, final KeyDirectory keys, final NanoClock clock) {
        this(driver, keys, clock, TcpFallback.ofProperties());
    }

    /**
     * Creates an object without connections, as above.
     *
     * @param driver of all sessions.
     * @param keys   contains the key of this node and the trusted nodes.
     * @param clock  measures all deadlines.
     * @param tcp    when the sessions use TCP.
     */
    public NodeConnections(
            final EmbeddedDriver driver, final KeyDirectory keys, final NanoClock clock, final TcpFallback tcp) {
        this(driver.keys(), keys, clock, tcp);
        this.driver = driver;
    }

    private NodeConnections(
            final DatagramKeys datagramKeys, final KeyDirectory keys, final NanoClock clock, final TcpFallback tcp) {
        this.tcp = tcp;
        this.datagramKeys = datagramKeys;
        this.keys = keys;
        this.clock = clock;
    }

    /**
     * Starts to connect to a listener, and returns at once. The caller then starts the driver with {@link #launchDriver}.
     * Both take long, so they run at the same time.
     *
     * @param endpoint of the first session.
     * @param early    a TCP connection to its listener, or null.
     * @param keys     contains the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param clock    measures all deadlines.
     * @param tcp      when the sessions use TCP.
     * @return the connections.
     */
    public static NodeConnections begin(
            final SessionEndpoint endpoint,
            final EarlySocket early,
            final KeyDirectory keys,
            final NanoClock clock,
            final TcpFallback tcp) {
        final NodeConnections connections = new NodeConnections(new DatagramKeys(), keys, clock, tcp);
        connections.servers.put(Listener.of(endpoint), connections.open(endpoint, early));
        return connections;
    }

    /**
     * Starts the driver of all sessions.
     *
     * @param options   as for {@link EmbeddedDriver#launch(LineOptions, long)}.
     * @param silenceNs after which a stream ends.
     * @return the driver, which the caller closes.
     * @throws IOException if there is no space for its files.
     */
    public EmbeddedDriver launchDriver(final LineOptions options, final long silenceNs) throws IOException {
        driver = EmbeddedDriver.launch(options, silenceNs, datagramKeys, null);
        return driver;
    }

    /**
     * Returns the connection to a listener, which may not be ready yet, for a session. Opens it if there is none. The
     * session must {@link #release} it.
     */
    synchronized NodeConnection connect(final SessionEndpoint endpoint) {
        final Listener listener = Listener.of(endpoint);
        Server server = servers.get(listener);
        final boolean isNew = server != null && server.sessionCount == 0; // its first session reports a failure
        if (server == null || !isNew && server.connection.hasEnded()) {
            server = open(endpoint, null);
            servers.put(listener, server);
        }
        server.sessionCount++;
        return server.connection;
    }

    private Server open(final SessionEndpoint endpoint, final EarlySocket early) {
        final NodeConnection connection =
                NodeConnection.toServer(datagramKeys, features(), PathChannels.server(endpoint));
        try {
            final SecureClient client = SecureClient.open(
                    endpoint.address().getHostString(),
                    endpoint.address().getPort(),
                    early,
                    endpoint.node(),
                    keys,
                    connection,
                    clock);
            return new Server(connection, client);
        } catch (final IOException e) {
            connection.onEnd(null, false);
            throw new UncheckedIOException(e);
        }
    }

    /** The driver of a node has no paths. */
    private int features() {
        return driver == null || NetworkPaths.of(driver.aeron()) != null ? tcp.features() : 0;
    }

    /** Ends the use of a connection by a session. The last session closes it. */
    void release(final NodeConnection connection) {
        final Server server = withoutSession(connection);
        if (server != null) {
            if (connection.path() != null) {
                connection.path().drain();
            }
            server.client.close(); // can take a second, so not synchronized
        }
    }

    /** Removes a session of a connection. Returns the connection if that was the last one, otherwise null. */
    private synchronized Server withoutSession(final NodeConnection connection) {
        for (final Server server : servers.values()) {
            if (server.connection == connection) {
                server.sessionCount--;
                return server.sessionCount == 0 && servers.values().remove(server) ? server : null;
            }
        }
        return null; // it has ended, and another one has replaced it
    }

    /** Accepts connections at the address of an endpoint until the result is closed. */
    SecureListener listen(final SessionEndpoint endpoint, final PeerConnection.Server own) {
        try {
            return SecureListener.open(endpoint.address(), keys, ignored -> addClient(own), clock);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private NodeConnection addClient(final PeerConnection.Server own) {
        clients.values().removeIf(NodeConnection::hasEnded);
        final NodeConnection connection = NodeConnection.toClient(datagramKeys, features(), own);
        clients.put(connection.peer(), connection);
        return connection;
    }

    /** Returns the connection to the client that sends an image, or null if it has ended. */
    NodeConnection client(final Image image) {
        final DatagramPeer peer = driver.peer(image);
        return peer == null ? null : clients.get(peer);
    }

    /** Returns whether an image comes from the process at the other end of a connection. */
    boolean isFrom(final Image image, final NodeConnection connection) {
        return driver.peer(image) == connection.peer();
    }

    /** Returns the key of this node and the trusted nodes. */
    public KeyDirectory keys() {
        return keys;
    }

    /** Ends all connections to listeners. */
    @Override
    public synchronized void close() {
        servers.values().forEach(server -> CloseHelper.quietClose(server.client));
        servers.clear();
    }
}
