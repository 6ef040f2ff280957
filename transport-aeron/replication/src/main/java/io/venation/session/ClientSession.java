package io.venation.session;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.internal.codec.session.CloseEncoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.OpenReplyDecoder;
import io.venation.internal.codec.session.OpenRequestEncoder;
import io.venation.receipt.Suite;
import io.venation.session.internal.Protocol;
import io.venation.session.internal.SessionHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;

/** The end of a session that opens it. One thread. */
public final class ClientSession extends Session {
    private static final long CONNECT_NS = TimeUnit.MILLISECONDS.toNanos(4_500);
    /** So many further round trips can pass until a path has fallen back to TCP. */
    private static final int FALLBACK_ROUND_TRIPS = 6;
    /** Longer than {@link #HANDSHAKE_NS}, so that the server can report a missing stream before. */
    private static final long REPLY_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long LEAVE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LEAVE_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final SessionEndpoint endpoint;
    private final Suite suite;
    private final long sessionId;
    private Subscription replies;
    /** Null if this end sends the frames. */
    private Subscription frames;

    /** Both are null unless the server is on loopback and has no keys. */
    private LocalUsers users;

    private InetSocketAddress localServer;

    private boolean hasSentCopy;
    private boolean isRequested;
    private boolean hasBegun;
    private int framesSessionId;
    private int mappingCount;

    /**
     * Starts to connect. {@link #doWork()} does the rest. With keys, the streams carry nothing before the peer is
     * authenticated.
     *
     * @param context  of the thread.
     * @param protocol to use.
     * @param endpoint of the server.
     * @param suite    of the frames that this end sends; null if it sends none.
     * @param handler  of this end.
     */
    public ClientSession(
            final SessionContext context,
            final Protocol protocol,
            final SessionEndpoint endpoint,
            final Suite suite,
            final SessionHandler handler) {
        super(
                context,
                protocol,
                context.hasNoKeys(endpoint) ? null : context.nodes().connect(endpoint),
                protocol.server());
        this.endpoint = endpoint;
        this.suite = suite;
        this.handler = handler;
        sessionId = context.random().nextLong();
        if (connection == null) {
            openStreams();
            progressed(); // allocating the streams does not count as silence of the server
        } else {
            own(() -> context.nodes().release(connection));
        }
    }

    private void openStreams() {
        final boolean sends = protocol.frames() == Protocol.Frames.TO_SERVER;
        try {
            final NetworkPaths paths = NetworkPaths.of(context.aeron());
            final InetSocketAddress server = paths == null ? null : PathChannels.server(endpoint);
            if (connection == null && server != null && server.getAddress().isLoopbackAddress()) {
                users = paths.localUsers();
                localServer = server;
                users.refusalOfServer(server); // lets a client of root send its first datagram
            }
            final boolean hasPath = connection == null ? PathChannels.needsOpenPath(server) : connection.path() != null;
            final String channel = hasPath
                    ? PathChannels.shared(
                            connection == null || server == null
                                    ? endpoint.replyChannel()
                                    : PathChannels.replies(endpoint),
                            socketTag())
                    : endpoint.replyChannel();
            replies = subscribe(channel, replyStreamId());
            frames = sends ? null : subscribe(channel, ~replyStreamId());
            if (hasPath) {
                openPath(paths, server);
            }
            // The server answers on the control stream, while its driver provides the memory for the frames.
            writer = own(new ControlWriter(
                    publish(endpoint.controlChannel(), protocol.controlStreamId()), context.kernels()));
            framePublication = sends ? own(publish(endpoint.frameChannel(), protocol.framesStreamId())) : null;
        } catch (final RuntimeException e) {
            closeStreams();
            throw e;
        }
    }

    private long socketTag() {
        return connection == null ? context.aeron().nextCorrelationId() : connection.socketTag(context.aeron());
    }

    private void openPath(final NetworkPaths paths, final InetSocketAddress server) {
        if (connection != null) {
            path = paths.attach(connection.path(), replies) ? connection.path() : null;
            return;
        }
        path = paths.connect(replies, server);
        if (path != null) {
            own(path::release);
            mappingCount = path.mappingCount();
        }
    }

    private Subscription subscribe(final String channel, final int streamId) {
        return own(ChannelKeys.addSubscription(
                context.aeron(), connection == null ? channel : ChannelKeys.receive(channel), streamId));
    }

    /** Returns a stream id that differs between the clients of one driver, so that each reads only its own replies. */
    private int replyStreamId() {
        return (int) sessionId;
    }

