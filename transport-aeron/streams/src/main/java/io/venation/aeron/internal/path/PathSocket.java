package io.venation.aeron.internal.path;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.venation.aeron.internal.socket.Destination;
import io.venation.aeron.internal.socket.SegmentedSocket;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets the socket of a subscription carry paths. It takes the datagrams that are not for a subscription: probes, pieces, and the answers
 * to publications. The driver's receiver calls the methods for datagrams.
 */
public final class PathSocket {
    /** Most paths without keys. Anybody can begin one with a probe. */
    private static final int OPEN_LIMIT = 1_024;

    private static final int BATCH_LENGTH = 4_096;

    private final NetworkPaths driver;
    private final int id;
    private final DatagramChannel channel;
    private final InetSocketAddress local;
    /** Null if the socket is not encrypted. */
    private final DatagramCipher cipher;

    private final BiConsumer<ByteBuffer, InetSocketAddress> subscriptions;
    /** By peer; without keys, by address. */
    private final Map<Object, NetworkPath> paths = new ConcurrentHashMap<>();

    private final UnsafeBuffer datagram = new UnsafeBuffer(0, 0);
    /** Null until the socket has a path, or waits for one. */
    private volatile SegmentedSocket segments;

    private volatile boolean acceptsStrangers;
    private volatile boolean isClosed;
    private int extraLength;
    /** The own address to which the current datagram was sent, or null. */
    private InetAddress reached;

    private Destination last;
    private Pieces strangerPieces;
    private ByteBuffer probe;

