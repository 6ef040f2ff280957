package io.venation.aeron;

import io.aeron.ExclusivePublication;
import io.venation.aeron.ReceiverHandler.Change;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.connection.OutboundSession;
import io.venation.aeron.internal.connection.StreamConnection;
import io.venation.aeron.internal.connection.StreamConnection.Wish;
import io.venation.aeron.internal.connection.StreamNotice;
import io.venation.security.KeyDirectory;
import io.venation.security.Permission;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.agrona.CloseHelper;

/**
 * Contains the publications of an {@link EncryptedEndpoint}. A publication either goes to one peer, or is shared: the peers that subscribe
 * are its members, each with an Aeron session of its own. Thread-safe.
 */
final class OutboundStreams {
    static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A receiver that leaves is silent first. Its notice arrives in this time, and it then does not count as dropped. */
    private static final long LEAVING_NS = TimeUnit.SECONDS.toNanos(1);

    private final LatticePlane plane;
    private final PlaneContext context;
    private final KeyDirectory keys;
    private final Runnable wake;
    /** Calls the handlers in order on another thread, so that they can block or throw without stopping the connections. */
    private final Executor events = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofVirtual().factory());

    /** The sessions of the publications that go to one peer. */
    private final List<OutboundSession> direct = new CopyOnWriteArrayList<>();
    /** By stream id. */
    private final Map<Integer, SharedOutlet> shared = new ConcurrentHashMap<>();

    private final List<Member> members = new CopyOnWriteArrayList<>();
    private volatile boolean isClosed;

    volatile ReceiverHandler handler = this::reportChange;

    OutboundStreams(final LatticePlane plane, final KeyDirectory keys, final Runnable wake) {
        this.plane = plane;
        this.keys = keys;
        this.wake = wake;
        context = plane.context();
    }

    void report(final String problem) {
        events.execute(() -> context.errorHandler().onError(new IOException(problem)));
    }

    private void reportChange(final int streamId, final String node, final int sessionId, final Change change) {
        if (change != Change.JOINED) {
            context.errorHandler()
                    .onError(new IOException("streamId=" + streamId + ": " + node + " with sessionId=" + sessionId
                            + (change == Change.LEFT ? " has left" : " is slow or silent, and misses messages")));
        }
    }

    /** Opens a publication to one peer, and waits until that has joined. Not during {@link #close}. */
    <T extends AutoCloseable> T add(
            final StreamConnection to,
            final int type,
            final int streamId,
            final BiFunction<String, Integer, T> opener,
            final Function<T, ExclusivePublication> publicationOf)
            throws IOException {
        if (isClosed) {
            throw new IOException("the connection to " + to.name() + " is closed");
        }
        final OutboundSession session = new OutboundSession(to, type, streamId);
        final List<T> opened = new ArrayList<>();
        try {
            while (!session.tryJoin(plane.client, context.mtuLength(), channel -> {
                opened.add(opener.apply(channel, streamId));
                return publicationOf.apply(opened.getFirst());
            })) {
                pause(to);
            }
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietCloseAll(opened);
            session.remove(plane.client);
            throw e;
        }
        session.owner = opened.getFirst();
        direct.add(session);
        return opened.getFirst();
    }

    void pause(final StreamConnection to) throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted while waiting for " + to.name());
        }
        AeronClients.await(plane.aeron, PAUSE_NS);
    }

    synchronized MessagePublication addShared(final String channel, final int streamId, final long patienceNs) {
        if (isClosed) {
            throw new IllegalStateException("this end of the encrypted streams is closed");
        }
        if (shared.containsKey(streamId) && !shared.get(streamId).isClosed()) {
            throw new IllegalStateException(
                    "streamId=" + streamId + ": has a publication already. Any threads can share it");
        }
        final SharedOutlet outlet =
                plane.client.call(() -> new SharedOutlet(plane, channel, streamId, patienceNs, wake));
        final MessagePublication publication = plane.publishMessages(outlet);
        shared.put(streamId, outlet);
        wake.run();
        return publication;
    }

    /** Returns why a peer may no longer receive one of its shared streams, or null. */
    String withdrawal(final StreamConnection connection) {
        return members.stream()
                .filter(member -> member.session.connection.equals(connection))
                .map(member -> keys.withdrawal(
                        connection.name(), Permission.Kind.SUBSCRIBE, Integer.toString(member.outlet.streamId)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Lets members join and leave, and removes the sessions that are over. Returns whether a member is joining. */
    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // the lists copy themselves on each change
    synchronized boolean serve(final Collection<StreamConnection> connections, final boolean listens) {
        if (isClosed || plane.isClosed()) {
            return false;
        }
        for (final Member member : members) {
            if (!member.serve()) {
                members.remove(member);
                member.session.remove(plane.client);
            }
        }
        connections.forEach(connection -> connection.wishes().forEach(wish -> invite(connection, wish)));
        for (final OutboundSession session : direct) { // an end that has connected reports a loss in its close
            if (session.failure() != null && (listens || (session.publication().isClosed() && session.isRead()))) {
                direct.remove(session);
                session.remove(plane.client); // first, so that the owner does not wait for the peer
                if (close(session.owner) != null || !session.isRead()) {
                    report(session.loss());
                }
                plane.closedStreams.remove(session.request.sessionId());
            }
        }
        return members.stream().anyMatch(member -> member.receiver == null);
    }

    private void invite(final StreamConnection connection, final Wish wish) {
        final int streamId = wish.request.streamId();
        final SharedOutlet outlet = shared.get(streamId);
        if (outlet == null
                || outlet.isClosed()
                || outlet.equals(wish.publication)
                || connection.end() != null
                || members.stream()
                        .anyMatch(old -> old.outlet.equals(outlet) && old.session.connection.equals(connection))) {
            return;
        }
        wish.publication = outlet;
        final String refusal = keys.refusal(connection.name(), Permission.Kind.SUBSCRIBE, Integer.toString(streamId));
        if (refusal == null) {
            members.add(
                    new Member(outlet, wish, new OutboundSession(connection, StreamNotice.OPEN_MESSAGES, streamId)));
        } else {
            report(refusal);
            connection.abandon(
                    wish,
                    wish.request.with(
                            StreamNotice.ABANDONED,
                            0,
                            "has not given this node the permission subscribe:" + streamId
                                    + ". Its log has the remedy"));
        }
    }

    /** Returns the error of a close, or null. */
    private static Exception close(final AutoCloseable publication) {
        try {
            publication.close();
            return null;
        } catch (final Exception e) {
            return e;
        }
    }

    /** Closes the publications, and waits until they are read. Adds an error for each loss. */
    void close(final List<IOException> losses) {
        synchronized (this) {
            isClosed = true;
        }
        final List<OutboundSession> sessions = new ArrayList<>(direct);
        direct.forEach(session -> close(session.owner, session.request.streamId(), session.failure(), losses));
        shared.values().forEach(outlet -> close(outlet.owner, outlet.streamId, null, losses));
        members.stream().filter(Member::isComplete).forEach(member -> sessions.add(member.session));
        // the answers on the connections tell more
        direct.forEach(session -> plane.closedStreams.remove(session.request.sessionId()));
        members.forEach(member -> plane.closedStreams.remove(member.session.request.sessionId()));
        final long startNs = System.nanoTime();
        while (!sessions.isEmpty()) {
            sessions.removeIf(session -> !session.isBeingRead(startNs, context.closeTimeoutNs()));
            AeronClients.await(plane.aeron, PAUSE_NS);
        }
        direct.stream().filter(session -> !session.isRead()).forEach(lost -> losses.add(new IOException(lost.loss())));
        for (final Member member : members) {
            if (member.receiver != null && !member.end() && !member.isReplaced()) {
                losses.add(new IOException(member.session.loss()));
            }
            member.session.remove(plane.client);
        }
    }

    private static void close(
            final AutoCloseable publication, final int streamId, final String failure, final List<IOException> losses) {
        final Exception error = close(publication);
        if (error != null) {
            losses.add(new IOException(
                    "the last data of stream " + streamId + " can be lost: "
                            + (failure == null ? error.getMessage() : failure),
                    error));
        }
    }

    /** A peer that receives a shared publication. */
    private final class Member {
        private final SharedOutlet outlet;
        private final Wish wish;
        private final OutboundSession session;
        /** Null until it has joined. */
        private SharedOutlet.Receiver receiver;

        private int announcedCount;
        /** When it last was connected. */
        private long heardNs;
        /** At the last look while the publication was open. */
        private boolean isSilent;

        Member(final SharedOutlet outlet, final Wish wish, final OutboundSession session) {
            this.outlet = outlet;
            this.wish = wish;
            this.session = session;
        }

        /** Returns false if it is gone. */
        boolean serve() {
            if (receiver == null) {
                return tryJoin();
            }
            final boolean isOpen = !outlet.isClosed();
            final boolean hasEnded = session.failure() != null || (!isOpen && receiver.isDropped());
            final long nowNs = System.nanoTime();
            if (!hasEnded && plane.client.test(() -> receiver.tryResume() || receiver.publication.isConnected())) {
                heardNs = nowNs;
            }
            isSilent = isOpen ? heardNs != nowNs : isSilent;
            final int count = receiver.changeCount;
            final boolean isLeaving = heardNs != nowNs && (hasEnded || nowNs - heardNs < LEAVING_NS);
            while (announcedCount < (isLeaving ? count & ~1 : count)) {
                announce((++announcedCount & 1) == 0 ? Change.JOINED : Change.DROPPED);
            }
            if (!hasEnded) {
                return true;
            }
            outlet.remove(receiver, session.isRead());
            if (isOpen) {
                abandon(
                        Long.MAX_VALUE,
                        "has given up stream " + outlet.streamId
                                + ", because no datagram has reached this node for 10 s. Connect again");
                announce(Change.LEFT);
            } else if (!end()) {
                plane.closedStreams.remove(session.request.sessionId());
                if (!isReplaced()) {
                    report(session.loss());
                }
            }
            return false;
        }

        private boolean tryJoin() {
            try {
                if (session.isAbsent() || outlet.isClosed()) {
                    return false;
                }
                if (session.tryJoin(
                        plane.client,
                        context.mtuLength(),
                        channel -> plane.addAeronPublication(channel, outlet.streamId))) {
                    receiver = outlet.add(session.publication());
                    heardNs = System.nanoTime();
                    if (receiver != null) {
                        announce(Change.JOINED);
                    }
                }
                return true;
            } catch (final IOException | RuntimeException e) {
                report("streamId=" + outlet.streamId + ": " + session.connection.name() + " cannot join: "
                        + e.getMessage());
                abandon(0, "could not begin stream " + outlet.streamId + ". The logs of both ends have the reason");
                return false;
            }
        }

        /** Returns whether it is silent, and its node has joined again. That is so after a restart, until the former connection ends. */
        boolean isReplaced() {
            return isSilent
                    && members.stream()
                            .skip(members.indexOf(this) + 1L)
                            .anyMatch(later -> later.outlet.equals(outlet)
                                    && later.isComplete()
                                    && later.session.connection.name().equals(session.connection.name()));
        }

        /** Returns whether its session has the last frame. */
        boolean isComplete() {
            return receiver != null && !receiver.isDropped();
        }

        /** Returns whether it has read a closed publication to the end. Otherwise tells it how far the data reaches. */
        boolean end() {
            if (isComplete() && session.isRead()) {
                return true;
            }
            abandon(
                    isComplete() ? session.endPosition() : Long.MAX_VALUE,
                    "has closed stream " + outlet.streamId + " before this node had read all of it");
            return false;
        }

        private void abandon(final long position, final String reason) {
            session.connection.abandon(wish, session.request.with(StreamNotice.ABANDONED, position, reason));
        }

        private void announce(final Change change) {
            final String node = session.connection.name();
            events.execute(() -> {
                try {
                    handler.onReceiver(outlet.streamId, node, session.request.sessionId(), change);
                } catch (final RuntimeException e) {
                    context.errorHandler().onError(e);
                }
            });
        }
    }
}