    @Override
    int connect() throws Exception {
        if (writer == null) {
            return begin(); // while TLS authenticates the peer
        }
        if (connection != null && !connection.isReady()) {
            progressed();
            return 0;
        }
        if (!isRequested) {
            return request();
        }
        if (!hasBegun && flush() == 1) {
            hasBegun = true;
            handler.onOpen();
        }
        flush();
        if (reader == null) {
            replies.forEachImage(this::onReplies);
        }
        final int work = reader == null ? 0 : reader.poll(1);
        if (isEnded()) {
            return work;
        }
        if (hasHandshake && areFramesConnected()) {
            opened();
            return 1;
        }
        if (isLate(REPLY_NS)) {
            throw unlessBlocked(new SessionException(
                    FailureCode.INTERRUPTED,
                    peer() + " does not answer: is it Venation, and can it reach this host by UDP?"));
        }
        return work;
    }

    private int begin() {
        try {
            openStreams();
        } catch (final AeronException e) { // this host may have no network at the moment
            connection.requireNoFailure(); // a refusal removes the keys of the streams
            throw new SessionException(FailureCode.INTERRUPTED, e.getMessage());
        }
        progressed();
        return 1;
    }

    private void onReplies(final Image image) {
        if (reader == null && ofPeer(image) != null) {
            reader = new ControlReader(image, context.kernels(), this);
        }
    }

    private int request() {
        final String refusal = users == null ? null : users.refusalOfServer(localServer);
        if (refusal != null) { // temporary, because the right server can still get the port
            throw new SessionException(FailureCode.INTERRUPTED, refusal);
        }
        final boolean hasPorts = endpoint.isReplyReady(replies) && (frames == null || endpoint.isReplyReady(frames));
        if (hasPorts && connection != null && !hasSentCopy) {
            hasSentCopy = true;
            connection.requireCommonTransport(peer());
            connection.sendLater(EarlyRequests.encode(writer.sessionId(), this::fill));
        }
        if (!hasPorts || !writer.isConnected()) {
            if (isLate(CONNECT_NS
                    + (path == null ? 0 : FALLBACK_ROUND_TRIPS * path.state().roundTripNs()))) {
                throw unlessBlocked(new SessionException(
                        FailureCode.INTERRUPTED,
                        "no " + protocol.server() + " at " + endpoint.name() + ": start `" + protocol.command()
                                + "` there first. If it runs, "
                                + (connection == null ? "it may require keys (--keys), or " : "")
                                + (users == null ? "" : users.doubtAbout(localServer))
                                + (path != null && !path.isSupported() ? "a firewall blocks its UDP port, or " : "")
                                + "its log gives the reason"));
            }
            return 0;
        }
        fill(writer.begin(new OpenRequestEncoder()));
        writer.end();
        progressed();
        isRequested = true;
        return 1;
    }

    private void fill(final OpenRequestEncoder request) {
        request.protocol(protocol.schemaId())
                .lowestVersion(protocol.version())
                .highestVersion(protocol.version())
                .sessionId(sessionId)
                .replyStreamId(replyStreamId())
                .replyPort(endpoint.replyPort(replies))
                .framesStreamId(frames == null ? 0 : ~replyStreamId())
                .framesPort(frames == null ? 0 : endpoint.replyPort(frames))
                .framesSessionId(framePublication == null ? 0 : framePublication.sessionId())
                .suite(code(suite));
    }

    private boolean areFramesConnected() {
        if (frames == null) {
            return framePublication.isConnected();
        }
        frameImage = ofPeer(frames.imageBySessionId(framesSessionId));
        return frameImage != null;
    }

    @Override
    void onHandshake(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.templateId() != OpenReplyDecoder.TEMPLATE_ID) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the first message is not a handshake");
        }
        final OpenReplyDecoder reply =
                new OpenReplyDecoder().wrap(buffer, offset, header.blockLength(), header.version());
        if (reply.sessionId() != sessionId) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, peer() + " accepted another session than the requested one");
        }
        if (reply.version() != protocol.version()) {
            throw protocol.mismatch(protocol.version(), reply.version());
        }
        hasHandshake = true;
        framesSessionId = reply.framesSessionId();
        peerSuite = frames == null ? null : suite(reply.suite());
    }

    @Override
    void requirePath() {
        if (connection == null && path != null && path.mappingCount() != mappingCount) {
            throw new SessionException(
                    FailureCode.INTERRUPTED, peer() + " cannot follow a new NAT mapping without keys");
        }
    }

    @Override
    public String address() {
        return endpoint.name();
    }

    @Override
    boolean isIpc() {
        return endpoint.isIpc();
    }

    @Override
    public SessionException gone() {
        return new SessionException(FailureCode.INTERRUPTED, peer() + " is gone. Received data is kept");
    }

    /**
     * Ends the session without a failure, and waits up to a second until the server knows. It can then free this client's
     * place without a timeout. The session drops the replies that it has not read.
     */
    public void leave() {
        if (isOpen()) {
            writer.begin(new CloseEncoder());
            writer.end();
            final long startNs = context.clock().nanoTime();
            while (!reader.isEnded() && context.clock().nanoTime() - startNs < LEAVE_NS && writer.flush() >= 0) {
                reader.discard(); // the stream ends after its last reply
                LockSupport.parkNanos(LEAVE_PAUSE_NS);
            }
            finish();
        }
        close();
    }
}
