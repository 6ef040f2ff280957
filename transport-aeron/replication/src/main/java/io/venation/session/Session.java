package io.venation.session;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.path.NetworkPath;
import io.venation.file.internal.RawPath;
import io.venation.internal.codec.session.CloseDecoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.FailureDecoder;
import io.venation.internal.codec.session.FailureEncoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.receipt.Suite;
import io.venation.security.Permission;
import io.venation.session.internal.ControlText;
import io.venation.session.internal.Protocol;
import io.venation.session.internal.SessionHandler;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * One end of a session: a control stream in each direction, and one stream of sealed frames, in the direction that the
 * {@link Protocol} determines. A session does the handshake, refuses another version of the protocol, detects that the peer is
 * silent or gone, and tells both ends the reason for a failure. The {@link SessionHandler} only implements the messages of
 * its protocol.
 *
 * <p>A client creates a {@link ClientSession}. A {@link SessionServer} creates the other end for each client.
 *
 * <pre>
 *   client                                   server
 *     OpenRequest: version, streams   ─────►   refuses, or opens its streams
 *     first request of the protocol   ─────►   waits in the stream
 *                                     ◄─────   OpenReply: version
 *     messages of the protocol        ◄────►
 *     Failure                         ◄────►   either end, at any time
 *     Close                           ─────►
 * </pre>
 *
 * <p>One thread drives {@link #doWork()}, which allocates nothing between messages, except for the check of a permission once a second.
 */
public abstract sealed class Session implements ControlReader.Consumer permits ClientSession, ServerSession {
    /** Limit of each step of the handshake at a server, and of the time to read a failure. */
    static final long HANDSHAKE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int POLL_LIMIT = 16;
    /** Time between two checks that the peer still has its permission. */
    private static final long PERMISSION_NS = TimeUnit.SECONDS.toNanos(1);

    private enum State {
        CONNECT,
        OPEN,
        ENDED
    }

    final SessionContext context;
    final Protocol protocol;
    /** Null if the session is open to everyone. */
    final NodeConnection connection;

    final List<AutoCloseable> streams = new ArrayList<>();
    SessionHandler handler;
    /** Null at a server before the request. */
    ControlWriter writer;
    /** Null at a client before the reply. */
    ControlReader reader;

    /** Whether the handshake message of the peer has arrived. */
    boolean hasHandshake;

    Suite peerSuite;
    Image frameImage;
    ExclusivePublication framePublication;
    /** Null if the streams use sockets of their own. */
    NetworkPath path;

    private final String peerName;
    private State state = State.CONNECT;
    private long activeNs;
    private long openedNs;
    /** Will be sent to the peer. */
    private SessionException unreported;

    private boolean isEndedByPeer;
    /** The last allowed request of each kind. */
    private final Map<Permission.Kind, String> allowed = new EnumMap<>(Permission.Kind.class);

    private long allowedNs;
    private boolean isAbandoned;

    Session(
            final SessionContext context,
            final Protocol protocol,
            final NodeConnection connection,
            final String peerName) {
        this.peerName = peerName;
        this.context = context;
        this.protocol = protocol;
        this.connection = connection;
        activeNs = context.clock().nanoTime();
    }

    /** Runs one turn of the handshake. Calls {@link #opened()} at its end. */
    abstract int connect() throws Exception;

    /** Throws if the path can no longer carry this session. */
    void requirePath() {}

    /** Receives the handshake message of the peer. */
    abstract void onHandshake(MessageHeaderDecoder header, DirectBuffer buffer, int offset);

    /**
     * Returns the address of the peer.
     *
     * @return host and port.
     */
    public abstract String address();

    /**
     * Returns the peer for messages.
     *
     * @return for example {@code the receiver at 127.0.0.1:40912}.
     */
    public final String peer() {
        return "the " + peerName + " at " + address();
    }

    /**
     * Returns the node at the other end.
     *
     * @return its name in the list of trusted nodes; null if the session is open to everyone.
     */
    public final String node() {
        return connection == null ? null : connection.peer().node();
    }

    /**
     * Returns what the probes of the network path have found. Each call allocates.
     *
     * @return null if there are no probes: on IPC, on loopback without keys, and if an end has an external driver.
     */
    public final PathStatus path() {
        return path == null || !path.isSupported() ? null : PathStatus.of(path);
    }

    /**
     * Ends the session if the node at the other end may not make a request. If the session is open to everyone, every
     * request is allowed. The session repeats the check once a second, so it also ends if the node loses the permission.
     *
     * @param kind   of the request.
     * @param object as in {@link Permission}.
     * @throws SessionException with the reason for the user of this end. The peer does not receive the reason.
     */
    public final void requireAllowed(final Permission.Kind kind, final String object) {
        if (connection != null) {
            requireNo(context.nodes().keys().refusal(node(), kind, object));
        }
        allowed.put(kind, object);
        allowedNs = context.clock().nanoTime();
    }

    private void requireStillAllowed() {
        if (!allowed.isEmpty() && context.clock().nanoTime() - allowedNs >= PERMISSION_NS) {
            allowedNs = context.clock().nanoTime();
            allowed.forEach((kind, object) -> requireNo(context.nodes().keys().withdrawal(node(), kind, object)));
        }
    }

    private static void requireNo(final String refusal) {
        if (refusal != null) {
            throw new SessionException(
                    FailureCode.FAILED, refusal, "not allowed. The output there names the missing permission");
        }
    }

    /** Returns whether both ends are in one process or use the same driver. */
    abstract boolean isIpc();

    /**
     * Returns the failure of a session whose peer is gone.
     *
     * @return a new exception.
     */
    public abstract SessionException gone();

    /**
     * Runs one turn: reads messages, then calls the handler.
     *
     * @return work done.
     */
    public final int doWork() {
        if (state == State.ENDED) {
            reportFailure();
            return 0;
        }
        try {
            if (connection != null) {
                connection.requireNoFailure();
                requireStillAllowed();
            }
            requirePath();
            return state == State.OPEN ? work() : connect();
        } catch (final SessionException e) {
            end(e);
        } catch (final Exception | Error e) { // one session must not end the thread of all others
            end(new SessionException(handler.describe(e), e));
        }
        return 1;
    }

    private int work() throws Exception {
        final long writtenBytes = out().byteCount();
        int work = reader.poll(POLL_LIMIT);
        if (state == State.OPEN) {
            work += handler.onTurn();
        }
        if (work == 0 && state == State.OPEN && isPeerGone() && handler.needsPeer()) {
            if (connection != null) {
                connection.requireNoFailure(); // this end can have sent the peer away
            }
            throw gone();
        }
        // After work, the idle strategy runs the driver, and the next turn flushes a message that was only written.
        return writer.takeSent() || out().byteCount() != writtenBytes ? Math.max(1, work) : work;
    }

    private boolean isPeerGone() {
        return reader.isEnded() || connection != null && connection.hasEnded();
    }

    final void opened() {
        state = State.OPEN;
        progressed();
        openedNs = activeNs;
    }

    /**
     * Returns whether the server has closed its TCP connection during this session and has accepted no new one, as after a kill. The
     * session continues, because a firewall can do that too. A protocol that resumes cheaply can end it, instead of waiting for a timeout.
     *
     * @return false without keys, and at a server.
     */
    public final boolean isConnectionClosed() {
        return connection != null && state == State.OPEN && connection.isClosedSince(openedNs, context.clock());
    }

    /**
     * Returns whether the handshake is complete and the session has not ended.
     *
     * @return true if the handler can send and receive.
     */
    public final boolean isOpen() {
        return state == State.OPEN;
    }

    /**
     * Returns whether the session has ended.
     *
     * @return true after {@link SessionHandler#onEnd}.
     */
    public final boolean isEnded() {
        return state == State.ENDED;
    }

    /**
     * Returns the writer of messages to the peer. Begin a message only after {@link #flush()} has returned 1.
     *
     * @return the writer; null at a server before the handshake.
     */
    public final ControlWriter out() {
        return writer;
    }

    /**
     * Sends the waiting message.
     *
     * @return 1 if no message waits any more, 0 if the peer must read first.
     * @throws SessionException if the peer is gone.
     */
    public final int flush() {
        final int result = writer.flush();
        if (result < 0) {
            throw gone();
        }
        return result;
    }

    /**
     * Returns the suite of the frames that the peer sends.
     *
     * @return its suite; null if it sends none.
     */
    public final Suite peerSuite() {
        return peerSuite;
    }

    /**
     * Returns the stream of frames that the peer sends.
     *
     * @return the open image; null if the peer sends no frames.
     */
    public final Image frameImage() {
        return frameImage;
    }

    /**
     * Returns the stream for frames to the peer.
     *
     * @return the publication, which the session closes; null if this end sends no frames.
     */
    public final ExclusivePublication framePublication() {
        return framePublication;
    }

    /**
     * Returns the number of bytes of all control messages in both directions.
     *
     * @return bytes without the headers of Aeron and lower layers.
     */
    public final long byteCount() {
        return writer.byteCount() + (reader == null ? 0 : reader.byteCount());
    }

    /** Notes that the peer has done something, for {@link #await}. */
    public final void progressed() {
        activeNs = context.clock().nanoTime();
    }

    /**
     * Ends the session if the peer has done nothing for too long. A handler calls this in {@link SessionHandler#onTurn}
     * when it waits for the peer, and returns the result.
     *
     * @param limitNs since the last {@link #progressed()}.
     * @param fault   a constant that continues the name of the peer, for example {@code "has not answered"}.
     * @return 0, because waiting is no work.
     * @throws SessionException if the time is over.
     */
    public final int await(final long limitNs, final String fault) {
        if (isLate(limitNs)) {
            throw new SessionException(
                    FailureCode.INTERRUPTED,
                    peer() + " " + fault + " for " + TimeUnit.NANOSECONDS.toSeconds(limitNs) + " s");
        }
        return 0;
    }

    /** Returns the failure of a handshake that a blocked path has prevented, or else the given one. */
    final SessionException unlessBlocked(final SessionException failure) {
        final PathStatus status = path();
        return status != null && status.udp() == PathStatus.Udp.BLOCKED && status.problem() != null
                ? new SessionException(FailureCode.INTERRUPTED, peer() + ": " + status.problem())
                : failure;
    }

    final boolean isLate(final long limitNs) {
        return context.clock().nanoTime() - activeNs > limitNs;
    }

    final Suite suite(final int code) {
        if (!Suite.isByte(code)) {
            throw new SessionException("suite mismatch: " + peer() + " seals with an unknown suite " + code);
        }
        return Suite.ofByte(code);
    }

    static short code(final Suite suite) {
        return (short) (suite == null ? 0 : suite.toByte() & 0xff);
    }

    @Override
    public final boolean isReadyFor(final MessageHeaderDecoder header) {
        return header.schemaId() != protocol.schemaId()
                || !hasHandshake
                || state == State.OPEN && handler.isReadyFor(header.templateId());
    }

    @Override
    public final void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.schemaId() == protocol.schemaId()) {
            if (!hasHandshake) {
                throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the first message is not a handshake");
            }
            handler.onMessage(header, buffer, offset);
            return;
        }
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "schema " + header.schemaId() + " of a message is unknown, expected " + protocol.schemaId());
        }
        switch (header.templateId()) {
            case FailureDecoder.TEMPLATE_ID ->
                onFailure(new FailureDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
            case CloseDecoder.TEMPLATE_ID -> {
                if (!hasHandshake || !handler.canBeClosed()) {
                    throw new SessionException(
                            FailureCode.PROTOCOL_VIOLATION, peer() + " closed the session before its end");
                }
                isEndedByPeer = true;
                end(null);
            }
            default -> {
                if (hasHandshake) {
                    throw new SessionException(
                            FailureCode.PROTOCOL_VIOLATION, "session message of unknown kind " + header.templateId());
                }
                onHandshake(header, buffer, offset);
            }
        }
    }

    private void onFailure(final FailureDecoder message) {
        final FailureCode code = message.code();
        final String text =
                RawPath.printable(ControlText.bytes(message.textLength(), ControlText.FAILURE_LIMIT, message::getText));
        isEndedByPeer = true;
        throw new SessionException(code, isIpc() ? text : peer() + " reported: " + text);
    }

    /**
     * Ends the session without a failure.
     *
     * @throws IllegalStateException if a message waits: flush it first.
     */
    public final void finish() {
        end(null);
    }

    /** Ends the session. The first call counts. */
    final void end(final SessionException failure) {
        if (state == State.ENDED) {
            return;
        }
        state = State.ENDED;
        isAbandoned =
                !allowed.isEmpty() && !isEndedByPeer && failure != null && failure.code() == FailureCode.INTERRUPTED;
        handler.release();
        unreported = isEndedByPeer ? null : failure;
        try {
            progressed();
            reportFailure();
        } finally { // the clock is the application's, and can throw
            handler.onEnd(failure);
        }
    }

    /** Sends the waiting message and the reason for a failure. Returns whether both are sent. */
    private boolean reportFailure() {
        if (writer == null || writer.flush() != 1) {
            return writer == null;
        }
        if (unreported != null) {
            final byte[] text = ControlText.failure(unreported.peerMessage());
            writer.begin(new FailureEncoder()).code(unreported.code()).putText(text, 0, text.length);
            writer.end();
            unreported = null;
        }
        return writer.flush() == 1;
    }

    /** Returns whether allowed work was interrupted without a message from the peer, which may have been killed. */
    final boolean isAbandoned() {
        return isAbandoned;
    }

    /** Returns whether the streams of an ended session are still needed. */
    final boolean isLingering() {
        return !isEndedByPeer && !isLate(HANDSHAKE_NS) && !(reportFailure() && reader != null && isPeerGone());
    }

    /** Ends the session, which fails unless it has ended before, and closes its streams. */
    public final void close() {
        try {
            end(new SessionException(FailureCode.INTERRUPTED, "interrupted"));
        } finally {
            closeStreams();
        }
    }

    final void closeStreams() {
        CloseHelper.quietCloseAll(streams);
        streams.clear();
    }

    final <T extends AutoCloseable> T own(final T stream) {
        streams.add(stream);
        return stream;
    }

    /** Opens a stream to the peer, which the caller owns. */
    final ExclusivePublication publish(final String channel, final int streamId) {
        final String routed = path == null ? channel : path.channel(channel);
        return ChannelKeys.addPublication(
                context.aeron(), connection == null ? routed : ChannelKeys.sendTo(routed, connection.peer()), streamId);
    }

    /** Returns an image if it comes from the peer, otherwise null. All trusted nodes can send to an encrypted socket. */
    final Image ofPeer(final Image image) {
        return connection == null || image == null || context.nodes().isFrom(image, connection) ? image : null;
    }
}
