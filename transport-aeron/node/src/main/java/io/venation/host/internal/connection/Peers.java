package io.venation.host.internal.connection;

import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.HostAddresses;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.SecureClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Exchanges messages with other nodes. Two nodes share one connection, which either of them can open. A message is lost if
 * no connection is possible, or if the other node is slow. Thread-safe.
 */
public final class Peers implements AutoCloseable {
    /** Bytes that wait for a slow node or a new connection. */
    private static final int QUEUE_LIMIT = 1 << 20;
    /** Messages of one connection that wait for the thread of the node. Then the other node must wait. */
    private static final int UNHANDLED_LIMIT = 256;
    /** Most connections that this node opens. Each takes two threads, and a hostile member can invent nodes. */
    private static final int CLIENT_LIMIT = 256;
    /** A neighbour gets a ping every second, so its connection stays open. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(30);
    /** Shortest time between two attempts to connect. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Decodes the messages of all connections. */
    @FunctionalInterface
    public interface Input {
        /**
         * Decodes a message.
         *
         * @return what to do on the thread of the node, or null.
         * @throws IOException if this node refuses the message. It then closes the connection.
         */
        Runnable decode(TrustedNode from, MessageOutput output, DirectBuffer message, int length) throws IOException;
    }

    /** The keys of a connection to a member. All nodes give it the same name. */
    private record MemberKeys(ConnectionKeys keys, NodeId id) implements ConnectionKeys {
        @Override
        public byte[] key(final boolean isFromClient, final int keyNumber) {
            return keys.key(isFromClient, keyNumber);
        }

        @Override
        public String peer() {
            return id.name();
        }
    }

    /** One connection, and those that replace it when it is lost. */
    private final class Connection implements ConnectionHandler {
        private final TrustedNode node;
        private final Peer peer;
        private final boolean isClient;
        private final Semaphore unhandled = new Semaphore(UNHANDLED_LIMIT);
        /** Null before the first connection to a member of the network. */
        private DatagramPeer datagrams;
        /** The keys of the last handshake; null if the other process is no member of the network. */
        private ConnectionKeys memberKeys;
        /** Whether this node did not know the other one as a member at the last handshake. */
        private boolean wasStranger;

        private volatile MessageOutput output;

        private Connection(final TrustedNode node, final Peer peer, final boolean isClient) {
            this.node = node;
            this.peer = peer;
            this.isClient = isClient;
        }

        @Override
        public KeyNumbers onConnect(final ConnectionKeys connected) {
            wasStranger = !isMember.test(node);
            if (wasStranger) {
                memberKeys = null;
                return KeyNumbers.NO_DATAGRAMS;
            }
            if (datagrams == null) {
                datagrams = datagramKeys.add(isClient);
            }
            memberKeys = new MemberKeys(connected, node.id());
            return datagramKeys.accept(datagrams, memberKeys);
        }

        @Override
        public void onReady(final ConnectionKeys connected, final KeyNumbers numbers) {
            if (memberKeys != null && !numbers.equals(KeyNumbers.NO_DATAGRAMS)) {
                datagramKeys.sendUnder(datagrams, memberKeys, numbers);
            }
        }

        @Override
        public void onOpen(final MessageOutput newOutput) {
            output = message -> {
                newOutput.send(message);
                counters.sentBytes.add(message.length);
            };
            peer.onOpen(this);
        }

        @Override
        public void onMessage(final DirectBuffer message, final int length) throws IOException {
            counters.receivedBytes.add(length);
            final Runnable action = input.decode(node, output, message, length);
            if (!RequestCodec.isRequest(message)) {
                if (wasStranger && isMember.test(node)) { // for example, this node was starting
                    throw new IOException(node.name() + " must connect again, because it has no keys for datagrams");
                }
                peer.use(this);
            }
            if (action != null) {
                unhandled.acquireUninterruptibly();
                thread.run(() -> {
                    unhandled.release();
                    action.run();
                });
            }
        }

