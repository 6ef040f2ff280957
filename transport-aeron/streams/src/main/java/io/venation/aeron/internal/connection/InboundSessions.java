package io.venation.aeron.internal.connection;

import io.aeron.Image;
import io.aeron.Subscription;
import io.venation.aeron.internal.encryption.StreamGates;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.aeron.internal.stream.PlaneClient;
import io.venation.security.KeyDirectory;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.internal.DatagramPeer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * Admits Aeron sessions to the subscriptions of an {@code EncryptedEndpoint}, and reports how far they were read. A session gets one
 * image, because a second one could begin after a gap. Thread-safe.
 */
public final class InboundSessions implements PeerConnection.Server {
    /** Sessions of one sender, with those that are only remembered. */
    static final int SESSION_LIMIT = 1_024;

    private static final long MEMORY_NS = TimeUnit.MINUTES.toNanos(1);

    /** A subscription. The type is that of the requests that it accepts. */
    private record Target(
            int type, AutoCloseable owner, Subscription subscription, Deliveries deliveries, AtomicBoolean hasBegun) {}

    /** Knows how far the polls of a subscription have passed a session to the handler. */
    public interface Deliveries {
        long position(int sessionId, long takenPosition);
    }

    /** The parts of a subscription that this class uses. */
    public record Reader(Subscription subscription, Deliveries deliveries) {}

    private final PlaneClient client;
    private final Consumer<NetworkPath> socket;
    private final ErrorHandler errors;
    private final KeyDirectory keys;
    private final StreamGates gates;
    /** By stream id. */
    private final Map<Integer, Target> targets = new HashMap<>();
    /** By Aeron session. The driver and the polling threads read it without the lock. */
    private final Map<Integer, Inbound> sessions = new ConcurrentHashMap<>();

    private boolean isClosed;

    public InboundSessions(
            final PlaneClient client,
            final Consumer<NetworkPath> socket,
            final StreamGates gates,
            final KeyDirectory keys,
            final ErrorHandler errors) {
        this.client = client;
        this.socket = socket;
        this.errors = errors;
        this.keys = keys;
        this.gates = gates;
    }

    /** Guards a stream id, and then opens its subscription. */
    public synchronized <T extends AutoCloseable> T subscribe(
            final int streamId, final int type, final Supplier<T> opener, final Function<T, Reader> readerOf) {
        if (isClosed) {
            throw new IllegalStateException("this end of the encrypted streams is closed");
        }
        final Target old = targets.get(streamId);
        if (old == null
                ? !gates.add(streamId, (peer, sessionId) -> admits(peer, streamId, sessionId))
                : !old.subscription.isClosed()) {
            throw new IllegalStateException(
                    "streamId=" + streamId + ": has an encrypted subscription on this plane. Choose another id");
        }
        try {
            final T opened = opener.get();
            final Reader reader = readerOf.apply(opened);
            targets.put(
                    streamId, new Target(type, opened, reader.subscription, reader.deliveries, new AtomicBoolean()));
            return opened;
        } catch (final RuntimeException e) {
            targets.remove(streamId);
            gates.remove(streamId);
            throw e;
        }
    }

    @Override
    public void attach(final NetworkPath path) {
        socket.accept(path);
    }

    @Override
    public Access access(final String node) {
        final TrustedNode trusted = keys.trustedOrNone().find(node);
        final boolean mayUse = trusted != null
                && trusted.permissions().stream()
                        .map(Permission::kind)
                        .anyMatch(kind -> kind == Permission.Kind.PUBLISH || kind == Permission.Kind.SUBSCRIBE);
        return new Access("EncryptedReceiver", mayUse ? "" : "publish:ID");
    }

    /** Returns a request for each open subscription, for a peer that listens. */
    public synchronized List<StreamNotice> wishes() {
        return targets.values().stream()
                .filter(target -> !target.subscription.isClosed())
                .map(target -> new StreamNotice(
                        StreamNotice.SUBSCRIBE,
                        target.subscription.streamId(),
                        (int) target.subscription.registrationId(),
                        target.hasBegun.get() ? 0 : StreamNotice.NO_IMAGE,
                        ""))
                .toList();
    }

    /** Records that a sender has given up a session, or has refused one. Returns whether its subscription is open. */
    synchronized boolean abandon(final DatagramPeer peer, final StreamNotice notice) {
        final Inbound session = sessions.get(notice.sessionId());
        final boolean isKnown = session != null && session.isOf(peer, notice.streamId());
        if (isKnown) {
            session.knownEnd = notice.position();
        }
        final Target target = isKnown ? session.target : targets.get(notice.streamId());
        return target != null && !target.subscription.isClosed();
    }

    /** Returns up to which position an abandoned session had data; otherwise 0. */
    public long knownEnd(final int sessionId) {
        final Inbound session = sessions.get(sessionId);
        return session == null ? 0 : session.knownEnd;
    }

    private boolean admits(final DatagramPeer peer, final int streamId, final int sessionId) {
        final Inbound session = sessions.get(sessionId);
        return session != null && session.isOf(peer, streamId) && session.image == null && !session.hasEnded();
    }

    /** Answers a request of a sender. Requests are idempotent. */
    public StreamNotice answer(final DatagramPeer peer, final StreamNotice request) throws IOException {
        if (request.type() == StreamNotice.QUERY) {
            return status(peer, request);
        }
        if (request.type() != StreamNotice.OPEN_MESSAGES && request.type() != StreamNotice.OPEN_FRAMES) {
            throw new IOException("the other end sent an unexpected message");
        }
        final String refusal = keys.refusal(peer.node(), Permission.Kind.PUBLISH, Integer.toString(request.streamId()));
        if (refusal != null) {
            errors.onError(new IOException(refusal));
            return refuse(
                    request,
                    "has not given this node the permission publish:" + request.streamId()
                            + ". Its log has the remedy");
        }
        return open(peer, request);
    }