    PathSocket(
            final NetworkPaths driver,
            final int id,
            final DatagramChannel channel,
            final DatagramCipher cipher,
            final BiConsumer<ByteBuffer, InetSocketAddress> subscriptions) {
        this.driver = driver;
        this.id = id;
        this.channel = channel;
        this.cipher = cipher;
        this.subscriptions = subscriptions;
        try {
            local = (InetSocketAddress) channel.getLocalAddress();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether paths can send through the socket. All its datagrams must then use {@link #send}. */
    public boolean isShared() {
        return segments != null;
    }

    /** Sends an answer to a peer without a path. */
    public void send(final ByteBuffer message, final InetSocketAddress address) {
        if (last == null || !last.address().equals(address)) {
            last = new Destination(address, null);
        }
        segments.sendUrgent(message, last);
    }

    /** Returns whether a peer sends the answers to publications to this socket. */
    public boolean hasPath(final DatagramPeer peer) {
        return paths.containsKey(peer);
    }

    /** Returns the path of the source of a datagram, or null. */
    public NetworkPath path(final InetSocketAddress source) {
        final DatagramPeer peer = PeerAddress.peer(source);
        return paths.get(peer == null ? source : peer);
    }

    /**
     * Takes a genuine datagram, unless it is for a subscription.
     *
     * @param buffer has the datagram up to its position. After the last piece, it has the whole datagram.
     * @param sentLength of the longest datagram in the buffer, as the peer has sent it.
     * @return false if the caller must process the buffer.
     */
    public boolean take(
            final ByteBuffer buffer,
            final InetSocketAddress source,
            final InetAddress reachedAt,
            final int sentLength) {
        reached = reachedAt;
        extraLength = 0;
        if (!isShared()) {
            return false;
        }
        NetworkPath path = path(source);
        final boolean isOwn = isOwn(buffer);
        if (path != null && (!isOwn || PathLayout.type(datagram) == PathLayout.PIECE_TYPE)) {
            path.probes().onData(sentLength);
        }
        if (!isOwn) {
            return false;
        }
        if (path == null
                && acceptsStrangers
                && PathLayout.type(datagram) == PathLayout.PROBE_TYPE
                && (datagram.getByte(PathLayout.FLAGS_OFFSET) & PathLayout.FROM_SERVER) == 0
                && paths.size() < OPEN_LIMIT) {
            path = driver.addOpen(this, source, false);
        }
        return path != null && take(path, buffer, source, false);
    }

    /** Processes a datagram that has arrived over TCP. */
    void onTunnelled(final NetworkPath path, final ByteBuffer buffer, final InetSocketAddress source) {
        extraLength = 0;
        if (!isOwn(buffer) || !take(path, buffer, source, true)) {
            subscriptions.accept(buffer, source);
        }
    }

    /** Wraps a datagram, and returns whether it has a type that belongs to a path. */
    private boolean isOwn(final ByteBuffer buffer) {
        datagram.wrap(buffer);
        if (buffer.position() < HeaderFlyweight.MIN_HEADER_LENGTH || datagram.getByte(PathLayout.VERSION_OFFSET) != 0) {
            return false;
        }
        return switch (PathLayout.type(datagram)) {
            case PathLayout.PROBE_TYPE, PathLayout.REPLY_TYPE -> buffer.position() >= PathLayout.PROBE_LENGTH;
            case PathLayout.PIECE_TYPE, HeaderFlyweight.HDR_TYPE_SM, HeaderFlyweight.HDR_TYPE_NAK -> true;
            case HeaderFlyweight.HDR_TYPE_RTTM ->
                (datagram.getByte(PathLayout.FLAGS_OFFSET) & RttMeasurementFlyweight.REPLY_FLAG) != 0;
            default -> false;
        };
    }

    private boolean take(
            final NetworkPath path, final ByteBuffer buffer, final InetSocketAddress source, final boolean isTcp) {
        final int length = buffer.position();
        switch (PathLayout.type(datagram)) {
            case PathLayout.PROBE_TYPE ->
                path.probes().onProbe(datagram, length, source, reached, isTcp, driver.nanoTime());
            case PathLayout.REPLY_TYPE -> path.probes().onReply(datagram, isTcp, driver.nanoTime());
            case PathLayout.PIECE_TYPE -> {
                final Pieces pieces = path.pieces();
                final int wholeLength = pieces.add(datagram, length);
                if (wholeLength > 0) {
                    extraLength = pieces.extraLength();
                    buffer.clear().position(wholeLength);
                    return false;
                }
            }
            default -> driver.addAnswer(path.id(), datagram, length);
        }
        return true;
    }

    /** Returns how many more bytes than usual the last datagram has taken on the line, because it came in pieces. */
    public int extraLength() {
        return extraLength;
    }

    /** Ends all use of the socket. */
    public void close() {
        isClosed = true;
        driver.remove(id, this);
        synchronized (this) {
            if (segments != null) {
                segments.close();
            }
        }
        BufferUtil.free(probe);
    }

    synchronized SegmentedSocket segments() {
        if (segments == null) {
            segments = new SegmentedSocket(channel);
            if (isClosed) { // the descriptor can belong to another socket now
                segments.close();
            }
        }
        return segments;
    }

    /** Begins a path for each address that sends a probe. */
    void acceptStrangers() {
        segments();
        acceptsStrangers = true;
    }

    void add(final Object key, final NetworkPath path) {
        segments();
        paths.put(key, path);
    }

    void remove(final Object key, final NetworkPath path) {
        paths.remove(key, path);
    }

    Iterable<NetworkPath> paths() {
        return paths.values();
    }

    /** Returns the memory for the pieces of all paths without keys and sessions. The numbers of their datagrams begin at random. */
    Pieces strangerPieces() {
        if (strangerPieces == null) {
            strangerPieces = new Pieces();
        }
        return strangerPieces;
    }

    NetworkPaths driver() {
        return driver;
    }

    public boolean isWildcard() {
        return local.getAddress().isAnyLocalAddress();
    }

    InetSocketAddress local() {
        return local;
    }

    DatagramCipher cipher() {
        return cipher;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns the buffer for all probes. It has zeros after their fields. For the driver's receiver. */
    ByteBuffer probeBuffer() {
        if (probe == null) {
            probe = ByteBuffer.allocateDirect(PathLayout.DATAGRAM_LIMIT + BATCH_LENGTH);
        }
        return probe.clear();
    }

    /** Returns an empty buffer for a batch of probes, after {@link #probeBuffer}. */
    ByteBuffer batchBuffer() {
        return probe.duplicate().clear().slice(PathLayout.DATAGRAM_LIMIT, BATCH_LENGTH);
    }
}
