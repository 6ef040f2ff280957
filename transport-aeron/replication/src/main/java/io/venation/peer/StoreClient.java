package io.venation.peer;

import io.venation.aeron.internal.AgentGate;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.internal.CallGate;
import io.venation.internal.codec.peer.BooleanType;
import io.venation.internal.codec.peer.FramesReplyDecoder;
import io.venation.internal.codec.peer.PositionReplyDecoder;
import io.venation.internal.codec.peer.PositionRequestEncoder;
import io.venation.internal.codec.peer.ReconciliationPartDecoder;
import io.venation.internal.codec.peer.ReconciliationPartEncoder;
import io.venation.internal.codec.peer.RootsReplyDecoder;
import io.venation.internal.codec.peer.RootsRequestEncoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.replica.ReconciliationPeer;
import io.venation.replica.internal.SetReconciler;
import io.venation.session.ClientSession;
import io.venation.session.ControlWriter;
import io.venation.session.PathStatus;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.session.internal.SessionHandler;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * Reads frames from a store that another process serves. A {@link #fetch} sends all its requests, of 64 frames each, and
 * those of the announced fetches, without waiting for replies. A long round trip therefore does not reduce the speed.
 *
 * <p>The source verifies the seals of received frames. The caller must check that their digests are the requested ones.
 * If the server violates the protocol, disconnects or does not reply, the call throws a {@link SessionException}, and the
 * source can no longer be used.
 *
 * <p>One thread. Any thread may call {@link #close}, which also ends a waiting call. Allocates nothing per frame.
 */
public final class StoreClient implements FrameSource, ReconciliationPeer, AutoCloseable {
    /**
     * Limit for a server that is connected but does not reply. A lost connection is detected sooner, because its driver
     * becomes silent.
     */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(60);

    private static final int DIGEST_LENGTH = PeerProtocol.DIGEST_LENGTH;

    private final IdleStrategy idle;
    private final ClientSession session;
    private final AgentGate gate;
    private final CallGate.Pass pass;
    private final FramesReplyDecoder framesReply = new FramesReplyDecoder();
    private final Arena arena = Arena.ofAuto();
    private final long single = arena.allocate(LatticeFrame.LENGTH, 64).address();
    /** Digest of {@link #single} if the last call was a successful {@link #get}; otherwise null. */
    private Digest singleDigest;
    /** Whether the next fetch takes {@link #single}. The server does not know of it. */
    private boolean isSingleAnnounced;

    private final FrameRequests frames;
    /** Null while the session works. */
    private SessionException failure;

    private PeerPosition position;
    private long rootTotal;
    /** Receives the reply to a reconciliation message; null if none is expected. */
    private MutableDirectBuffer reconciled;

    private int reconciledLength;
    /** Reads the reply to {@link #ask}; null if none is expected. */
    private ReplyReader awaited;

    private int awaitedId;
    /** True if no request is possible: during a call, and after a failed call. */
    private boolean isBroken;

    private long roundTrips;

    /** Reads the body of a reply. */
    @FunctionalInterface
    interface ReplyReader {
        void read(DirectBuffer buffer, int offset, int blockLength, int version);
    }

    /**
     * Contains the state of a served store.
     *
     * @param position        next sequence of its journal.
     * @param durablePosition all earlier records are durable.
     * @param frameCount      number of frames in the store.
     */
    public record PeerPosition(long position, long durablePosition, long frameCount) {}

    /**
     * Connects to a served store and waits for the handshake.
     *
     * @param context  of the caller's thread.
     * @param endpoint of the store, {@link SessionEndpoint#to}.
     * @param idle     called while the source waits; if it throws, the call ends.
     * @throws SessionException if no store is served there, or if the server refuses this peer; the message has the
     *     reason.
     */
    public StoreClient(final SessionContext context, final SessionEndpoint endpoint, final IdleStrategy idle) {
        this(context, endpoint, idle, null);
    }

    /**
     * Connects to a served store, and requests a frame together with the handshake. This saves a round trip.
     *
     * @param context  of the caller's thread.
     * @param endpoint of the store, {@link SessionEndpoint#to}.
     * @param idle     called while the source waits; if it throws, the call ends.
     * @param first    digest of the frame, or null. The first request of the caller must be a {@link #get} of this frame.
     * @throws SessionException if no store is served there, or if the server refuses this peer.
     */
    public StoreClient(
            final SessionContext context, final SessionEndpoint endpoint, final IdleStrategy idle, final Digest first) {
        gate = new AgentGate(context.aeron(), this::leave);
        pass = gate::leave;
        this.idle = idle;
        session = new ClientSession(context, PeerProtocol.PROTOCOL, endpoint, null, new Replies());
        frames = new FrameRequests(session);
        if (first != null) {
            final long digest = arena.allocate(DIGEST_LENGTH, Long.BYTES).address();
            first.write(digest);
            frames.announce(digest, 1);
        }
        try {
            while (!session.isOpen()) {
                idle.idle(poll());
            }
        } finally {
            if (!session.isOpen()) {
                session.close();
            }
        }
        frames.open(context);
    }

    /**
     * Returns the suite of the served store.
     *
     * @return the hashes of its frames.
     */
    public Suite suite() {
        return session.peerSuite();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Valid until the next call. Each call takes a round trip; use {@link #fetch} for several frames. A {@link #fetch} of only
     * this frame directly afterwards takes none.
     */
    @Override
    public long get(final long digest) {
        final boolean[] has = {false};
        singleDigest = null;
        fetch(digest, 1, (index, frame) -> {
            OffHeap.copy(frame, single, LatticeFrame.LENGTH);
            has[0] = true;
        });
        singleDigest = has[0] ? Digest.read(digest) : null;
        return has[0] ? single : NOT_FOUND;
    }

    @Override
    public boolean keepsFrames() {
        return false;
    }

    @Override
    public void announce(final long digests, final int count) {
        if (isBroken) {
            return; // the next fetch reports the failure
        }
        if (!isSingleAnnounced && isSingle(digests, count)) {
            isSingleAnnounced = true;
            return;
        }
        singleDigest = isSingleAnnounced ? singleDigest : null;
        frames.announce(digests, count);
    }

    private boolean isSingle(final long digests, final int count) {
        return count == 1 && singleDigest != null && singleDigest.equals(Digest.read(digests));
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        if (count < 0 || count > FETCH_LIMIT) {
            throw new IllegalArgumentException("count=" + count + ": must be 0.." + FETCH_LIMIT);
        }
        if (count == 0) {
            return;
        }
        if (isSingle(digests, count)) {
            singleDigest = null;
            isSingleAnnounced = false;
            sink.onFrame(0, single);
            return;
        }
        try (CallGate.Pass _ = begin()) {
            frames.begin(digests, count, sink);
            while (!frames.isComplete()) {
                worked(poll() + frames.doWork());
                if (frames.hasCaughtUp()) {
                    idle.idle(0);
                }
            }
            isBroken = false;
        }
    }

    /**
     * Requests the state of the store.
     *
     * @return its state at the time of the reply.
     */
    public PeerPosition position() {
        ask(
                control -> control.begin(new PositionRequestEncoder()),
                PositionReplyDecoder.TEMPLATE_ID,
                (buffer, offset, blockLength, version) -> {
                    final PositionReplyDecoder reply =
                            new PositionReplyDecoder().wrap(buffer, offset, blockLength, version);
                    position = new PeerPosition(reply.position(), reply.durablePosition(), reply.frameCount());
                });
        return position;
    }

    /**
     * Requests the roots of the store, 256 per round trip.
     *
     * @return the roots at the time of the first reply, in the order of their first pin.
     */
    public List<Digest> roots() {
        final List<Digest> roots = new ArrayList<>();
        do {
            ask(
                    control -> control.begin(new RootsRequestEncoder()).from(roots.size()),
                    RootsReplyDecoder.TEMPLATE_ID,
                    (buffer, offset, blockLength, version) ->
                            addRoots(new RootsReplyDecoder().wrap(buffer, offset, blockLength, version), roots));
        } while (roots.size() < rootTotal);
        return roots;
    }

    private void addRoots(final RootsReplyDecoder reply, final List<Digest> roots) {
        rootTotal = reply.total();
        final int length = reply.digestsLength();
        if (rootTotal < 0 || rootTotal > PeerProtocol.ROOTS_TOTAL_LIMIT || length % DIGEST_LENGTH != 0) {
            throw protocol(length + " bytes of " + rootTotal + " roots");
        }
        final byte[] digests = ControlText.bytes(length, PeerProtocol.ROOTS_LIMIT * DIGEST_LENGTH, reply::getDigests);
        final int count = length / DIGEST_LENGTH;
        if (count == 0 && roots.size() < rootTotal || roots.size() + count > rootTotal) {
            throw protocol(count + " roots after " + roots.size() + " of " + rootTotal);
        }
        for (int i = 0; i < count; i++) {
            roots.add(Digest.read(digests, i * DIGEST_LENGTH));
        }
    }

    @Override
    public int answer(
            final DirectBuffer message, final int offset, final int length, final MutableDirectBuffer answer) {
        try (CallGate.Pass _ = begin()) {
            final byte[] part = new byte[PeerProtocol.PART_LIMIT];
            for (int sent = 0, partLength; sent < length; sent += partLength) {
                partLength = Math.min(PeerProtocol.PART_LIMIT, length - sent);
                message.getBytes(offset + sent, part, 0, partLength);
                awaitFlushed();
                session.out()
                        .begin(new ReconciliationPartEncoder())
                        .isLast(sent + partLength == length ? BooleanType.T : BooleanType.F)
                        .putContent(part, 0, partLength);
                session.out().end();
            }
            reconciled = answer;
            reconciledLength = 0;
            while (reconciled != null) {
                worked(poll());
            }
            isBroken = false;
            return reconciledLength;
        }
    }

    private void onReconciliationPart(final ReconciliationPartDecoder message) {
        final int length = message.contentLength();
        if (reconciled == null
                || length < 0
                || length > PeerProtocol.PART_LIMIT
                || length > SetReconciler.MAX_MESSAGE_LIMIT - reconciledLength) {
            throw protocol("part of " + length + " bytes after " + reconciledLength + " of a reconciliation");
        }
        message.getContent(reconciled, reconciledLength, length);
        reconciledLength += length;
        if (message.isLast() == BooleanType.T) {
            reconciled = null;
        }
    }

    /**
     * Sends a request that has one reply, and waits for the reply.
     *
     * @param request begins the message and sets its fields.
     * @param answerId SBE template of the reply.
     * @param reader   reads the body of the reply.
     */
    void ask(final Consumer<ControlWriter> request, final int answerId, final ReplyReader reader) {
        try (CallGate.Pass _ = begin()) {
            awaitFlushed();
            request.accept(session.out());
            session.out().end();
            awaited = reader;
            awaitedId = answerId;
            while (awaited != null) {
                worked(poll());
            }
            isBroken = false;
        }
    }

    /** Waits until the last message is sent. Reads meanwhile, because a server that has failed reads nothing more. */
    private void awaitFlushed() {
        while (session.flush() == 0) {
            worked(poll());
        }
    }

    /**
     * Starts a call. If a call fails, later replies could be mistaken for those of the next call, so no other call is
     * possible.
     */
    private CallGate.Pass begin() {
        if (isBroken || gate.isClosed()) {
            throw ended();
        }
        isBroken = true;
        singleDigest = null;
        roundTrips++;
        session.progressed();
        if (!gate.enter()) {
            throw ended();
        }
        return pass;
    }

    private SessionException ended() {
        return new SessionException("the session with " + session.peer() + " has ended");
    }

    private void worked(final int work) {
        if (gate.isClosed()) {
            throw ended();
        }
        idle.idle(work);
        if (work > 0) {
            session.progressed();
        } else if (!session.out().isConnected() && poll() == 0) { // the server may have sent the reason
            throw session.gone();
        } else {
            session.await(SILENCE_NS, "has not answered");
        }
    }

    private int poll() {
        final int work = session.doWork();
        if (failure != null) {
            throw failure;
        }
        return work;
    }

    /** Receives the replies. The session must have no other work, because the calls wait for it. */
    private final class Replies implements SessionHandler {
        @Override
        public void onOpen() {
            frames.request();
        }

        @Override
        public int onTurn() {
            session.flush();
            return 0;
        }

        @Override
        public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
            onReply(header, buffer, offset);
        }

        @Override
        public void release() {
            isBroken = true;
        }

        @Override
        public void onEnd(final SessionException reason) {
            failure = reason;
        }
    }

    private void onReply(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        final int blockLength = header.blockLength();
        final int version = header.version();
        switch (header.templateId()) {
            case FramesReplyDecoder.TEMPLATE_ID ->
                frames.onReply(framesReply.wrap(buffer, offset, blockLength, version));
            case ReconciliationPartDecoder.TEMPLATE_ID ->
                onReconciliationPart(new ReconciliationPartDecoder().wrap(buffer, offset, blockLength, version));
            default -> {
                if (awaited == null || header.templateId() != awaitedId) {
                    throw protocol("reply of unknown kind " + header.templateId());
                }
                awaited.read(buffer, offset, blockLength, version);
                awaited = null;
            }
        }
    }

    SessionException protocol(final String what) {
        return violation(session, what);
    }

    static SessionException violation(final Session session, final String what) {
        return new SessionException(FailureCode.PROTOCOL_VIOLATION, session.peer() + " breaks the protocol: " + what);
    }

    /**
     * Returns the number of round trips. Requests that were sent together count once.
     *
     * @return calls that sent requests, ≥ 0.
     */
    public long roundTrips() {
        return roundTrips;
    }

    /**
     * Returns the network path to the server.
     *
     * @return a new snapshot; null if the session has no probed path.
     */
    public PathStatus path() {
        return session.path();
    }

    /**
     * Returns the number of bytes sent and received.
     *
     * @return bytes of sealed frames and messages, without the headers of Aeron and lower layers.
     */
    public long wireBytes() {
        return frames.byteCount() + session.byteCount();
    }

    /** Ends the session and closes the streams. The server can then free this peer's place without a timeout. */
    @Override
    public void close() {
        gate.close();
    }

    private void leave() {
        frames.close();
        if (isBroken) {
            session.close();
        } else {
            session.leave();
        }
    }
}
