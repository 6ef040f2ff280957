package io.venation.peer;

import io.venation.aeron.FrameBatch;
import io.venation.aeron.FrameBlock;
import io.venation.aeron.FrameBlockHandler;
import io.venation.aeron.FrameImage;
import io.venation.codec.peer.FramesReplyDecoder;
import io.venation.codec.peer.FramesRequestEncoder;
import io.venation.codec.session.FailureCode;
import io.venation.frame.OffHeap;
import io.venation.frame.SealedFrameLayout;
import io.venation.replica.internal.SealedSink;
import io.venation.seal.RejectReason;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.store.FrameSource;

/**
 * Requests the frames of one fetch after another, 64 per message. It sends all requests without waiting for replies, and
 * receives the sealed frames in the order of the replies. During a fetch, it also sends the requests of the next ones, if
 * they were announced. Their frames wait in the stream, whose window limits them.
 *
 * <p>One thread: that of the {@link StoreClient}. Allocates nothing per frame.
 */
final class FrameRequests implements FrameBlockHandler {
    private static final int DIGEST_LENGTH = PeerProtocol.DIGEST_LENGTH;
    private static final int FRAMES_LIMIT = PeerProtocol.FRAMES_LIMIT;

    private final Session session;
    private final FramesRequestEncoder message = new FramesRequestEncoder();
    private final byte[] digestBytes = new byte[FRAMES_LIMIT * DIGEST_LENGTH];
    /** The current fetch, and those that were announced, in this order. A fetch with count 0 is unused. */
    private final Fetch[] fetches = {new Fetch(), new Fetch()};

    /** The requests that the frames of a block answer. */
    private final int[] indices = new int[FrameBatch.LIMIT];

    /** Null until the session is open. */
    private FrameImage frames;

    private boolean isProtected;
    /** After a rejected frame, the later ones of the same poll would be taken for other requests. */
    private boolean hasRejected;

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

    /**
     * Sets the stream of the frames. {@link #announce} and {@link #request} may be called earlier, {@link #begin} may not.
     *
     * @param areFramesProtected whether the server cannot change a frame during and after its verification.
     */
    void receiveFrom(final FrameImage image, final boolean areFramesProtected) {
        frames = image;
        isProtected = areFramesProtected;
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
        final int received = limit == 0 ? 0 : frames.blockPoll(this, limit);
        hasCaughtUp = requested == 0 && received > 0 && received < limit;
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

    @Override
    public void onBlock(final FrameBlock block) {
        if (hasRejected) {
            return;
        }
        final int count = block.count();
        for (int i = 0; i < count; i++) {
            indices[i] = nextIndex();
        }
        if (isProtected && sink instanceof final SealedSink sealed) {
            sealed.onSealed(
                    indices,
                    count,
                    block.frame(0).address(),
                    SealedFrameLayout.STRIDE,
                    block.receipts(),
                    session.peerSuite());
            return;
        }
        for (int i = 0; i < count; i++) {
            sink.onFrame(indices[i], block.frame(i).address());
        }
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

    @Override
    public void onRejected(final long position, final RejectReason reason) {
        hasRejected = true;
        throw new SessionException(
                FailureCode.FRAME_REJECTED,
                session.peer() + " breaks the protocol: frame at stream position " + position + " does not verify: "
                        + reason.sentence());
    }

    /** Returns the number of received frames. */
    long frameCount() {
        return frameCount;
    }

    void close() {
        if (frames != null) {
            frames.close();
        }
    }
}
