package io.venation.aeron.internal.path;

import io.aeron.ChannelUri;
import io.aeron.driver.Configuration;
import io.venation.security.internal.DatagramLayout;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.HostAddresses;
import io.venation.security.internal.PeerAddress;
import io.venation.security.internal.TunnelEnd;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Carries all datagrams between this process and one peer. Each end uses one socket, and the server answers to the address that it
 * observes. So a client needs no inbound rule. {@link PathProbes} choose the length of the datagrams, and whether they go over TCP.
 *
 * <p>A path with keys belongs to a TLS connection. One without keys belongs to an address: it neither moves nor uses TCP.
 *
 * <p>The driver's receiver makes all decisions. Its sender, the threads of the connection, and sessions read them.
 */
public final class NetworkPath {
    private static final AtomicInteger LAST_ID = new AtomicInteger();
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Frames fill a datagram over TCP up to this length, because each datagram costs the receiver a check. */
    private static final int TCP_DATAGRAM_LENGTH = 30 * 1024;
    /** A path without keys ends this long after its last session and the last probe of its client. */
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(10);
    /** In this time, the driver takes the last messages of a session, and marks the end of its streams. */
    private static final long LAST_MESSAGES_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(1);

    private final int id = LAST_ID.updateAndGet(last -> last == Integer.MAX_VALUE ? 1 : last + 1);
    /** Null without keys. */
    private final DatagramPeer peer;
    /** Null with keys. */
    private final InetSocketAddress openAddress;

    private final boolean isClient;
    private final PeerRoutes routes;
    private final PathProbes probes;
    private final Tunnel tunnel = new Tunnel();
    private final TunnelInput input = new TunnelInput(this::onTunnelled);
    private final BooleanSupplier isRead = this::wakeReader;
    private final UnsafeBuffer answer = new UnsafeBuffer(0, 0);

    // set by the connection
    private volatile InetSocketAddress tcpSource;
    private volatile InetAddress ownHost;
    private volatile boolean isSupported;
    private volatile boolean mayUseTcp;
    private volatile boolean mustUseTcp;
    private volatile boolean hasKeys;

    private volatile PathSocket socket;
    private volatile boolean isClosed;
    private volatile int userCount;

    // set by the driver's receiver
    private volatile boolean isBlocked;
    private volatile int mtu = MtuSearch.BASE_MTU;
    private final AtomicInteger changeCount = new AtomicInteger();
    private final AtomicInteger mappingCount = new AtomicInteger();
    private volatile PathState state = PathState.FIRST;
    private Pieces pieces;
    private volatile boolean mayBatch = true;
    private boolean hasTurned;
    private long usedNs;

    // set by the driver's sender
    private volatile int sentLength;
    private volatile boolean hasBatched;
    private volatile boolean hasStalled;
    private int datagramNumber = RANDOM.nextInt();

    private NetworkPath(final DatagramPeer peer, final InetSocketAddress openAddress, final InetSocketAddress server) {
        this.peer = peer;
        this.openAddress = openAddress;
        isClient = server != null;
        routes = new PeerRoutes(server, RANDOM::nextLong);
        probes = new PathProbes(this, routes);
    }

    /**
     * Creates the path of a TLS connection. It carries nothing before {@link #onGreeting} and {@link #onKeys}.
     *
     * @param server its UDP address; null if this end is the server.
     */
    public static NetworkPath withKeys(final DatagramPeer peer, final InetSocketAddress server) {
        return new NetworkPath(peer, null, server);
    }

    /** Creates a path that a client uses already, or that a server has not accepted yet. */
    static NetworkPath withoutKeys(final InetSocketAddress address, final boolean isClient) {
        final NetworkPath path = new NetworkPath(null, address, isClient ? address : null);
        path.userCount = isClient ? 1 : 0;
        path.hasKeys = true;
        return path;
    }

    /**
     * Applies the greetings of a TLS connection.
     *
     * @param ownFeatures  of {@link TunnelEnd}.
     * @param peerFeatures the same for the other end.
     * @param address      of the other end of the connection.
     */
    public void onGreeting(final int ownFeatures, final int peerFeatures, final InetSocketAddress address) {
        tcpSource = PeerAddress.of(address, peer);
        ownHost = isClient ? ownHost(route().address().getAddress()) : null;
        mayUseTcp = (ownFeatures & peerFeatures & TunnelEnd.TCP_ALLOWED) != 0;
        mustUseTcp = mayUseTcp && ((ownFeatures | peerFeatures) & TunnelEnd.TCP_FORCED) != 0;
        isSupported = (ownFeatures & peerFeatures & TunnelEnd.PATH) != 0;
    }

    /** Begins to send, because this end has keys. The output replaces that of an older connection. */
    public void onKeys(final TunnelEnd.Output output) {
        tunnel.open(output);
        hasKeys = true;
        wakeReader();
    }

