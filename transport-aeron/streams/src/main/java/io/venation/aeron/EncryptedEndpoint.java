package io.venation.aeron;

import io.aeron.Subscription;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.TermMemory;
import io.venation.aeron.internal.connection.InboundSessions;
import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.aeron.internal.connection.StreamConnection;
import io.venation.aeron.internal.connection.StreamNotice;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.internal.Loops;
import io.venation.message.MessageLossHandler;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.CipherWarmUp;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.HostAddresses;
import io.venation.security.internal.NodeAddress;
import io.venation.security.internal.SecureClient;
import io.venation.security.internal.SecureListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/**
 * One end of encrypted streams, which can both publish and subscribe. An end that connects has one peer, and needs no open port. An end
 * that listens has many, at one port for TCP and UDP. The streams continue when a node replaces its key, or the TLS connection is lost for
 * a moment. {@link PlaneContext#errorHandler()} learns about refused, removed and lost peers.
 *
 * <p>Any thread. Stop the threads that use the streams, then close this end, then its plane.
 */
public abstract sealed class EncryptedEndpoint implements AutoCloseable permits EncryptedReceiver, EncryptedSender {
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FAREWELL_NS = TimeUnit.SECONDS.toNanos(2);

    final LatticePlane plane;
    final OutboundStreams outbound;
    /** Null at an end that listens. */
    final StreamConnection connection;

    private final InboundSessions inbound;
    private final Map<DatagramPeer, StreamConnection> connections = new ConcurrentHashMap<>();
    /** Of all subscriptions. */
    private final String channel;

    private final Runnable duty = this::doDuty;
    private final Thread watcher =
            Thread.ofPlatform().daemon().name("venation-peers").unstarted(Loops.lasting(this::watch));
    /** The TLS client or listener. */
    private volatile AutoCloseable tls;
    /** Keeps the socket of the paths open. */
    private volatile Subscription socket;

    /** Whether the outbound streams can have work. */
    private volatile boolean isDue;

    private volatile boolean isClosed;

    EncryptedEndpoint(final LatticePlane plane, final KeyDirectory keys, final String text, final boolean listens)
            throws IOException {
        CipherWarmUp.start();
        this.plane = plane;
        final NodeAddress address =
                listens ? NodeAddress.toListen(text, plane::doWork) : NodeAddress.ofPeer(text, keys);
        final int features = PeerConnection.featuresOfProperties();
        final StreamConnection.Owner owner = new ConnectionOwner();
        inbound = new InboundSessions(
                plane.client,
                path -> NetworkPaths.of(plane.aeron).attach(path, socket),
                plane.driver().gates(),
                keys,
                LatticePlane.threadErrors(plane.context()));
        outbound = new OutboundStreams(plane, keys, this::wake);
        keys.key(); // fails before the driver has a peer
        final InetSocketAddress server = listens ? null : resolve(address);
        channel = ChannelProfile.subscriptionChannel(
                TermMemory.sparse(ChannelKeys.receive(listens ? address.channel() : anyPort(server))), plane.context());
        connection = listens
                ? null
                : add(new StreamConnection(
                        plane.keys(), server == null ? 0 : features, address, server, inbound, owner));
        try {
            socket = plane.client.call(
                    () -> ChannelKeys.addSubscription(plane.aeron, channel, new SecureRandom().nextInt()));
            if (listens) {
                tls = SecureListener.open(
                        address.resolve(),
                        keys,
                        _ -> add(new StreamConnection(plane.keys(), features, null, null, inbound, owner)),
                        SystemNanoClock.INSTANCE);
            } else {
                connect(address, keys);
            }
        } catch (final IOException | RuntimeException e) {
            CloseHelper.quietClose(tls);
            closeSocket();
            throw e;
        }
        if (plane.context().usesInvoker()) {
            plane.duties.add(duty);
        }
        watcher.start();
    }

    private static InetSocketAddress resolve(final NodeAddress address) throws IOException {
        try {
            return address.resolve();
        } catch (final UnknownHostException _) {
            return null; // the TLS client reports it
        }
    }

    /** Without the tag, each subscription would get a port of its own from the system. */
    private String anyPort(final InetSocketAddress server) {
        return "aeron:udp?endpoint=" + (server == null ? "127.0.0.1:0" : HostAddresses.anyPort(server.getAddress()))
                + "|tags=" + plane.aeron.nextCorrelationId() + "|" + NetworkPaths.SHARED_PARAMETER + "=true";
    }

    private StreamConnection add(final StreamConnection added) {
        plane.driver().gates().confine(added.peer());
        connections.put(added.peer(), added);
        return added;
    }

    private void connect(final NodeAddress address, final KeyDirectory keys) throws IOException {
        tls = SecureClient.open(
                address.host(), address.port(), address.node(), keys, connection, SystemNanoClock.INSTANCE);
        while (!connection.isReady()) {
            requireOpen();
            outbound.pause(connection);
        }
        if (connection.hasPath()) {
            inbound.attach(connection.path());
        }
    }

