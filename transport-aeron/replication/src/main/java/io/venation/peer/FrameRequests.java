package io.venation.peer;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.StreamTotals;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.peer.FramesReplyDecoder;
import io.venation.internal.codec.peer.FramesRequestEncoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.replica.internal.SealedSink;
import io.venation.seal.FrameVerifier;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import io.venation.session.internal.FrameInput;
import io.venation.session.internal.SessionFrames;
import io.venation.store.FrameSource;

/**
 * Requests the frames of one fetch after another, 64 per message. It sends all requests without waiting for replies, and
 * receives the sealed frames in the order of the replies. During a fetch, it also sends the requests of the next ones, if
 * they were announced. Their frames wait in the stream, whose window limits them.
 *
 * <p>One thread: that of the {@link StoreClient}. Allocates nothing per frame.
 */
final class FrameRequests {
    private static final int DIGEST_LENGTH = PeerProtocol.DIGEST_LENGTH;
    private static final int STRIDE = SealedFrameLayout.STRIDE;
    private static final int FRAMES_LIMIT = PeerProtocol.FRAMES_LIMIT;

    private final Session session;
    private final FramesRequestEncoder message = new FramesRequestEncoder();
    private final byte[] digestBytes = new byte[FRAMES_LIMIT * DIGEST_LENGTH];
    /** The current fetch, and those that were announced, in this order. A fetch with count 0 is unused. */
    private final Fetch[] fetches = {new Fetch(), new Fetch()};

    /** The requests that the frames of a run answer. */
    private final int[] indices = new int[FrameBatch.LIMIT];

    /** Null until the session is open. */
    private FrameInput input;

    private FrameVerifier verifier;
    /** Null if frames are not counted. */
    private StreamTotals totals;

    private FrameSource.Sink sink;
    private boolean isFetching;
    private boolean hasCaughtUp;
    private long requestNumber;
    private long replyNumber;
    private long frameCount;

    private static final class Fetch {
        /** For each request, a mask of the frames that will still arrive. */
        private final long[] found = new long[FrameSource.FETCH_LIMIT / FRAMES_LIMIT];

        private long digests;
        private int count;
        private int requestedCount;
        private int replyCount;
        /** Index of the request whose frames arrive. */
        private int arriving;

        private int expectedCount;

        void begin(final long firstDigest, final int digestCount) {
            digests = firstDigest;
            count = digestCount;
            requestedCount = 0;
            replyCount = 0;
            arriving = 0;
            expectedCount = 0;
        }

        boolean isAnswered() {
            return replyCount == Math.ceilDiv(count, FRAMES_LIMIT);
        }
    }

    FrameRequests(final Session session) {
        this.session = session;
    }

    /** Begins to receive, once the session is open. {@link #announce} and {@link #request} may be called earlier, {@link #begin} may not. */
    void open(final SessionContext context) {
        input = new FrameInput(new SessionFrames(session));
        verifier = new FrameVerifier(context.kernels(), session.peerSuite());
        totals = context.totals();
    }

    /** Announces a fetch, {@link FrameSource#announce}. */
    void announce(final long digests, final int count) {
        final Fetch free = fetches[0].count == 0 ? fetches[0] : fetches[1];
        if (free.count != 0) {
            throw new IllegalStateException("two fetches are announced already");
        }
        free.begin(digests, count);
    }

    /** Starts a fetch. The one before must be complete. */
    void begin(final long digests, final int count, final FrameSource.Sink target) {
        final Fetch fetch = fetches[0];
        if (fetch.count == 0) {
            fetch.begin(digests, count);
        } else if (fetch.count != count || !OffHeap.isSame(fetch.digests, digests, count * DIGEST_LENGTH)) {
            throw new IllegalStateException("another fetch was announced");
        }
        sink = target;
        isFetching = true;
    }

    /**
     * Sends the next request, if there is one, and receives frames.
     *
     * @return the work done; 0 also if the fetch is complete, see {@link #isComplete}.
     */
    int doWork() {
        final Fetch fetch = fetches[0];
        final int limit = Math.min(FrameBatch.LIMIT, fetch.expectedCount);
        final int requested = request();
        final int received = limit == 0 ? 0 : receive(limit);
        hasCaughtUp = requested == 0 && received > 0 && received < limit && poll() == 0;
        if (fetch.isAnswered() && fetch.expectedCount == 0) {
            fetch.count = 0;
            fetches[0] = fetches[1];
            fetches[1] = fetch;
            isFetching = false;
        }
        return requested + received;
    }

