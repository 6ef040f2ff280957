package io.venation.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.aeron.internal.connection.StreamConnection;
import io.venation.aeron.internal.connection.StreamNotice;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.frame.internal.PrintableText;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.CipherWarmUp;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.HostAddresses;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.NodeAddress;
import io.venation.security.internal.SecureClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Sends encrypted streams to an {@link EncryptedReceiver}. The streams continue when a node replaces its key, or the TLS connection is
 * lost for a moment. They end when the receiver does, because data can then be missing. Close this sender then, and connect again.
 *
 * <p>Any thread. Stop the threads that offer frames, then close this sender, then its plane.
 */
public final class EncryptedSender implements AutoCloseable {
    private static final long OPEN_NS = TimeUnit.SECONDS.toNanos(10);
    /** A receiver adds its subscriptions after it has opened its port. */
    private static final long SUBSCRIBE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final LatticePlane plane;
    private final PlaneContext context;
    private final NodeAddress address;
    /** Null if the name is unknown, which the connection reports. */
    private final InetSocketAddress server;

    private final Connection connection;
    private final SecureClient client;
    private final SecureRandom random = new SecureRandom();
    /** By Aeron session. */
    private final Map<Integer, Outbound> streams = new ConcurrentHashMap<>();
    /** The reason for the end of the connection, or null. */
    private volatile String end;
    /** Keeps the socket of the path open. Null before the first stream, and if the receiver has no paths. */
    private volatile Subscription socket;

    /** A stream that has ended while its publication was open, or null. */
    private volatile Outbound broken;

    private EncryptedSender(final LatticePlane plane, final KeyDirectory keys, final NodeAddress address)
            throws IOException {
        this.plane = plane;
        this.address = address;
        context = plane.context();
        keys.key(); // fails before the driver has a peer
        server = resolve(address);
        connection = new Connection(plane.keys());
        client = SecureClient.open(
                address.host(), address.port(), address.node(), keys, connection, SystemNanoClock.INSTANCE);
    }

    /**
     * Connects to a receiver, and waits for the handshake.
     *
     * @param plane    from {@link LatticePlane#launch}.
     * @param keys     the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param receiver {@code NAME} or {@code NAME:PORT} of a trusted node with an address, or {@code HOST:PORT} for any trusted node.
     * @return the sender, without streams.
     * @throws IOException              if the receiver does not answer for 4 s, or one node does not trust the other.
     * @throws IllegalArgumentException if the address is invalid.
     * @throws IllegalStateException    if the plane has an external driver.
     */
    public static EncryptedSender connect(final LatticePlane plane, final KeyDirectory keys, final String receiver)
            throws IOException {
        CipherWarmUp.start();
        final EncryptedSender sender = new EncryptedSender(plane, keys, NodeAddress.ofPeer(receiver, keys));
        try {
            while (!sender.connection.isReady()) {
                sender.requireOpen();
                sender.pause();
            }
            return sender;
        } catch (final IOException | RuntimeException e) {
            sender.client.close();
            throw e;
        }
    }

    /**
     * Opens a stream of messages, and waits until the receiver has joined it.
     *
     * @param streamId of the receiver's subscription.
     * @return the connected publication, which {@link #close()} closes.
     * @throws IOException if this node lacks the permission {@code publish:ID}, the receiver lacks the subscription, or UDP is blocked.
     */
    public MessagePublication addMessagePublication(final int streamId) throws IOException {
        return add(
                StreamNotice.OPEN_MESSAGES,
                streamId,
                plane::addMessagePublication,
                MessagePublication::aeronPublication);
    }

    /**
     * Opens a stream of frames, and waits until the receiver has joined it.
     *
     * @param streamId of the receiver's subscription.
     * @return the connected publication, which {@link #close()} closes.
     * @throws IOException as {@link #addMessagePublication} does.
     */
    public FramePublication addPublication(final int streamId) throws IOException {
        return add(StreamNotice.OPEN_FRAMES, streamId, plane::addPublication, FramePublication::aeronPublication);
    }