    /**
     * Opens a stream of messages. Each receiver must give this node the permission {@code publish:ID}.
     *
     * <p>An end that has connected sends it to its peer, and waits until that has joined. An end that listens does not wait. It sends the
     * stream to all peers that subscribe and have the permission {@code subscribe:ID}, and seals each frame once. The slowest of them holds
     * the sender back, unless it has been silent for 5 s.
     *
     * @param streamId of the subscriptions.
     * @return the publication, which {@link #close()} closes.
     * @throws IOException           if this end has connected, and it lacks the permission, the peer lacks the subscription, or UDP is blocked.
     * @throws IllegalStateException if this end listens, and has an open publication with this stream id.
     */
    public final MessagePublication addMessagePublication(final int streamId) throws IOException {
        return connection == null ? addShared(streamId, Long.MAX_VALUE) : addMessages(connection, streamId);
    }

    /**
     * Opens a stream of messages that drops slow receivers, at an end that listens. A dropped receiver misses messages until it has caught
     * up, and its subscription reports the gap.
     *
     * @param streamId  of the subscriptions.
     * @param dropAfter how long a receiver whose buffers are full may hold the sender back before it has caught up; ≥ 0.
     * @return the publication, which {@link #close()} closes.
     * @throws IllegalStateException if this end has connected, or has an open publication with this stream id.
     */
    public final MessagePublication addMessagePublication(final int streamId, final Duration dropAfter) {
        if (dropAfter.isNegative()) {
            throw new IllegalArgumentException("dropAfter=" + dropAfter + ": must be ≥ 0");
        }
        if (connection != null) {
            throw new IllegalStateException("only an end that listens drops receivers. Call listen instead of connect");
        }
        return addShared(streamId, TimeUnit.NANOSECONDS.convert(dropAfter));
    }

    /**
     * Opens a stream of messages to one publisher, on the connection of its stream, and waits until it has joined. No other peer gets these
     * messages. The publisher needs a subscription, and must give this node the permission {@code publish:ID}.
     *
     * @param sessionId from the header of a message, from a frame, or from a {@link PublisherHandler}.
     * @param streamId  of the publisher's subscription.
     * @return the connected publication. At an end that listens, it closes when the publisher's subscription or connection ends.
     * @throws IOException if the publisher has gone, lacks the subscription, or has not given the permission.
     */
    public final MessagePublication addAnswerPublication(final int sessionId, final int streamId) throws IOException {
        final DatagramPeer peer = inbound.peer(sessionId);
        final StreamConnection to = peer == null ? null : connections.get(peer);
        if (to == null) {
            throw new IOException("sessionId=" + sessionId + ": its publisher is not connected to this end");
        }
        return addMessages(to, streamId);
    }

    private synchronized MessagePublication addMessages(final StreamConnection to, final int streamId)
            throws IOException {
        return outbound.add(
                to,
                StreamNotice.OPEN_MESSAGES,
                streamId,
                plane::addMessagePublication,
                MessagePublication::aeronPublication);
    }

    private MessagePublication addShared(final int streamId, final long patienceNs) {
        return outbound.addShared(channel, streamId, patienceNs);
    }

    /**
     * Sets the handler that learns when receivers join, are dropped or leave, at an end that listens. Without one, {@link
     * PlaneContext#errorHandler()} learns about the last two.
     *
     * @param handler set it before the first publication.
     */
    public final void onReceiver(final ReceiverHandler handler) {
        outbound.handler = Objects.requireNonNull(handler, "handler");
    }

    /**
     * Opens a stream of messages from the peers that have the permission {@code publish:ID}. {@link PlaneContext#errorHandler()} learns
     * about lost messages. If the peer that listens refuses the subscription, that handler and {@link #requireOpen()} have the reason.
     *
     * @param streamId chosen by the application.
     * @return the subscription, for one thread. {@link #close()} closes it.
     * @throws IllegalStateException if this plane has an encrypted subscription with this stream id already, or this end is closed.
     */
    public final MessageSubscription addMessageSubscription(final int streamId) {
        return addMessageSubscription(streamId, plane.reportLosses(streamId));
    }

    /**
     * Opens a stream of messages, as above.
     *
     * @param streamId chosen by the application.
     * @param losses   learns about messages that are not delivered.
     * @return the subscription.
     */
    public final MessageSubscription addMessageSubscription(final int streamId, final MessageLossHandler losses) {
        return subscribe(
                streamId,
                StreamNotice.OPEN_MESSAGES,
                own -> plane.addMessageSubscription(own, streamId, losses),
                MessageSubscription::frames);
    }

    final <T extends AutoCloseable> T subscribe(
            final int streamId,
            final int type,
            final Function<String, T> opener,
            final Function<T, FrameSubscription> framesOf) {
        final T opened = inbound.subscribe(streamId, type, () -> opener.apply(channel), subscription -> {
            final FrameSubscription frames = framesOf.apply(subscription);
            frames.knownEnds = inbound::knownEnd;
            return new InboundSessions.Reader(frames.aeronSubscription(), frames::deliveredPosition);
        });
        if (connection != null) {
            inbound.wishes().stream()
                    .filter(wish -> wish.streamId() == streamId)
                    .forEach(wish -> connection.send(wish.with(wish.type(), StreamNotice.NO_IMAGE, "")));
        }
        return opened;
    }