    /** Takes a message of the TLS connection, see {@link TunnelEnd#onDatagrams}. */
    public void onDatagrams(final DirectBuffer message, final int offset, final int length) throws IOException {
        input.add(message, offset, length, isRead);
        wakeReader();
    }

    /** Wakes the driver. Returns false if none reads the tunnel. */
    private boolean wakeReader() {
        final PathSocket current = socket;
        if (isClosed || current == null || current.isClosed()) {
            return false;
        }
        current.driver().wake();
        return true;
    }

    private void onTunnelled(final ByteBuffer datagram) {
        socket.onTunnelled(this, datagram, tcpSource);
    }

    /** Moves the path to a socket. */
    synchronized void attach(final PathSocket to) {
        if (!isClosed && socket != to) {
            detach();
            socket = to;
            to.add(key(), this);
            to.driver().add(this);
            to.driver().wake();
        }
    }

    private void detach() {
        if (socket != null) {
            socket.remove(key(), this);
            socket.driver().remove(this);
        }
    }

    private Object key() {
        return peer == null ? openAddress : peer;
    }

    /** Adds a session to a path without keys. Returns false if the path has ended. */
    synchronized boolean retain() {
        userCount = userCount + 1;
        return !isClosed;
    }

    /** Removes a session from a path without keys. */
    public synchronized void release() {
        userCount = userCount - 1;
    }

    /** Waits until the last messages of the sessions have left, if closing the TLS connection would lose them. */
    public void drain() {
        if (usesTcp() && wakeReader()) {
            LockSupport.parkNanos(LAST_MESSAGES_NS);
            tunnel.drain(DRAIN_NS);
        }
    }

    /** Ends the path. */
    public synchronized void close() {
        isClosed = true;
        detach();
        tunnel.close();
        input.close();
    }

    private synchronized void closeIfUnused() {
        if (userCount == 0) {
            close();
        }
    }

    /** Returns the number for {@link NetworkPaths#PATH_PARAMETER}. */
    public int id() {
        return id;
    }

    /** Returns whether the peer is known to use paths too. Otherwise this end sends whole datagrams over UDP. */
    public boolean isSupported() {
        return isSupported;
    }

    /** Returns the last results of the probes. */
    public PathState state() {
        return state;
    }

    /** Returns the port of the server. */
    public int serverPort() {
        return (isClient ? routes.current().address() : socket.local()).getPort();
    }

    /** Sends probes that measure loss, one every 5 ms. */
    public void sample(final int count) {
        probes.sample(count);
    }

    /** Returns whether the streams of this end use TCP. */
    public boolean usesTcp() {
        return isSupported && (mustUseTcp || (mayUseTcp && isBlocked));
    }

    /** Returns a number that changes when the path can have another rate, or has lost much that says nothing about its rate. */
    public int changeCount() {
        return changeCount.get();
    }

    /** Returns how often a NAT has given the client another address. */
    public int mappingCount() {
        return mappingCount.get();
    }

    /** Returns up to which length frames can fill one datagram. */
    public int fullLength() {
        return usesTcp() ? TCP_DATAGRAM_LENGTH : isSupported && routes.current() != null ? datagramLimit() : 0;
    }

    /** Sends an answer of a subscription. For the driver's receiver. */
    public void answer(final ByteBuffer message) {
        if (usesTcp()) {
            answer.wrap(message);
            tunnel.answer(answer, message.position(), message.remaining());
        } else if (canSendUdp()) {
            sendUdp(message, route(), 0, false);
        }
    }

    /** Sends a datagram of the driver's receiver. A whole one is never fragmented. Returns false without keys or credit. */
    boolean sendUdp(final ByteBuffer message, final Route route, final int reservedBytes, final boolean isWhole) {
        final ByteBuffer datagram = peer == null ? message : socket.cipher().encrypt(message, peer);
        if (datagram == null || !route.trySpend(datagram.remaining(), reservedBytes)) {
            return false;
        }
        if (isWhole) {
            socket.segments().sendWhole(datagram, route.destination());
        } else {
            socket.segments().sendUrgent(datagram, route.destination());
        }
        return true;
    }

    /** Runs one turn of the driver's receiver. Returns the work done. */
    int onTurn(final long nowNs) {
        if (peer == null) {
            usedNs = userCount > 0 || !hasTurned ? nowNs : usedNs;
            hasTurned = true;
            if (socket.isClosed()
                    || (nowNs - usedNs >= UNUSED_NS && (isClient || nowNs - probes.heardNs() >= UNUSED_NS))) {
                closeIfUnused();
            }
        }
        if (socket.isClosed() || !hasKeys || (peer != null && !isSupported)) {
            return 0;
        }
        probes.onTurn(nowNs);
        return input.poll();
    }