    private synchronized <T extends AutoCloseable> T add(
            final int type,
            final int streamId,
            final BiFunction<String, Integer, T> opener,
            final Function<T, ExclusivePublication> publicationOf)
            throws IOException {
        streams.values().removeIf(old -> old.publication.isClosed() && old.isRead());
        final int sessionId = random.nextInt();
        final Outbound stream = new Outbound(new StreamNotice(type, streamId, sessionId, StreamNotice.NO_IMAGE, ""));
        streams.put(sessionId, stream);
        try {
            await(
                    stream,
                    () -> stream.last.type() == StreamNotice.ACCEPTED,
                    " does not answer. Check that it receives encrypted streams at this port");
            final T opened = opener.apply(
                    ChannelKeys.sendTo(channel() + "|session-id=" + sessionId, connection.peer()), streamId);
            stream.owner = opened;
            final ExclusivePublication publication = publicationOf.apply(opened);
            await(
                    stream,
                    () -> stream.last.position() >= 0
                            && plane.client.test(() -> publication.isConnected() && publication.positionLimit() > 0),
                    " answers over TCP, but takes no stream. Check its log. If an end has "
                            + PeerConnection.TCP_PROPERTY + "=never, allow UDP at this port");
            stream.publication = publication;
            return opened;
        } catch (final IOException | RuntimeException e) {
            streams.remove(sessionId);
            CloseHelper.quietClose(stream.owner);
            throw e;
        }
    }

