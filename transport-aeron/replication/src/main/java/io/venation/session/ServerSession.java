package io.venation.session;

import io.aeron.Image;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.OpenReplyEncoder;
import io.venation.internal.codec.session.OpenRequestDecoder;
import io.venation.session.internal.Protocol;
import io.venation.session.internal.SessionHandler;
import java.io.IOException;
import java.util.function.Function;
import org.agrona.DirectBuffer;

/** The end of a session that accepts it. One thread: that of the {@link SessionServer}. */
final class ServerSession extends Session {
    /** Longer than Aeron's timeout on a line. A stream that outlasts it has a sender that runs, and must not keep its place. */
    private static final long ABANDONED_NS = 5 * EmbeddedDriver.LINE_SILENCE_NS / 2;

    private final SessionServer server;
    private final Image image;
    private long sessionId;
    private int framesSessionId;
    private boolean hasPlace;
    /** Whether the request or its copy has opened the streams. */
    private boolean hasStreams;

    ServerSession(
            final SessionServer server,
            final SessionContext context,
            final Protocol protocol,
            final Image image,
            final NodeConnection connection,
            final Function<Session, SessionHandler> handlers) {
        super(context, protocol, connection, protocol.client());
        this.server = server;
        this.image = image;
        reader = new ControlReader(image, context.kernels(), this);
        handler = handlers.apply(this);
    }

    @Override
    int connect() throws IOException {
        if (!hasHandshake) {
            if (connection != null && !hasStreams) {
                final OpenRequestDecoder copy = connection.earlyRequests().take(image.sessionId());
                if (copy != null) {
                    openStreams(copy);
                }
            }
            final int work = reader.poll(1);
            if (work == 0 && reader.isEnded()) {
                throw gone();
            }
            return work + (isEnded() ? 0 : await(HANDSHAKE_NS, "has sent no handshake"));
        }
        if (!areStreamsConnected()) {
            if (isLate(HANDSHAKE_NS)) {
                throw unlessBlocked(new SessionException(FailureCode.BUSY, noStreams()));
            }
            return 0;
        }
        writer.begin(new OpenReplyEncoder())
                .sessionId(sessionId)
                .version(protocol.version())
                .framesSessionId(framePublication == null ? 0 : framePublication.sessionId())
                .suite(code(server.suite()));
        writer.end();
        opened();
        flush();
        handler.onOpen();
        return 1;
    }

    private boolean areStreamsConnected() {
        if (protocol.frames() == Protocol.Frames.TO_SERVER) {
            if (frameImage == null) {
                frameImage = ofPeer(server.frameImage(framesSessionId));
            }
            return frameImage != null && writer.isConnected();
        }
        return framePublication.isConnected() && writer.isConnected();
    }

    /** A driver refuses a stream if there is no shared memory for it. The stream then never appears. */
    private String noStreams() {
        final boolean receives = protocol.frames() == Protocol.Frames.TO_SERVER;
        return "the frame stream from this " + (receives ? protocol.client() : protocol.server())
                + " did not open: its receiver has no shared memory for another stream"
                + (path == null ? ", or a firewall or NAT blocks it" : "")
                + ". Try again when other transfers have ended";
    }

    @Override
    void onHandshake(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.templateId() != OpenRequestDecoder.TEMPLATE_ID) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the first message is not a handshake");
        }
        final OpenRequestDecoder request =
                new OpenRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version());
        if (!hasStreams) {
            openStreams(request);
        } else if (request.sessionId() != sessionId) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION, "the request differs from its copy on the TLS connection");
        }
        hasHandshake = true;
        progressed();
    }

    private void openStreams(final OpenRequestDecoder request) {
        sessionId = request.sessionId();
        framesSessionId = request.framesSessionId();
        findPath();
        writer = own(new ControlWriter(
                publish(
                        SessionEndpoint.replyTo(image.sourceIdentity(), request.replyPort(), mtu()),
                        request.replyStreamId()),
                context.kernels()));
        requireSameProtocol(request);
        server.enter();
        hasPlace = true;
        if (protocol.frames() == Protocol.Frames.TO_SERVER) {
            peerSuite = suite(request.suite());
        } else {
            framePublication = own(publish(framesChannel(request.framesPort()), request.framesStreamId()));
        }
        hasStreams = true;
    }

    /** If an end has an external driver, there is no path. The client then receives at the ports in its request. */
    private void findPath() {
        final NetworkPaths paths = NetworkPaths.of(context.aeron());
        if (connection != null) {
            path = connection.path() != null && connection.path().isSupported() ? connection.path() : null;
        } else if (paths != null && !isIpc()) {
            path = paths.accept(image);
            if (path != null) {
                own(path::release);
            }
        }
    }

    /** Returns the MTU for this client, or 0 for the default. If the client's MTU is below the default, returns the smaller of both. */
    private int mtu() {
        final int own = server.mtu();
        final int asked = image.mtuLength();
        final String client = image.sourceIdentity();
        final boolean isIpv6 = client.indexOf(':') != client.lastIndexOf(':');
        return asked < (isIpv6 ? ChannelProfile.NETWORK_MTU_IPV6 : ChannelProfile.NETWORK_MTU)
                        && (own == 0 || asked < own)
                ? asked
                : own;
    }

    private String framesChannel(final int port) {
        try {
            return SessionEndpoint.framesTo(image.sourceIdentity(), port, mtu());
        } catch (final IOException e) {
            throw new SessionException(address() + ": unknown host", e);
        }
    }

    private void requireSameProtocol(final OpenRequestDecoder request) {
        if (request.protocol() != protocol.schemaId()) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "protocol " + request.protocol() + " of the request is unknown, expected " + protocol.schemaId());
        }
        if (request.highestVersion() != protocol.version()) {
            throw protocol.mismatch(request.highestVersion(), protocol.version());
        }
    }

    @Override
    public String address() {
        return SessionEndpoint.printable(image.sourceIdentity());
    }

    @Override
    boolean isIpc() {
        return SessionEndpoint.isIpc(image.sourceIdentity());
    }

    @Override
    public SessionException gone() {
        return new SessionException(FailureCode.INTERRUPTED, "interrupted: " + peer() + " is gone");
    }

    /** Runs one turn. Returns the work done. */
    int turn() {
        final int work = doWork();
        if (isEnded()) {
            if (hasPlace && !hasAbandonedTerms()) {
                hasPlace = false;
                server.leave();
            }
            if (!streams.isEmpty() && !isLingering()) {
                closeStreams();
            }
        }
        return work;
    }

    /** The terms of a killed sender stay in shared memory until Aeron's timeout, so its session counts until then. */
    private boolean hasAbandonedTerms() {
        return isAbandoned() && frameImage != null && !frameImage.isClosed() && !isLate(ABANDONED_NS);
    }

    /** Returns whether the session has ended and its stream is closed, so that the server can remove it. */
    boolean isOver() {
        return isEnded() && !hasPlace && image.isClosed();
    }

    long imageId() {
        return image.correlationId();
    }

    /** Returns whether the session reads a frame stream now, or will read it after its handshake. */
    boolean needs(final Image frames) {
        return !isEnded() && hasHandshake && framesSessionId == frames.sessionId();
    }

    boolean isReading(final Image frames) {
        return frameImage != null && frameImage.correlationId() == frames.correlationId();
    }
}