        @Override
        public void onEnd(final String reason, final boolean isTemporary) {
            if (datagrams != null) {
                datagramKeys.remove(datagrams);
            }
            if (isClient) {
                clientCount.decrementAndGet();
            }
            peer.forget(this, reason);
        }
    }

    /** Another node. */
    private final class Peer {
        private final Digest id;
        private final Deque<byte[]> queue = new ArrayDeque<>();
        private int queuedLength;
        private boolean isSending;
        /** The connection for sending, or null. */
        private Connection current;
        /** The connection that this node has opened, or null. */
        private Connection own;

        private SecureClient client;
        private long openedNs = clock.nanoTime() - RETRY_NS;
        private long usedNs = clock.nanoTime();
        /** Why the last connection has ended, or null. */
        private volatile String problem;

        private Peer(final Digest id) {
            this.id = id;
        }

        /** Uses a connection that this node has opened. A user with the key of the other node can open one too. */
        private synchronized void onOpen(final Connection connection) {
            if (connection == own) {
                use(connection);
            }
        }

        /** Answers on the connection on which the other node has sent its last message. */
        private synchronized void use(final Connection connection) {
            if (connection != own && own != null && self.compareTo(id) > 0) {
                closeOwn(); // both nodes have connected at the same time, and the other one keeps its connection
            }
            current = connection;
            if (connection.datagrams != null) { // the other node may have closed a later connection
                datagramKeys.prefer(connection.datagrams);
            }
            problem = null;
            usedNs = clock.nanoTime();
            sendQueue();
        }

        private synchronized void forget(final Connection connection, final String reason) {
            final boolean isUsed = connection == own || connection == current;
            if (connection == own) {
                own = null;
                client = null;
            }
            if (connection == current) {
                current = own != null && own.output != null ? own : null;
                sendQueue();
            }
            if (isUsed && current == null) {
                problem = reason;
            }
        }

        private synchronized void send(final byte[] message) {
            if (queuedLength + message.length > QUEUE_LIMIT) {
                counters.backPressure.increment();
            } else if (current != null || ensureOwn()) {
                usedNs = clock.nanoTime();
                queue.add(message);
                queuedLength += message.length;
                sendQueue();
            }
        }

        /** Opens a connection if this node has none. Returns false if this is not possible now. */
        private boolean ensureOwn() {
            final long nowNs = clock.nanoTime();
            if (own == null && !isClosed && clientCount.get() < CLIENT_LIMIT && nowNs - openedNs >= RETRY_NS) {
                openedNs = nowNs;
                queue.clear();
                queuedLength = 0;
                try {
                    open();
                } catch (final IOException | IllegalArgumentException e) {
                    own = null;
                    problem = e.getMessage();
                }
            }
            return own != null;
        }

        private void open() throws IOException {
            final String address = addresses.apply(id);
            final TrustedNode node = keys.trusted().find(NodeId.of(id));
            if (address != null && node != null) {
                own = new Connection(node, this, true);
                client = connect(source, address, node.name(), keys, own, clock);
                clientCount.incrementAndGet();
            }
        }

        private void sendQueue() {
            if (current != null && !isSending && !queue.isEmpty()) {
                isSending = true;
                Thread.startVirtualThread(this::sendAll);
            }
        }

        private void sendAll() {
            while (true) {
                final byte[] message;
                final Connection used;
                final MessageOutput output;
                synchronized (this) {
                    message = current == null ? null : queue.poll();
                    if (message == null) {
                        isSending = false;
                        return;
                    }
                    queuedLength -= message.length;
                    used = current;
                    output = current.output;
                }
                try {
                    output.send(message);
                } catch (final IOException e) {
                    onLoss(used); // the message is lost
                }
            }
        }

        /** The client of this node connects again by itself. The other node may not, for example after it was killed. */
        private synchronized void onLoss(final Connection connection) {
            if (connection == current && connection != own) {
                current = own != null && own.output != null ? own : null;
            }
        }

        /** Opens a connection if there is none, and prevents that it is closed soon. */
        private synchronized void keep() {
            usedNs = clock.nanoTime();
            if (current == null) {
                ensureOwn();
            }
        }