    /**
     * Returns whether the last {@link #doWork} has emptied the stream before its batch was full. The caller should then wait once, because
     * an immediate poll would hash and store only one or two frames.
     */
    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    boolean isComplete() {
        return !isFetching;
    }

    /** Sends the next request, if there is one, and returns the work done. */
    int request() {
        final Fetch fetch = fetches[0].requestedCount < fetches[0].count ? fetches[0] : fetches[1];
        if (fetch.requestedCount >= fetch.count || session.flush() == 0) {
            return 0;
        }
        final int length = Math.min(FRAMES_LIMIT, fetch.count - fetch.requestedCount) * DIGEST_LENGTH;
        OffHeap.get(fetch.digests + (long) fetch.requestedCount * DIGEST_LENGTH, digestBytes, 0, length);
        session.out().begin(message).number(requestNumber++).putDigests(digestBytes, 0, length);
        session.out().end();
        session.flush();
        fetch.requestedCount += length / DIGEST_LENGTH;
        return 1;
    }

    void onReply(final FramesReplyDecoder reply) {
        final Fetch fetch = fetches[0].isAnswered() ? fetches[1] : fetches[0];
        final long mask = reply.found();
        final int wanted = Math.min(FRAMES_LIMIT, fetch.requestedCount - fetch.replyCount * FRAMES_LIMIT);
        if (reply.number() != replyNumber || wanted <= 0 || (mask & ~(-1L >>> -wanted)) != 0) {
            throw StoreClient.violation(
                    session,
                    "reply " + reply.number() + " to request " + replyNumber + " for " + wanted + " frames has mask "
                            + Long.toHexString(mask));
        }
        replyNumber++;
        fetch.found[fetch.replyCount++] = mask;
        fetch.expectedCount += Long.bitCount(mask);
    }

    /** Verifies frames and passes them on. They are in this process's own memory, so the sink need not hash them again. */
    private int receive(final int limit) {
        final int count = Math.min(limit, poll());
        if (count == 0) {
            return 0;
        }
        final long address = input.address();
        final int goodCount = Long.numberOfTrailingZeros(~verifier.verify(address, STRIDE, count, frameCount, true));
        FrameInput.count(totals, verifier, count, goodCount);
        input.remove(count);
        for (int i = 0; i < goodCount; i++) {
            indices[i] = nextIndex();
        }
        final long frames = address + SealedFrameLayout.FRAME_OFFSET;
        if (goodCount > 0 && sink instanceof final SealedSink sealed) {
            sealed.onSealed(indices, goodCount, frames, STRIDE, verifier.receipts(), session.peerSuite());
        } else {
            for (int i = 0; i < goodCount; i++) {
                sink.onFrame(indices[i], frames + (long) i * STRIDE);
            }
        }
        if (goodCount < count) {
            throw new SessionException(
                    FailureCode.FRAME_REJECTED,
                    session.peer() + " breaks the protocol: frame " + frameCount + " does not verify: "
                            + verifier.reason(goodCount).sentence());
        }
        return count;
    }

    private int poll() {
        final int count;
        try {
            count = input.poll();
        } catch (final SessionException e) {
            throw StoreClient.violation(session, e.getMessage());
        }
        if (count > 0 && input.lane() != 0) {
            throw StoreClient.violation(session, "frame of lane " + input.lane());
        }
        return count;
    }

    /** Counts a received frame, and returns its index among the digests of the fetch. */
    private int nextIndex() {
        final Fetch fetch = fetches[0];
        final long[] found = fetch.found;
        while (found[fetch.arriving] == 0) {
            fetch.arriving++;
        }
        final int index = fetch.arriving * FRAMES_LIMIT + Long.numberOfTrailingZeros(found[fetch.arriving]);
        found[fetch.arriving] &= found[fetch.arriving] - 1;
        fetch.expectedCount--;
        frameCount++;
        return index;
    }

    /** Returns the bytes that the frame stream has carried. */
    long byteCount() {
        return input.byteCount();
    }

    void close() {
        if (input != null) {
            input.close();
            verifier.trim();
        }
    }
}
