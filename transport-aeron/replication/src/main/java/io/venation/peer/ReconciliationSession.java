package io.venation.peer;

import io.venation.graph.internal.DigestSet;
import io.venation.internal.codec.peer.BooleanType;
import io.venation.internal.codec.peer.ReconciliationPartDecoder;
import io.venation.internal.codec.peer.ReconciliationPartEncoder;
import io.venation.replica.internal.SetReconciler;
import io.venation.session.ControlWriter;
import io.venation.session.SessionException;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Replies to a peer that reconciles its digests with a served store. It reassembles the peer's messages and sends the
 * replies in parts. It uses a shared list of the store's digests until the reconciliation ends, or until the peer has
 * sent nothing for {@value #IDLE_S} seconds.
 *
 * <p>One thread: the serving agent. Uses 4 MiB for each peer that reconciles.
 */
final class ReconciliationSession implements AutoCloseable {
    private static final long IDLE_S = 30;
    private static final int LIMIT = SetReconciler.MAX_MESSAGE_LIMIT;

    private final StoreQueries lists;
    private final NanoClock clock;
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[LIMIT]);
    private final UnsafeBuffer answer = new UnsafeBuffer(new byte[LIMIT]);
    private final ReconciliationPartEncoder part = new ReconciliationPartEncoder();
    private int messageLength;
    private int answerLength;
    private int sentLength;
    private boolean isAsked;
    private boolean isSending;
    private long activeNs;
    private Future<DigestSet> digests;
    private SetReconciler reconciler;

    ReconciliationSession(final StoreQueries lists, final NanoClock clock) {
        this.lists = lists;
        this.clock = clock;
    }

    void onPart(final ReconciliationPartDecoder content) {
        final int length = content.contentLength();
        if (length < 0 || length > PeerProtocol.PART_LIMIT || length > LIMIT - messageLength) {
            throw new SessionException("part of " + length + " bytes after " + messageLength + ": the limits are "
                    + PeerProtocol.PART_LIMIT + " per part and " + LIMIT + " per message");
        }
        content.getContent(message, messageLength, length);
        messageLength += length;
        isAsked = content.isLast() == BooleanType.T;
        if (digests == null) {
            digests = lists.borrowDigests();
        }
        activeNs = clock.nanoTime();
    }

    /** Returns whether the peer's next part must wait. */
    boolean isAnswering() {
        return isAsked;
    }

    /** Sends the next part of the reply, if there is one. The reply stream must have no waiting message. */
    int doWork(final ControlWriter reply) throws IOException {
        if (!isAsked) {
            if (clock.nanoTime() - activeNs > TimeUnit.SECONDS.toNanos(IDLE_S)) {
                close();
            }
            return 0;
        }
        if (!digests.isDone()) {
            return 0;
        }
        if (!isSending) {
            answer();
        }
        final int length = Math.min(PeerProtocol.PART_LIMIT, answerLength - sentLength);
        final boolean isLast = sentLength + length == answerLength;
        reply.begin(part).isLast(isLast ? BooleanType.T : BooleanType.F).putContent(answer, sentLength, length);
        reply.end();
        sentLength += length;
        if (isLast) {
            isAsked = false;
            isSending = false;
            activeNs = clock.nanoTime();
            if (answerLength == 0) {
                close();
            }
        }
        return 1;
    }

    private void answer() throws IOException {
        if (reconciler == null) {
            reconciler = new SetReconciler(StoreQueries.result(digests), digest -> {}, LIMIT);
        }
        answerLength = reconciler.answer(message, 0, messageLength, answer);
        messageLength = 0;
        sentLength = 0;
        isSending = true;
    }

    @Override
    public void close() {
        CloseHelper.close(reconciler);
        reconciler = null;
        if (digests != null) {
            lists.giveBackDigests();
            digests = null;
        }
    }
}