    private void await(final Outbound stream, final BooleanSupplier condition, final String problem)
            throws IOException {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            final StreamNotice last = stream.last;
            final long waitedNs = System.nanoTime() - startNs;
            if (stream.failure() != null) {
                throw new IOException(stream.failure());
            }
            if (last.type() == StreamNotice.ABSENT && waitedNs >= SUBSCRIBE_NS) {
                throw new IOException(address + " " + last.reason());
            }
            if (waitedNs >= OPEN_NS) {
                throw new IOException(address + problem);
            }
            stream.ask();
            pause();
        }
    }

    private static InetSocketAddress resolve(final NodeAddress address) throws IOException {
        try {
            return address.resolve();
        } catch (final UnknownHostException _) {
            return null;
        }
    }

    /** Returns the channel for a publication, and opens the socket of the path for the first one. */
    private String channel() {
        if (!connection.hasPath()) {
            return address.channel();
        }
        if (socket == null) {
            final String replies =
                    ChannelKeys.receive("aeron:udp?endpoint=" + HostAddresses.anyPort(server.getAddress()));
            plane.driver().gates().confine(connection.peer());
            socket = plane.client.call(() -> ChannelKeys.addSubscription(plane.driver().aeron(), replies, random.nextInt()));
            NetworkPaths.of(plane.driver().aeron()).attach(connection.path(), socket);
            if (connection.path().isClosed()) {
                closeSocket();
            }
        }
        return connection
                .path()
                .channel(NetworkPaths.growing(address.channel(), context.mtuLength(), server.getAddress()));
    }

    private void closeSocket() {
        plane.driver().gates().release(connection.peer());
        if (plane.client.gate.enter()) {
            try {
                CloseHelper.quietClose(socket);
            } finally {
                plane.client.gate.leave();
            }
        }
    }

    private void pause() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted while waiting for " + address);
        }
        AeronClients.await(plane.driver().aeron(), PAUSE_NS);
    }

    /**
     * Checks that another offer can succeed. Call this method after a negative result of an offer. It neither waits nor allocates.
     *
     * @throws IOException with the reason, if the connection or an open publication has ended.
     */
    public void requireOpen() throws IOException {
        if (end != null) {
            throw new IOException(end);
        }
        if (broken != null) {
            throw new IOException(broken.failure());
        }
        if (plane.isClosed()) {
            throw new IOException("the plane is closed");
        }
    }

    /**
     * Closes the publications, waits until the receiver's handler has got all their data, and ends the connection. Closing twice has no effect.
     *
     * @throws IOException if data can be lost, because the receiver has ended, or has polled nothing for {@link
     *     PlaneContext#closeTimeoutNs()}. The sender is closed in this case too.
     */
    @Override
    public synchronized void close() throws IOException {
        final List<IOException> losses = new ArrayList<>();
        try {
            AeronClients.withoutInterrupt(() -> {
                streams.forEach((sessionId, stream) -> {
                    stream.attempt(stream.owner, losses);
                    plane.closedStreams.remove(sessionId); // the answers on the connection tell more
                });
                streams.values().forEach(stream -> stream.attempt(stream::awaitRead, losses));
            });
        } finally {
            streams.clear();
            end = "the connection to " + address + " is closed";
            AeronClients.withoutInterrupt(() -> {
                if (connection.hasPath()) {
                    connection.path().drain();
                }
                client.close();
            });
        }
        if (!losses.isEmpty()) {
            losses.stream().skip(1).forEach(losses.getFirst()::addSuppressed);
            throw losses.getFirst();
        }
    }

    /** One publication, and its state at the receiver. */
    private final class Outbound {
        private final StreamNotice request;
        /** One request at a time cannot fill the connection to a paused receiver. */
        private final AtomicBoolean isAsking = new AtomicBoolean();

        /** The last answer, or the request. */
        private volatile StreamNotice last;
        /** Null until the receiver has joined. */
        private volatile ExclusivePublication publication;

        private AutoCloseable owner;

        Outbound(final StreamNotice request) {
            this.request = request;
            last = request;
        }

        void ask() {
            if (last.type() != StreamNotice.ENDED && !isAsking.getAndSet(true)) {
                connection.trySend(
                        last.type() == StreamNotice.ACCEPTED
                                ? request.with(StreamNotice.QUERY, StreamNotice.NO_IMAGE, "")
                                : request);
            }
        }

        void onAnswer(final StreamNotice answer) {
            if (last.type() != StreamNotice.ENDED) {
                last = answer.with(answer.type(), Math.max(answer.position(), last.position()), answer.reason());
                isAsking.set(false);
                if (answer.type() == StreamNotice.ENDED && publication != null && !publication.isClosed()) {
                    broken = this;
                }
            }
        }

        String failure() {
            return last.type() == StreamNotice.ENDED ? address + " " + last.reason() : end;
        }

        /** A closed publication has no position, but it still has its place in the term. */
        boolean isRead() {
            return last.position()
                    >= LogBufferDescriptor.computePosition(
                            publication.termId(),
                            publication.termOffset(),
                            publication.positionBitsToShift(),
                            publication.initialTermId());
        }

        void awaitRead() throws IOException {
            long position = last.position();
            long progressNs = System.nanoTime();
            while (!isRead() && failure() == null && System.nanoTime() - progressNs < context.closeTimeoutNs()) {
                ask();
                pause();
                if (last.position() > position) {
                    position = last.position();
                    progressNs = System.nanoTime();
                }
            }
            if (!isRead()) {
                throw new IOException(
                        address + " has not confirmed it. Check that it runs and polls, or raise closeTimeoutNs");
            }
        }

        /** Runs a step of the close, and records its failure. */
        void attempt(final AutoCloseable step, final List<IOException> losses) {
            try {
                step.close();
            } catch (final Exception e) {
                losses.add(new IOException(
                        "the last data of stream " + request.streamId() + " can be lost: "
                                + (failure() == null ? e.getMessage() : failure()),
                        e));
            }
        }
    }

    private final class Connection extends StreamConnection {
        Connection(final DatagramKeys keys) {
            super(keys, server == null ? 0 : PeerConnection.featuresOfProperties(), server, null);
        }

        /** Answers can be lost with the last connection, and another process can listen now. */
        @Override
        public void onOpen(final MessageOutput opened) {
            super.onOpen(opened);
            for (final Outbound stream : streams.values()) {
                stream.isAsking.set(false);
                stream.ask();
            }
        }

        @Override
        protected void onNotice(final StreamNotice notice) {
            final Outbound stream = streams.get(notice.sessionId());
            if (notice.type() == StreamNotice.CLOSED) {
                end = address + " " + notice.reason();
                CloseHelper.quietClose(client); // null if the constructor still runs
            } else if (stream != null) {
                stream.onAnswer(notice);
            }
        }

        @Override
        public void onEnd(final String reason, final boolean isTemporary) {
            super.onEnd(reason, isTemporary);
            if (socket != null) {
                closeSocket();
            }
            if (reason != null) {
                end = PrintableText.of(reason);
            }
        }
    }
}