    private synchronized StreamNotice open(final DatagramPeer peer, final StreamNotice request) {
        final Target target = targets.get(request.streamId());
        if (target == null || target.subscription.isClosed()) {
            return request.with(
                    StreamNotice.ABSENT,
                    StreamNotice.NO_IMAGE,
                    "has no subscription for stream " + request.streamId() + ". Compare the stream ids");
        }
        if (target.type != request.type()) {
            return refuse(
                    request,
                    target.type == StreamNotice.OPEN_MESSAGES
                            ? "expects messages on stream " + request.streamId() + ". Call addMessagePublication"
                            : "expects frames on stream " + request.streamId() + ". Call addPublication");
        }
        if (of(peer).count() >= SESSION_LIMIT) {
            return refuse(
                    request,
                    "has " + SESSION_LIMIT
                            + " publications of this sender, which is its limit. Close some, and wait a minute");
        }
        sessions.putIfAbsent(request.sessionId(), new Inbound(peer, request.with(request.type(), 0, ""), target));
        target.hasBegun.set(true);
        return status(peer, request);
    }

    private synchronized StreamNotice status(final DatagramPeer peer, final StreamNotice request) {
        final Inbound session = sessions.get(request.sessionId());
        if (session == null || !session.isOf(peer, request.streamId())) {
            return refuse(request, "has restarted, or has given up stream " + request.streamId() + ". Connect again");
        }
        if (session.image == null && !session.hasEnded()) {
            session.image = session.target.subscription.imageBySessionId(request.sessionId());
        }
        return session.status();
    }

    private static StreamNotice refuse(final StreamNotice request, final String reason) {
        return request.with(StreamNotice.ENDED, StreamNotice.NO_IMAGE, reason);
    }

    private Stream<Inbound> of(final DatagramPeer peer) {
        return sessions.values().stream().filter(session -> session.peer.equals(peer));
    }

    /** Returns the sender of a session, or null. */
    public DatagramPeer peer(final int sessionId) {
        final Inbound session = sessions.get(sessionId);
        return session == null ? null : session.peer;
    }

    /** Returns why a peer may not continue one of its streams, or null. */
    public String withdrawal(final DatagramPeer peer) {
        return of(peer).filter(session -> !session.hasEnded())
                .map(session -> Integer.toString(session.request.streamId()))
                .distinct()
                .map(streamId -> keys.withdrawal(peer.node(), Permission.Kind.PUBLISH, streamId))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns the state of each session of a peer. */
    public synchronized List<StreamNotice> positions(final DatagramPeer peer) {
        return of(peer).map(Inbound::status).toList();
    }

    /** Returns the sessions of a peer that have ended since the last call. */
    public synchronized List<StreamNotice> takeEnds(final DatagramPeer peer) {
        final List<Inbound> ended = of(peer).filter(session -> session.isOver() && !session.isReported)
                .toList();
        ended.forEach(session -> session.isReported = true);
        return ended.stream().map(Inbound::status).toList();
    }

    /** Removes the sessions that have ended long ago, or that can no longer begin. */
    public synchronized void expire(final Predicate<DatagramPeer> isConnected, final long nowNs) {
        for (final Inbound session : sessions.values()) {
            if (!session.hasEnded() && (session.image != null || isConnected.test(session.peer))) {
                session.aliveNs = nowNs;
            }
        }
        sessions.values().removeIf(session -> nowNs - session.aliveNs >= MEMORY_NS);
    }

    /** Closes the subscriptions. The sessions keep their positions. */
    public synchronized void close() {
        isClosed = true;
        targets.values().forEach(target -> CloseHelper.quietClose(target.owner));
        targets.keySet().forEach(gates::remove);
        targets.clear();
    }

    private final class Inbound {
        private final DatagramPeer peer;
        private final StreamNotice request;
        private final Target target;
        /** Null until the session has begun. */
        private volatile Image image;

        private volatile long knownEnd;

        private long aliveNs = System.nanoTime();
        private boolean isReported;

        Inbound(final DatagramPeer peer, final StreamNotice request, final Target target) {
            this.peer = peer;
            this.request = request;
            this.target = target;
        }

        boolean isOf(final DatagramPeer sender, final int streamId) {
            return peer.equals(sender) && request.streamId() == streamId;
        }

        boolean hasEnded() {
            return target.subscription.isClosed() || (image != null && image.isClosed());
        }

        /** The polls can still deliver the last frames of a session that has ended. */
        boolean isOver() {
            return hasEnded() && (target.subscription.isClosed() || position() == takenPosition());
        }

        StreamNotice status() {
            final boolean isOver = isOver(); // first, so that the position is final
            final long position = position();
            if (!isOver) {
                return request.with(StreamNotice.ACCEPTED, position, "");
            }
            return request.with(
                    StreamNotice.ENDED,
                    position,
                    target.subscription.isClosed()
                            ? "has closed stream " + request.streamId() + ". Connect again when it listens"
                            : "has given up stream " + request.streamId()
                                    + ", because no datagrams arrived. Connect again");
        }

        private long position() {
            return target.deliveries.position(request.sessionId(), takenPosition());
        }

        private long takenPosition() {
            if (image != null && !image.isClosed() && client.gate.enter()) {
                try {
                    return image.position();
                } finally {
                    client.gate.leave();
                }
            }
            return image != null && image.isClosed() ? image.position() : StreamNotice.NO_IMAGE;
        }
    }
}