    /** Applies the results of the probes. */
    void decide(final UdpState udp, final int foundMtu, final boolean batchesArrive) {
        if (mayBatch != batchesArrive) {
            mayBatch = batchesArrive;
            changeCount.incrementAndGet();
        }
        final boolean usedTcp = usesTcp();
        final boolean hasShrunk = foundMtu < mtu;
        mtu = foundMtu;
        isBlocked = udp == UdpState.BLOCKED;
        if (hasShrunk || usesTcp() != usedTcp) {
            changeCount.incrementAndGet();
        }
    }

    /** Names the other end for users. */
    String peerName() {
        return isClient || peer == null
                ? Configuration.sourceIdentity(route().address())
                : "the client at " + tcpSource.getAddress().getHostAddress();
    }

    void onOtherRoute() {
        changeCount.incrementAndGet();
    }

    /** Notes a probe or a reply. Without keys, no greeting tells whether the peer uses paths. */
    void onPeerProbes() {
        isSupported = isSupported || peer == null;
        socket.segments().ignoreCachedMtu();
    }

    void state(final PathState value) {
        if (state.observed() != null && !state.observed().equals(value.observed())) {
            mappingCount.incrementAndGet();
        }
        state = value;
    }

    boolean canSendUdp() {
        return hasKeys && socket != null && routes.current() != null;
    }

    /** Returns the longest datagram of Aeron that fits one packet. */
    int datagramLimit() {
        return isSupported ? mtu - overhead(route()) : Integer.MAX_VALUE;
    }

    /** Returns the bytes of a packet besides Aeron's datagram. */
    int overhead(final Route route) {
        return route.headerLength() + (peer == null ? 0 : DatagramLayout.OVERHEAD);
    }

    /** Records the length of a datagram or a piece. If this races with {@link #takeSentLength}, the next one counts. */
    void onSent(final int length) {
        probes.delivery().onSent(length);
        if (length > sentLength) {
            sentLength = length;
        }
    }

    int takeSentLength() {
        final int length = sentLength;
        sentLength = 0;
        return length;
    }

    int nextDatagramNumber() {
        return datagramNumber++;
    }

    /** Anybody can begin a path without keys, so it gets memory of its own only with a session. */
    Pieces pieces() {
        if (peer == null && userCount == 0) {
            return socket.strangerPieces();
        }
        if (pieces == null) {
            pieces = new Pieces();
        }
        return pieces;
    }

    PathProbes probes() {
        return probes;
    }

    Route route() {
        return routes.current();
    }

    Tunnel tunnel() {
        return tunnel;
    }

    PathSocket socket() {
        return socket;
    }

    InetSocketAddress openAddress() {
        return openAddress;
    }

    boolean isClient() {
        return isClient;
    }

    boolean mustUseTcp() {
        return mustUseTcp;
    }

    /** Returns the address of this end. The socket of a client has the wildcard address, so that it survives a new one. */
    InetSocketAddress local() {
        final InetAddress host = ownHost;
        return host == null || !socket.isWildcard()
                ? socket.local()
                : new InetSocketAddress(host, socket.local().getPort());
    }

    private static InetAddress ownHost(final InetAddress server) {
        try {
            return HostAddresses.local(server);
        } catch (final IOException _) {
            return null;
        }
    }

    /** Sends two copies of a probe as a batch. Returns false if they have not left. */
    boolean sendTwice(final ByteBuffer probe, final Route route) {
        final ByteBuffer batch = socket.batchBuffer();
        for (int i = 0; i < 2; i++) {
            final ByteBuffer datagram =
                    peer == null ? probe.rewind() : socket.cipher().encrypt(probe.rewind(), peer);
            if (datagram == null) {
                return false;
            }
            batch.put(datagram);
        }
        return socket.segments().sendBatch(batch.flip(), batch.limit() / 2, route.destination());
    }

    /** Returns whether waiting datagrams may leave as a batch. For the driver's sender. */
    boolean tryBatch() {
        if (!hasBatched) {
            hasBatched = true;
        }
        return mayBatch && route().isValidated();
    }

    boolean takeBatchUse() {
        final boolean result = hasBatched;
        hasBatched = false;
        return result;
    }

    /** Reports that the data of a stream does not arrive. For the driver's sender. */
    public void onStall() {
        hasStalled = true;
    }

    boolean takeStall() {
        if (!hasStalled) {
            return false;
        }
        hasStalled = false;
        return true;
    }

    boolean mayUseTcp() {
        return mayUseTcp;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Returns a channel whose publication sends along this path. */
    public String channel(final String channel) {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.put(NetworkPaths.PATH_PARAMETER, Integer.toString(id));
        return uri.toString();
    }
}
