package io.venation.aeron;

import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.connection.InboundSessions;
import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.aeron.internal.connection.StreamConnection;
import io.venation.aeron.internal.connection.StreamNotice;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.frame.internal.PrintableText;
import io.venation.internal.Loops;
import io.venation.message.MessageLossHandler;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.CipherWarmUp;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.NodeAddress;
import io.venation.security.internal.SecureListener;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Receives encrypted streams from {@link EncryptedSender}s, at one port for TCP and UDP. A trusted node needs the permission {@code
 * publish:ID} for each stream id. {@link PlaneContext#errorHandler()} learns about refused, removed and lost senders.
 *
 * <p>Any thread. Stop the threads that poll, then close this receiver, then its plane.
 */
public final class EncryptedReceiver implements AutoCloseable {
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FAREWELL_NS = TimeUnit.SECONDS.toNanos(2);

    private final LatticePlane plane;
    private final DatagramKeys datagramKeys;
    private final ErrorHandler errors;
    private final String channel;
    private final int features = PeerConnection.featuresOfProperties();
    private final InboundSessions sessions;
    private final Map<DatagramPeer, Connection> connections = new ConcurrentHashMap<>();
    private final SecureListener listener;
    private volatile boolean isClosed;

    private EncryptedReceiver(final LatticePlane plane, final KeyDirectory keys, final NodeAddress address)
            throws IOException {
        this.plane = plane;
        datagramKeys = plane.keys();
        errors = plane.context().errorHandler();
        channel = ChannelKeys.receive(address.channel());
        sessions = new InboundSessions(
                plane.client,
                NetworkPaths.of(plane.driver().aeron()),
                plane.driver().gates(),
                keys,
                LatticePlane.threadErrors(plane.context()));
        listener = SecureListener.open(address.resolve(), keys, _ -> accept(), SystemNanoClock.INSTANCE);
    }

    /**
     * Starts to listen.
     *
     * @param plane   from {@link LatticePlane#launch}.
     * @param keys    the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param address {@code HOST:PORT} of this machine.
     * @return the receiver, without streams.
     * @throws IOException              if the key cannot be read, or the port is in use.
     * @throws IllegalArgumentException if the address is invalid.
     * @throws IllegalStateException    if the plane has an external driver.
     */
    public static EncryptedReceiver listen(final LatticePlane plane, final KeyDirectory keys, final String address)
            throws IOException {
        CipherWarmUp.start();
        final EncryptedReceiver receiver =
                new EncryptedReceiver(plane, keys, NodeAddress.toListen(address, plane::doWork));
        Thread.ofPlatform().daemon().name("venation-permissions").start(Loops.lasting(receiver::watch));
        return receiver;
    }

    /**
     * Opens a stream of messages. {@link PlaneContext#errorHandler()} learns about lost messages.
     *
     * @param streamId chosen by the application.
     * @return the subscription, for one thread. {@link #close()} closes it.
     * @throws IllegalStateException if a receiver of this plane has this stream id already, or this receiver is closed.
     */
    public MessageSubscription addMessageSubscription(final int streamId) {
        return sessions.subscribe(
                streamId,
                StreamNotice.OPEN_MESSAGES,
                () -> plane.addMessageSubscription(channel, streamId),
                messages -> reader(messages.frames()));
    }

    /**
     * Opens a stream of messages, as above.
     *
     * @param streamId chosen by the application.
     * @param losses   learns about messages that are not delivered.
     * @return the subscription.
     */
    public MessageSubscription addMessageSubscription(final int streamId, final MessageLossHandler losses) {
        return sessions.subscribe(
                streamId,
                StreamNotice.OPEN_MESSAGES,
                () -> plane.addMessageSubscription(channel, streamId, losses),
                messages -> reader(messages.frames()));
    }

    /**
     * Opens a stream of frames, as above.
     *
     * @param streamId chosen by the application.
     * @return the subscription.
     */
    public FrameSubscription addSubscription(final int streamId) {
        return sessions.subscribe(
                streamId,
                StreamNotice.OPEN_FRAMES,
                () -> plane.addSubscription(channel, streamId),
                EncryptedReceiver::reader);
    }

    private static InboundSessions.Reader reader(final FrameSubscription frames) {
        return new InboundSessions.Reader(frames.aeronSubscription(), frames::deliveredPosition);
    }

    /**
     * Returns the node that has sent a message or a frame.
     *
     * @param sessionId from the header of the message, or from the frame.
     * @return its name among the trusted nodes; null if the session is unknown, or has ended more than a minute ago.
     */
    public String sender(final int sessionId) {
        return sessions.node(sessionId);
    }

    private Connection accept() {
        final Connection connection = new Connection();
        plane.driver().gates().confine(connection.peer());
        connections.put(connection.peer(), connection);
        return connection;
    }

    /** Calls the handler on another thread, so that it can block or throw without stopping the checks or the listener. */
    private void report(final String problem) {
        Thread.startVirtualThread(() -> errors.onError(new IOException(problem)));
    }

    private void watch() {
        while (!isClosed) {
            for (final Connection connection : connections.values()) {
                final String withdrawal = sessions.withdrawal(connection.peer());
                if (withdrawal != null && connection.dismissal == null) {
                    connection.dismiss("has withdrawn a permission of this node. Its log has the remedy");
                    report(withdrawal);
                }
                for (final StreamNotice end : sessions.takeEnds(connection.peer())) {
                    Thread.startVirtualThread(() -> connection.trySend(end));
                }
            }
            sessions.expire(connections::containsKey, System.nanoTime());
            LockSupport.parkNanos(CHECK_NS);
        }
    }

    /**
     * Closes the subscriptions and the port. Data that was not polled is lost. Each sender learns how far its streams were read, which
     * takes at most 2 s. Closing twice has no effect.
     */
    @Override
    public synchronized void close() {
        isClosed = true;
        AeronClients.withoutInterrupt(() -> {
            sessions.close();
            connections.values().forEach(connection -> connection.dismiss("has closed. Connect again when it listens"));
            final long deadlineNs = System.nanoTime() + FAREWELL_NS;
            while (connections.values().stream().anyMatch(connection -> !connection.isLost)
                    && System.nanoTime() - deadlineNs < 0) {
                AeronClients.await(plane.driver().aeron(), TimeUnit.MILLISECONDS.toNanos(1));
            }
            listener.close();
        });
    }

    /** The connection to one sender. */
    private final class Connection extends StreamConnection {
        /** The reason why this sender may not continue, or null. */
        private volatile String dismissal;

        private volatile boolean isLost;

        Connection() {
            super(datagramKeys, features, null, sessions);
        }

        /** Removes the keys at once, and informs the sender in the background. */
        synchronized void dismiss(final String reason) {
            dismissal = reason;
            cutOff();
            Thread.startVirtualThread(this::sendDismissal);
        }

        private void sendDismissal() {
            sessions.positions(peer()).forEach(this::trySend);
            isLost = !trySend(new StreamNotice(StreamNotice.CLOSED, 0, 0, StreamNotice.NO_IMAGE, dismissal));
        }

        /** A dismissed sender can connect to learn the reason, but no key is installed for its numbers. */
        @Override
        public synchronized KeyNumbers onConnect(final ConnectionKeys connected) {
            return dismissal == null ? super.onConnect(connected) : new KeyNumbers(0, -1);
        }

        @Override
        public synchronized void onReady(final ConnectionKeys connected, final KeyNumbers numbers) {
            if (dismissal == null) {
                super.onReady(connected, numbers);
            }
        }

        @Override
        protected void onNotice(final StreamNotice notice) throws IOException {
            if (dismissal == null) {
                if (hasPath()) { // the socket exists only while there is a subscription
                    sessions.attach(path());
                }
                trySend(sessions.answer(peer(), notice));
            } else {
                sendDismissal();
            }
        }

        @Override
        public void onEnd(final String reason, final boolean isTemporary) {
            super.onEnd(reason, isTemporary);
            connections.remove(peer());
            plane.driver().gates().release(peer());
            if (reason != null) {
                report(PrintableText.of(reason));
            }
        }
    }
}
