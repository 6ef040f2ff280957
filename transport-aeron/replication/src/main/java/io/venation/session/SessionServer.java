package io.venation.session;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.BlockHandler;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.internal.Closing;
import io.venation.internal.codec.session.FailureCode;
import io.venation.receipt.Suite;
import io.venation.security.TrustedNode;
import io.venation.session.internal.Protocol;
import io.venation.session.internal.SessionHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Accepts the sessions of one protocol on one endpoint. Each control stream is an Aeron image with its own {@link
 * Session} and its own handler. One thread drives {@link #doWork()}.
 *
 * <p>Aeron keeps the terms of an image until the subscriber has read all its data, also after the timeout of its sender. The
 * server therefore discards the data that no session will read.
 */
public final class SessionServer implements AutoCloseable {
    /** Each discard opens the window of a sender that still runs. It must not fill its line with data for nobody. */
    private static final long DISCARD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private static final BlockHandler IGNORE = (buffer, offset, length, sessionId, termId) -> {};

    private final SessionContext context;
    private final Protocol protocol;
    private final Options options;
    private final Function<Session, SessionHandler> handlers;
    private final ServerGreeter greeter;
    private final Subscription control;
    /** Null if this end sends the frames. */
    private final Subscription frames;
    /** Null if the server is open to everyone. */
    private final AutoCloseable listener;

    private final Long2ObjectHashMap<ServerSession> sessions = new Long2ObjectHashMap<>();
    private final Consumer<Image> acceptImage = this::accept;
    private final Consumer<Image> acceptOrDiscardImage = this::acceptOrDiscard;
    private final Consumer<Image> discardFrameImage = this::discardUnneededFrames;
    private final List<ServerSession> ended = new ArrayList<>();
    private int openCount;
    private long discardedNs;

    /**
     * Contains the settings of a server.
     *
     * @param sessionLimit largest number of simultaneous sessions, ≥ 1. If a client that sends frames vanishes, its session
     *                     counts until Aeron closes the frame stream.
     * @param suite        of the frames that the server sends; null if it sends none.
     * @param mtu          bytes of a datagram of these frames, 0 to choose it by the client's host.
     */
    public record Options(int sessionLimit, Suite suite, int mtu) {}

    /**
     * Opens the subscriptions. With keys, it also opens the TCP port with the number of the UDP port.
     *
     * @param context  of the thread.
     * @param protocol to accept.
     * @param endpoint address and port on which to listen.
     * @param options  limit, and settings of the frames to send.
     * @param handlers creates the handler of a session, before the handshake.
     */
    public SessionServer(
            final SessionContext context,
            final Protocol protocol,
            final SessionEndpoint endpoint,
            final Options options,
            final Function<Session, SessionHandler> handlers) {
        this.context = context;
        this.protocol = protocol;
        this.options = options;
        this.handlers = handlers;
        discardedNs = context.clock().nanoTime();
        greeter = new ServerGreeter(context, protocol.command());
        listener = context.hasNoKeys(endpoint) ? null : context.nodes().listen(endpoint, greeter);
        Subscription first = null;
        try {
            first = subscribe(endpoint.controlChannel(), protocol.controlStreamId());
            frames = protocol.frames() == Protocol.Frames.TO_SERVER
                    ? subscribe(endpoint.frameChannel(), protocol.framesStreamId())
                    : null;
        } catch (final RuntimeException e) {
            CloseHelper.quietCloseAll(first, listener);
            throw e;
        }
        control = first;
        greeter.open(control, listener == null && PathChannels.needsOpenPath(endpoint.address()));
    }

    /**
     * States which nodes may use this server, for a {@link PathCheck}. Each session still checks its own request.
     *
     * @param permission its printed form, with a placeholder for the object, for example {@code read:STREAM}.
     * @param isAllowed  returns whether a node may make at least one request. Any thread calls it.
     */
    public void requires(final String permission, final Predicate<TrustedNode> isAllowed) {
        greeter.requires(permission, isAllowed);
    }

    private Subscription subscribe(final String channel, final int streamId) {
        return ChannelKeys.addSubscription(
                context.aeron(), listener == null ? channel : ChannelKeys.receive(channel), streamId);
    }

    /**
     * Runs one turn of all sessions.
     *
     * @return work done.
     * @throws AgentTerminationException if the Aeron client is closed, because no client can reach this server any more.
     */
    public int doWork() {
        if (control.isClosed()) {
            throw new AgentTerminationException("the Aeron client is closed");
        }
        control.forEachImage(acceptImage);
        int work = 0;
        for (final ServerSession session : sessions.values()) {
            work += session.turn();
            if (session.isOver()) {
                ended.add(session);
            }
        }
        if (!ended.isEmpty()) {
            ended.forEach(this::remove);
            ended.clear();
        }
        final long nowNs = context.clock().nanoTime();
        if (nowNs - discardedNs >= DISCARD_INTERVAL_NS) {
            discardedNs = nowNs;
            control.forEachImage(acceptOrDiscardImage);
            if (frames != null) {
                frames.forEachImage(discardFrameImage);
            }
        }
        return work;
    }

    private void accept(final Image image) {
        // a client that had a session with an earlier process continues in the middle of its stream until it notices
        if (image.joinPosition() > 0 || sessions.containsKey(image.correlationId())) {
            return;
        }
        final NodeConnection connection =
                listener == null ? null : context.nodes().client(image);
        if (listener == null || connection != null) { // otherwise the client has gone
            sessions.put(
                    image.correlationId(), new ServerSession(this, context, protocol, image, connection, handlers));
        }
    }

    private void acceptOrDiscard(final Image image) {
        accept(image); // it can have arrived during this turn
        final ServerSession session = sessions.get(image.correlationId());
        if (session == null || session.isEnded()) {
            discard(image);
        }
    }

    private void discardUnneededFrames(final Image image) {
        for (final ServerSession session : sessions.values()) {
            if (session.needs(image)) {
                return;
            }
        }
        discard(image);
    }

    /** Skips the data that has arrived. That is less than a term, but a sender can add more meanwhile. */
    private static void discard(final Image image) {
        int leftBytes = image.termBufferLength();
        int length;
        do {
            length = image.blockPoll(IGNORE, image.termBufferLength());
            leftBytes -= length;
        } while (length > 0 && leftBytes > 0);
    }

    private void remove(final ServerSession session) {
        sessions.remove(session.imageId());
        session.close();
    }

    Suite suite() {
        return options.suite();
    }

    int mtu() {
        return options.mtu();
    }

    /** Counts a new session, or refuses it if the limit is reached. */
    void enter() {
        if (openCount == options.sessionLimit()) {
            throw new SessionException(
                    FailureCode.BUSY,
                    "the " + protocol.server() + " serves " + openCount
                            + " sessions already, which is its limit: try again later");
        }
        openCount++;
    }

    /** Frees the place of a counted session. */
    void leave() {
        openCount--;
    }

    /** Returns a frame stream by its Aeron session, or null if it has not arrived. */
    Image frameImage(final int framesSessionId) {
        final Image image = frames.imageBySessionId(framesSessionId);
        if (image != null) {
            for (final ServerSession session : sessions.values()) {
                if (session.isReading(image)) { // two sessions would take each other's frames
                    throw new SessionException(
                            FailureCode.PROTOCOL_VIOLATION, "the frame stream belongs to another session");
                }
            }
        }
        return image;
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        try {
            Closing.all(sessions.values().stream()
                    .<AutoCloseable>map(session -> session::close)
                    .toList());
        } finally {
            sessions.clear();
            CloseHelper.quietCloseAll(control, frames, listener);
        }
    }
}
