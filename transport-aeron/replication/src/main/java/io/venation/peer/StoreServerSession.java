package io.venation.peer;

import io.venation.internal.codec.peer.ChangeLimit;
import io.venation.internal.codec.peer.FramesReplyEncoder;
import io.venation.internal.codec.peer.FramesRequestDecoder;
import io.venation.internal.codec.peer.LogRequestDecoder;
import io.venation.internal.codec.peer.LogRootRequestDecoder;
import io.venation.internal.codec.peer.LogRootsRequestDecoder;
import io.venation.internal.codec.peer.PositionReplyEncoder;
import io.venation.internal.codec.peer.PositionRequestDecoder;
import io.venation.internal.codec.peer.ReconciliationPartDecoder;
import io.venation.internal.codec.peer.RootsReplyEncoder;
import io.venation.internal.codec.peer.RootsRequestDecoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.receipt.Digest;
import io.venation.security.Permission;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.session.internal.SessionHandler;
import io.venation.store.LogLimit;
import io.venation.store.LogPosition;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Serves one peer of a store. It reads a request only after the reply to the last one, so waiting requests stay in
 * Aeron's buffers.
 *
 * <p>If a peer reads nothing for {@value #STALL_S} seconds, the server disconnects it.
 *
 * <p>One thread: the serving agent.
 */
final class StoreServerSession implements SessionHandler {
    private static final long STALL_S = 30;
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(STALL_S);

    /** A request that runs on the thread of {@link StoreQueries}. */
    @FunctionalInterface
    private interface LogQuery {
        ServedLog.Answer ask(ServedLog log) throws IOException;
    }

    private final Session session;
    private final SessionContext context;
    private final ServeOptions options;
    private final StoreQueries queries;
    private final long startNs;
    private final byte[] digestBytes = new byte[PeerProtocol.FRAMES_LIMIT * PeerProtocol.DIGEST_LENGTH];

    private final FramesRequestDecoder framesRequest = new FramesRequestDecoder();
    private final RootsRequestDecoder rootsRequest = new RootsRequestDecoder();
    private final ReconciliationPartDecoder part = new ReconciliationPartDecoder();
    private final LogRequestDecoder logRequest = new LogRequestDecoder();
    private final LogRootsRequestDecoder logRootsRequest = new LogRootsRequestDecoder();
    private final LogRootRequestDecoder logRootRequest = new LogRootRequestDecoder();
    private final FramesReplyEncoder framesReply = new FramesReplyEncoder();
    private final PositionReplyEncoder positionReply = new PositionReplyEncoder();
    private final RootsReplyEncoder rootsReply = new RootsReplyEncoder();

    /** Null before the session is open. */
    private FrameReplies frames;

    private StoreReader store;
    private ReconciliationSession reconciling;
    private Future<List<Digest>> roots;
    /** Index of the first requested root; -1 if no roots are requested. */
    private int rootsFrom = -1;
    /** Null until the peer requests the log. */
    private ServedLog log;
    /** Reply to the current log request; null if there is none. */
    private Future<ServedLog.Answer> logReply;

    private long requestCount;
    private long frameRequestCount;

    StoreServerSession(
            final Session session,
            final SessionContext context,
            final ServeOptions options,
            final StoreQueries queries) {
        this.session = session;
        this.context = context;
        this.options = options;
        this.queries = queries;
        startNs = context.clock().nanoTime();
    }

    @Override
    public void onOpen() throws IOException {
        session.requireAllowed(Permission.Kind.STORE_READ, "");
        store = new StoreReader(options.directory(), context.kernels(), VerifyPolicy.NEVER);
        frames = new FrameReplies(session, context, options, store);
        leaveIfDone();
    }

    /** Lets the writer reuse the space of swept frames while the peer requests none. */
    private void leaveIfDone() {
        if (!frames.needsStore()) {
            store.leave();
        }
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return !frames.needsStore()
                && rootsFrom < 0
                && logReply == null
                && (reconciling == null || !reconciling.isAnswering())
                && session.flush() == 1;
    }

    @Override
    public int onTurn() throws IOException {
        if (session.flush() == 0) {
            return session.await(STALL_NS, "has read no replies");
        }
        if (!frames.isSent()) {
            return sendFrames();
        }
        session.progressed();
        if (rootsFrom >= 0) {
            return sendRoots();
        }
        if (logReply != null) {
            return sendLog();
        }
        return reconciling == null ? 0 : reconciling.doWork(session.out());
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        store.refresh();
        switch (header.templateId()) {
            case FramesRequestDecoder.TEMPLATE_ID ->
                onFramesRequest(framesRequest.wrap(buffer, offset, header.blockLength(), header.version()));
            case PositionRequestDecoder.TEMPLATE_ID -> {
                session.out()
                        .begin(positionReply)
                        .position(store.position())
                        .durablePosition(store.durablePosition())
                        .frameCount(store.frameCount());
                session.out().end();
            }
            case RootsRequestDecoder.TEMPLATE_ID ->
                onRootsRequest(rootsRequest.wrap(buffer, offset, header.blockLength(), header.version()));
            case ReconciliationPartDecoder.TEMPLATE_ID -> {
                if (reconciling == null) {
                    reconciling = new ReconciliationSession(queries, context.clock());
                }
                reconciling.onPart(part.wrap(buffer, offset, header.blockLength(), header.version()));
            }
            case LogRequestDecoder.TEMPLATE_ID ->
                onLogRequest(logRequest.wrap(buffer, offset, header.blockLength(), header.version()));
            case LogRootsRequestDecoder.TEMPLATE_ID -> {
                logRootsRequest.wrap(buffer, offset, header.blockLength(), header.version());
                final LogLimit limit = limit(logRootsRequest.changeLimit());
                final long from = logRootsRequest.from();
                askLog(asked -> asked.roots(limit, from));
            }
            case LogRootRequestDecoder.TEMPLATE_ID -> {
                logRootRequest.wrap(buffer, offset, header.blockLength(), header.version());
                final LogLimit limit = limit(logRootRequest.changeLimit());
                logRootRequest.getDigest(digestBytes, 0, PeerProtocol.DIGEST_LENGTH);
                final Digest address = Digest.read(digestBytes, 0);
                askLog(asked -> asked.root(limit, address));
            }
            default ->
                throw new SessionException(
                        FailureCode.PROTOCOL_VIOLATION, "request of unknown kind " + header.templateId());
        }
        requestCount++;
        leaveIfDone();
    }

    private void onRootsRequest(final RootsRequestDecoder message) {
        final long from = message.from();
        if (from == 0) {
            roots = queries.roots();
        } else if (roots == null || from < 0 || from > roots.resultNow().size()) {
            throw new SessionException("request for roots from index " + from + ", which does not exist");
        }
        rootsFrom = (int) from;
    }

    private int sendRoots() throws IOException {
        if (!roots.isDone()) {
            return 0;
        }
        final List<Digest> all = StoreQueries.result(roots);
        final int count = Math.min(PeerProtocol.ROOTS_LIMIT, all.size() - rootsFrom);
        final byte[] bytes = new byte[count * PeerProtocol.DIGEST_LENGTH];
        for (int i = 0; i < count; i++) {
            all.get(rootsFrom + i).write(bytes, i * PeerProtocol.DIGEST_LENGTH);
        }
        session.out().begin(rootsReply).total(all.size()).putDigests(bytes, 0, bytes.length);
        session.out().end();
        rootsFrom = -1;
        return 1;
    }

    private void onLogRequest(final LogRequestDecoder message) {
        final LogLimit limit = limit(message.changeLimit());
        final int count = message.count();
        if (count < 1 || count > PeerProtocol.CHANGES_LIMIT) {
            throw new SessionException("request for " + count + " changes: must be 1.." + PeerProtocol.CHANGES_LIMIT);
        }
        final LogPosition from =
                position(ControlText.bytes(message.fromLength(), PeerProtocol.POSITION_LIMIT, message::getFrom));
        askLog(asked -> asked.changes(from, limit, count));
    }

    private static LogLimit limit(final ChangeLimit code) {
        return switch (code) {
            case DURABLE -> LogLimit.DURABLE;
            case PUBLISHED -> LogLimit.PUBLISHED;
            case SBE_UNKNOWN, NULL_VAL -> throw new SessionException("request for the log with an unknown limit");
        };
    }

    /** Returns null if the request contains no position. */
    private LogPosition position(final byte[] text) {
        if (text.length == 0) {
            return null;
        }
        final LogPosition position = LogPosition.parse(new String(text, StandardCharsets.ISO_8859_1));
        if (!position.store().equals(store.storeId())) {
            throw new SessionException(
                    "request for the log of store " + position.store() + ", but this is store " + store.storeId());
        }
        return position;
    }

    private void askLog(final LogQuery question) {
        if (log == null) {
            log = new ServedLog(options.directory());
        }
        final ServedLog asked = log;
        logReply = queries.submit(() -> question.ask(asked));
    }

    private int sendLog() throws IOException {
        if (!logReply.isDone()) {
            return 0;
        }
        final ServedLog.Answer answer = StoreQueries.result(logReply);
        logReply = null;
        answer.write(session.out());
        session.out().end();
        return 1;
    }

    private void onFramesRequest(final FramesRequestDecoder message) {
        final int length = message.digestsLength();
        if (length == 0 || length % PeerProtocol.DIGEST_LENGTH != 0 || length > digestBytes.length) {
            throw new SessionException("request for frames with " + length + " bytes of digests: must be 1.."
                    + PeerProtocol.FRAMES_LIMIT + " digests of " + PeerProtocol.DIGEST_LENGTH + " bytes");
        }
        if (message.number() != frameRequestCount) {
            throw new SessionException("frame request " + message.number() + ", expected " + frameRequestCount);
        }
        message.getDigests(digestBytes, 0, length);
        final long found = frames.find(digestBytes, length);
        session.out().begin(framesReply).number(message.number()).found(found);
        session.out().end();
        frameRequestCount++;
    }

    private int sendFrames() throws IOException {
        final int work = frames.send();
        if (work == 0) {
            return session.await(STALL_NS, "has read no frames");
        }
        leaveIfDone();
        session.progressed();
        return work;
    }

    @Override
    public boolean canBeClosed() {
        return true;
    }

    @Override
    public String describe(final Throwable error) {
        return switch (error) {
            case final IOException e -> options.directory() + ": " + SessionHandler.super.describe(e);
            case InternalError _ -> options.directory() + ": a file of the store was truncated";
            default -> SessionHandler.super.describe(error);
        };
    }

    @Override
    public void release() {
        CloseHelper.quietCloseAll(frames, session.framePublication(), store, reconciling);
        if (log != null) {
            queries.closeAfterUse(log);
        }
    }

    @Override
    public void onEnd(final SessionException failure) {
        options.onEnd()
                .accept(new PeerSummary(
                        session.address(),
                        requestCount,
                        frames == null ? 0 : frames.frameCount(),
                        context.clock().nanoTime() - startNs,
                        failure == null ? null : failure.getMessage()));
    }
}