        private synchronized void closeIfIdle() {
            if (clock.nanoTime() - usedNs > IDLE_NS) {
                closeOwn();
            }
        }

        /** Returns whether nothing connects this node with a stranger or a forgotten member. */
        private synchronized boolean isForgotten() {
            return own == null && current == null && addresses.apply(id) == null && clock.nanoTime() - usedNs > IDLE_NS;
        }

        private synchronized void closeOwn() {
            final SecureClient closed = client;
            if (current == own) {
                current = null;
            }
            own = null;
            client = null;
            if (closed != null) {
                Thread.startVirtualThread(() -> CloseHelper.quietClose(closed)); // a slow node delays it by a second
            }
        }
    }

    private final Digest self;
    private final KeyDirectory keys;
    private final DatagramKeys datagramKeys;
    private final Predicate<TrustedNode> isMember;
    private final InetAddress source;
    private final Function<Digest, String> addresses;
    private final NodeThread thread;
    private final Input input;
    private final NanoClock clock;
    private final Map<Digest, Peer> peers = new ConcurrentHashMap<>();
    private final AtomicInteger clientCount = new AtomicInteger();
    private final NodeCounters counters = new NodeCounters();
    private volatile boolean isClosed;

    /**
     * Creates an object without connections.
     *
     * @param self      id of this node.
     * @param keys      contains its key and the trusted nodes.
     * @param datagrams receives the keys for datagrams to members of the network.
     * @param isMember  returns whether a node is a member.
     * @param source    address from which this node connects, or null if the system chooses it.
     * @param addresses returns the {@code HOST:PORT} of a node, or null.
     * @param thread    handles all messages.
     * @param input     decodes them.
     * @param clock     measures all deadlines.
     */
    public Peers(
            final Digest self,
            final KeyDirectory keys,
            final DatagramKeys datagrams,
            final Predicate<TrustedNode> isMember,
            final InetAddress source,
            final Function<Digest, String> addresses,
            final NodeThread thread,
            final Input input,
            final NanoClock clock) {
        this.self = self;
        this.keys = keys;
        datagramKeys = datagrams;
        this.isMember = isMember;
        this.source = source;
        this.addresses = addresses;
        this.thread = thread;
        this.input = input;
        this.clock = clock;
    }

    /** Opens a connection to {@code HOST:PORT}. */
    public static SecureClient connect(
            final InetAddress source,
            final String address,
            final String node,
            final KeyDirectory keys,
            final ConnectionHandler handler,
            final NanoClock clock)
            throws IOException {
        final InetSocketAddress listener = HostAddresses.parse(address);
        return SecureClient.open(source, listener.getHostString(), listener.getPort(), node, keys, handler, clock);
    }

    private Peer peer(final Digest id) {
        return peers.computeIfAbsent(id, Peer::new);
    }

    /** Returns the handler of a connection that another node has opened. */
    public ConnectionHandler accept(final TrustedNode node) {
        return new Connection(node, peer(node.id().digest()), false);
    }

    /** Sends a message soon, or loses it. */
    public void send(final Digest to, final byte[] message) {
        peer(to).send(message);
    }

    /** Keeps a connection to a node for datagrams. Call this method once a second. */
    public void keep(final Digest node) {
        peer(node).keep();
    }

    /** Returns the counters of all connections. */
    public NodeCounters counters() {
        return counters;
    }

    /** Returns why there is no connection to a node, or null if there is no problem. */
    public String problem(final Digest id) {
        final Peer peer = peers.get(id);
        return peer == null ? null : peer.problem;
    }

    /** Returns the number of nodes about which this object knows something. */
    int count() {
        return peers.size();
    }

    /** Returns the number of connections that this node has opened. */
    int clientCount() {
        return clientCount.get();
    }

    /** Closes the connections that nobody uses, and forgets strangers. */
    public void closeIdle() {
        peers.values().forEach(Peer::closeIfIdle);
        peers.values().removeIf(Peer::isForgotten);
    }

    @Override
    public void close() {
        isClosed = true;
        peers.values().forEach(Peer::closeOwn);
    }
}