    /**
     * Returns the node that has sent a message or a frame.
     *
     * @param sessionId from the header of the message, or from the frame.
     * @return its name among the trusted nodes; null if the session is unknown, or has ended more than a minute ago.
     */
    public final String sender(final int sessionId) {
        final DatagramPeer peer = inbound.peer(sessionId);
        return peer == null ? null : peer.node();
    }

    /**
     * Checks that the streams can continue. Call this method after a negative result of an offer, or an empty poll. It neither waits nor
     * allocates. An end that listens stays open if its peers fail.
     *
     * @throws IOException with the reason, if this end is closed, or if it has connected and the connection or an open stream has ended.
     *     Data can then be missing. Close this end, and connect again.
     */
    public final void requireOpen() throws IOException {
        if (connection != null && connection.failure() != null) {
            throw new IOException(connection.failure());
        }
        if (plane.isClosed()) {
            throw new IOException("the plane is closed. If it has failed, its errorHandler has got the cause");
        }
        if (isClosed) {
            throw new IOException("this end of the encrypted streams is closed");
        }
    }

    private void wake() {
        isDue = true;
        LockSupport.unpark(watcher);
    }

    /** Runs in the duty cycle if the plane has no threads, otherwise in the watcher. */
    private void doDuty() {
        if (isDue) {
            isDue = false;
            if (outbound.serve(connections.values(), connection == null)) {
                isDue = true;
            }
        }
    }

    private void watch() {
        final boolean usesInvoker = plane.context().usesInvoker();
        long checkedNs = System.nanoTime();
        while (!isClosed && !plane.isClosed()) {
            if (System.nanoTime() - checkedNs >= CHECK_NS) {
                checkedNs = System.nanoTime();
                connections.values().forEach(this::check);
                inbound.expire(connections::containsKey, checkedNs);
                isDue = true;
            }
            if (!usesInvoker) {
                doDuty();
            }
            LockSupport.parkNanos(
                    isDue && !usesInvoker ? OutboundStreams.PAUSE_NS : checkedNs + CHECK_NS - System.nanoTime());
        }
    }

    private void check(final StreamConnection checked) {
        final String withdrawal = inbound.withdrawal(checked.peer());
        final String reason = withdrawal != null ? withdrawal : outbound.withdrawal(checked);
        if (reason != null && checked.end() == null) {
            checked.expel(reason);
        }
        inbound.takeEnds(checked.peer()).forEach(checked::send);
    }

    /** Closes this end, see {@link EncryptedSender#close()}. */
    @Override
    public abstract void close() throws IOException;

    /** The subscriptions close first, so that two ends that close at the same time do not wait for each other. */
    final synchronized void closeAll() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        plane.duties.remove(duty);
        LockSupport.unpark(watcher);
        final List<IOException> losses = new ArrayList<>();
        AeronClients.withoutInterrupt(() -> {
            try {
                inbound.close();
                connections
                        .values()
                        .forEach(each -> inbound.positions(each.peer()).forEach(each::send));
                outbound.close(losses);
            } finally {
                hangUp();
            }
        });
        if (!losses.isEmpty()) {
            losses.stream().skip(1).forEach(losses.getFirst()::addSuppressed);
            throw losses.getFirst();
        }
    }

    private void hangUp() {
        final List<StreamConnection> open = List.copyOf(connections.values());
        for (final StreamConnection each : open) {
            if (each.hasPath()) {
                each.path().drain();
            }
            each.dismiss(connection == null ? "has closed. Connect again when it listens" : "has closed");
        }
        final long deadlineNs = System.nanoTime() + FAREWELL_NS;
        while (open.stream().anyMatch(StreamConnection::awaitsFarewell) && System.nanoTime() - deadlineNs < 0) {
            AeronClients.await(plane.aeron, OutboundStreams.PAUSE_NS);
        }
        CloseHelper.quietClose(tls);
        if (connection == null) { // otherwise the last datagrams still need it
            closeSocket();
        }
    }

    private void closeSocket() {
        if (plane.client.gate.enter()) {
            try {
                AeronClients.withoutInterrupt(() -> CloseHelper.quietClose(socket));
            } finally {
                plane.client.gate.leave();
            }
        }
    }

    private final class ConnectionOwner implements StreamConnection.Owner {
        @Override
        public void report(final String problem) {
            outbound.report(problem);
        }

        @Override
        public void onChange(final StreamConnection changed) {
            if (changed.equals(connection) && changed.end() != null) {
                changed.afterNotices(() -> CloseHelper.quietClose(tls));
            }
            wake();
        }

        @Override
        public void onEnd(final StreamConnection ended) {
            connections.remove(ended.peer());
            plane.driver().gates().release(ended.peer());
            if (ended.equals(connection)) {
                closeSocket();
            }
        }
    }
}
