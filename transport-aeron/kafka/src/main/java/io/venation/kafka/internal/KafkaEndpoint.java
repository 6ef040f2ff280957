package io.venation.kafka.internal;

import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.internal.Loops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/** Accepts Kafka's clients, and ends the connections that exceed a time limit. It has its own threads. */
public final class KafkaEndpoint implements AutoCloseable {
    /** A Java client keeps up to three connections. */
    static final int CONNECTION_LIMIT = 4_096;

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);
    private static final long STACK_LENGTH = 512 << 10;

    private final KafkaOptions options;
    private final int connectionLimit;
    private final Events events;
    /** Decides about the clients if the site has no logins. */
    final LocalUsers localUsers;

    private final Topics topics;
    private final Groups groups;
    private final Requests requests;
    private final MemoryBudget requestMemory = new MemoryBudget();
    private final MemoryBudget replyMemory = new MemoryBudget();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final ServerSocket server = new ServerSocket();
    private final Thread acceptor = thread("accept", Loops.lasting(this::accept));
    private final Thread timer = thread("timer", Loops.lasting(this::watch));

    /** Can wait for the disk. */
    private final Thread keeper = thread("keep", Loops.lasting(this::keep));

    /** Starts to listen. An open site without logins serves all users of this machine. */
    public KafkaEndpoint(final KafkaOptions options, final boolean isOpen) throws IOException {
        this(options, isOpen, CONNECTION_LIMIT, Groups.DELAY_NS);
    }

    KafkaEndpoint(final KafkaOptions options, final int connectionLimit, final long groupDelayNs) throws IOException {
        this(options, false, connectionLimit, groupDelayNs);
    }

    private KafkaEndpoint(
            final KafkaOptions options, final boolean isOpen, final int connectionLimit, final long groupDelayNs)
            throws IOException {
        this.options = options;
        this.connectionLimit = connectionLimit;
        events = new Events(options.log());
        localUsers = new LocalUsers(
                isOpen,
                "Give other users a login with --kafka-users, or use --open in a closed network",
                events::report);
        groups = new Groups(SystemNanoClock.INSTANCE, groupDelayNs);
        topics = new Topics(options, events, () -> LockSupport.unpark(keeper));
        requests = new Requests(options, topics, groups, events);
        try {
            server.setReuseAddress(true);
            server.bind(options.address(), connectionLimit);
        } catch (final IOException e) {
            server.close();
            throw e;
        }
        topics.list();
        acceptor.start();
        timer.start();
        keeper.start();
        requests.catalog.start();
    }

    /** Returns a thread that is not started. No thread of this package is interrupted, because that would close the files it uses. */
    static Thread thread(final String purpose, final Runnable task) {
        return Thread.ofPlatform()
                .name("venation-kafka-" + purpose)
                .daemon()
                .stackSize(STACK_LENGTH)
                .unstarted(task);
    }

    /** Waits for a thread, even if the caller is interrupted. */
    static void join(final Thread thread) {
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (final InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void accept() {
        while (!server.isClosed()) {
            Socket socket = null;
            try {
                socket = server.accept();
                if (makeRoom()) {
                    final Connection connection = new Connection(
                            socket, isRefused(socket), options, requests, requestMemory, replyMemory, events);
                    connections.add(connection);
                    connection.start(() -> connections.remove(connection));
                } else {
                    events.report("refused a client, because " + connectionLimit + " are connected");
                    socket.close();
                }
            } catch (final IOException | OutOfMemoryError e) { // the system has no more descriptors or threads
                CloseHelper.quietClose(socket);
                if (!server.isClosed()) {
                    events.report("cannot accept a client: " + e.getMessage());
                    LockSupport.parkNanos(TICK_NS);
                }
            }
        }
    }

    private boolean isRefused(final Socket socket) {
        return options.users() == null
                && localUsers.refusalOfClient((InetSocketAddress) socket.getLocalSocketAddress(), (InetSocketAddress)
                                socket.getRemoteSocketAddress())
                        != null;
    }

    /** A new connection replaces the oldest one that has sent no request, or has not logged in. */
    private boolean makeRoom() {
        if (connections.size() >= connectionLimit) {
            connections.stream()
                    .filter(connection -> !connection.isEstablished())
                    .min(Comparator.comparingLong(Connection::startNs))
                    .ifPresent(oldest -> {
                        oldest.close();
                        connections.remove(oldest);
                    });
        }
        return connections.size() < connectionLimit;
    }

    private void watch() {
        while (!server.isClosed()) {
            checkTime(System.nanoTime());
            groups.checkTime();
            LockSupport.parkNanos(TICK_NS);
        }
    }

    /** The members of the groups have an hour to return after a start. */
    private void keep() {
        long expiredNs = System.nanoTime();
        while (!server.isClosed()) {
            final long startNs = System.nanoTime();
            if (topics.maintain()) {
                closeConnections();
            }
            if (startNs - expiredNs >= EXPIRY_INTERVAL_NS) {
                expiredNs = startNs;
                expireGroups(System.currentTimeMillis());
            }
            LockSupport.parkNanos(TICK_NS);
        }
    }

    void expireGroups(final long nowMs) {
        requests.storedGroups.expire(nowMs);
    }

    void checkTime(final long nowNs) {
        connections.forEach(connection -> connection.checkTime(nowNs));
    }

    private void closeConnections() {
        groups.clear(); // the members move to another site, and would hold up their groups after a return
        connections.forEach(Connection::close);
    }

    /** Ends all connections, and forces the accepted records to disk. */
    @Override
    public void close() {
        CloseHelper.quietClose(server);
        LockSupport.unpark(timer);
        join(acceptor);
        join(timer);
        LockSupport.unpark(keeper);
        join(keeper);
        requests.catalog.close();
        closeConnections();
        connections.forEach(Connection::join);
        topics.close();
    }
}
