package io.venation.aeron.internal.connection;

import io.venation.aeron.internal.TermMemory;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.frame.internal.PrintableText;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.HostAddresses;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.NodeAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** One end of the connection of encrypted streams. Both ends can send and receive streams, and exchange the same notices. Thread-safe. */
public final class StreamConnection extends PeerConnection {
    /** Each session has one open request, so only a peer that reads nothing fills the queue. */
    private static final int QUEUE_LIMIT = 4 * InboundSessions.SESSION_LIMIT;

    /** Learns about the changes of a connection. The methods must not wait. */
    public interface Owner {
        void report(String problem);

        /** The peer has subscribed, or has ended a session or all of them. */
        void onChange(StreamConnection connection);

        void onEnd(StreamConnection connection);
    }

    /** A subscription of the peer. It gets one session of each publication, because a second one would begin after a gap. */
    public static final class Wish {
        public final StreamNotice request;
        /** The last publication that has served or refused it. For one thread. */
        public Object publication;

        private volatile StreamNotice abandonment;

        private Wish(final StreamNotice request) {
            this.request = request;
        }
    }

    /** By Aeron session. */
    final Map<Integer, OutboundSession> outbound = new ConcurrentHashMap<>();
    /** By stream id. */
    private final Map<Integer, Wish> wishes = new ConcurrentHashMap<>();
    /** Sends the notices in order. If the threads that read sent them, both ends could wait for each other. */
    private final ThreadPoolExecutor notices = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUE_LIMIT),
            Thread.ofVirtual().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    /** Of the peer that listens; null at that end. */
    private final NodeAddress address;

    private final InboundSessions inbound;
    private final Owner owner;
    private volatile InetSocketAddress remote;
    /** The reason for the end of all streams, or null. */
    private volatile String end;
    /** The reason for the end of a stream that was in use, or null. */
    private volatile String broken;
    /** The reason why the peer may not continue, or null. */
    private volatile String dismissal;
    /** Whether a dismissed peer can still be reading its notices. */
    private volatile boolean awaitsFarewell = true;

    /**
     * Creates a connection.
     *
     * @param address of the peer that listens; null at that end.
     * @param server  that address after its resolution; null if the name is unknown, which the TLS client reports.
     */
    public StreamConnection(
            final DatagramKeys keys,
            final int features,
            final NodeAddress address,
            final InetSocketAddress server,
            final InboundSessions inbound,
            final Owner owner) {
        super(keys, features, server, address == null ? inbound : null);
        this.address = address;
        this.inbound = inbound;
        this.owner = owner;
    }

    /** Names the peer for users. */
    public String name() {
        return address == null ? peer().node() : address.toString();
    }

    /** Returns whether both ends have paths. */
    public boolean hasPath() {
        return path() != null && path().isSupported();
    }

    /** Returns the channel for a publication. On a path, the address only chooses the defaults. */
    String channel(final int chosenMtu) {
        final String plain = address != null
                ? address.channel()
                : "aeron:udp?endpoint=" + HostAddresses.text(remote.getAddress().getHostAddress(), remote.getPort());
        return TermMemory.sparse(ChannelKeys.sendTo(
                hasPath() ? path().channel(NetworkPaths.growing(plain, chosenMtu, remote.getAddress())) : plain,
                peer()));
    }

    public Collection<OutboundSession> outbound() {
        return outbound.values();
    }

    public Collection<Wish> wishes() {
        return wishes.values();
    }

    /** Returns why no stream can continue, or null. */
    public String end() {
        return end;
    }

    /** Returns why the connection or a stream that was in use has ended, or null. */
    public String failure() {
        return end != null ? end : broken;
    }

    void onBroken(final String reason) {
        broken = reason;
    }

    /** Sends a notice in the background. If the connection is lost, both ends repeat their requests on the next one. */
    public void send(final StreamNotice notice) {
        notices.execute(() -> trySend(notice.encode()));
    }

    /** Runs an action in the background, after the earlier notices have left. */
    public void afterNotices(final Runnable action) {
        notices.execute(action);
    }

    /** Tells the peer that a subscription gets no more data. It can be absent, so it learns that again when it returns. */
    public void abandon(final Wish wish, final StreamNotice notice) {
        wish.abandonment = notice;
        send(notice);
    }

    /** Ends all streams, and tells the peer why, and how far its streams were read. The end that has connected then hangs up. */
    public synchronized void dismiss(final String reason) {
        dismissal = dismissal == null ? reason : dismissal;
        inbound.positions(peer()).forEach(this::send);
        notices.execute(() -> {
            final boolean isSent =
                    trySend(new StreamNotice(StreamNotice.CLOSED, 0, 0, StreamNotice.NO_IMAGE, dismissal).encode());
            if (!isSent || address != null) {
                awaitsFarewell = false;
            }
        });
    }

    public boolean awaitsFarewell() {
        return awaitsFarewell;
    }

    /** Dismisses a peer that has lost a permission, and removes its keys at once. */
    public synchronized void expel(final String withdrawal) {
        dismiss("has withdrawn a permission of this node. Its log has the remedy");
        cutOff();
        owner.report(withdrawal);
        onGone(withdrawal);
    }

    private void onGone(final String reason) {
        end = end == null ? reason : end;
        owner.onChange(this);
    }

    /** A dismissed peer can connect to learn the reason, but no key is installed for its numbers. */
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
    public void onFeatures(final int other, final InetSocketAddress source) {
        remote = source;
        super.onFeatures(other, source);
    }

    /** Answers can be lost with the last connection, and another process can listen now. */
    @Override
    public void onOpen(final MessageOutput opened) {
        super.onOpen(opened);
        outbound.values().forEach(OutboundSession::askAgain);
        if (address != null) {
            notices.execute(() -> inbound.wishes().forEach(this::send));
        }
    }

    @Override
    public void onMessage(final DirectBuffer message, final int length) throws IOException {
        final StreamNotice notice = StreamNotice.decode(message, length);
        switch (notice.type()) {
            case StreamNotice.ACCEPTED, StreamNotice.ABSENT, StreamNotice.ENDED -> onAnswer(notice);
            case StreamNotice.CLOSED -> onGone(name() + " " + notice.reason());
            case StreamNotice.ABANDONED -> {
                if (inbound.abandon(peer(), notice) && address != null && failure() == null) {
                    broken = name() + " " + notice.reason();
                    owner.report(broken);
                }
            }
            default -> onRequest(notice);
        }
    }

    private void onAnswer(final StreamNotice answer) {
        final OutboundSession session = outbound.get(answer.sessionId());
        if (session != null) {
            session.onAnswer(answer);
            if (answer.type() == StreamNotice.ENDED) {
                owner.onChange(this);
            }
        }
    }

    private void onRequest(final StreamNotice request) throws IOException {
        if (dismissal != null) {
            dismiss(dismissal);
        } else if (request.type() == StreamNotice.SUBSCRIBE) {
            onSubscribe(request);
        } else {
            send(inbound.answer(peer(), request));
        }
    }

    private void onSubscribe(final StreamNotice request) {
        final Wish known = wishes.get(request.streamId());
        if (known != null && known.request.sessionId() == request.sessionId()) {
            if (known.abandonment != null) {
                send(known.abandonment);
            }
        } else if (request.position() != StreamNotice.NO_IMAGE) {
            dismiss("has restarted, or has given up this node. Connect again");
        } else if (known == null && wishes.size() >= InboundSessions.SESSION_LIMIT) {
            dismiss("serves " + wishes.size() + " stream ids on one connection, which is its limit. Connect again");
        } else {
            wishes.put(request.streamId(), new Wish(request));
            owner.onChange(this);
        }
    }

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        super.onEnd(reason, isTemporary);
        awaitsFarewell = false;
        if (reason != null
                && end == null
                && (address == null || !inbound.wishes().isEmpty())) {
            owner.report(PrintableText.of(reason));
        }
        onGone(reason == null ? "the connection to " + name() + " is closed" : PrintableText.of(reason));
        owner.onEnd(this);
    }
}
