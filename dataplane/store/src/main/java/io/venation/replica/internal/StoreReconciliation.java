package io.venation.replica.internal;

import io.venation.graph.internal.DigestSet;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.replica.FetchListener;
import io.venation.replica.FetchResult;
import io.venation.replica.ReconciliationPeer;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import io.venation.store.LocalView;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies all frames that another store has and this one lacks. The stores need no common root. {@link SetReconciler}
 * finds the frames, and each is verified when it arrives. Nothing is pinned.
 *
 * <p>One thread, that of store, peer and source. Uses 64 bytes per frame during the call.
 */
public final class StoreReconciliation {
    private static final int MESSAGE_LIMIT = SetReconciler.MAX_MESSAGE_LIMIT;

    /**
     * Largest number of messages for small stores, and frames for each further one. An honest peer needs 16 messages, and
     * one more for some 8,000 frames of both stores.
     */
    private static final int MESSAGE_COUNT = 64;

    private static final int FRAMES_PER_MESSAGE = 1_024;

    /**
     * The result of a reconciliation.
     *
     * @param frames       counts of the fetched frames. {@code shared} is 0, because frames that both stores have are
     *                     not listed.
     * @param messages     number of messages in both directions.
     * @param messageBytes total size of the messages.
     */
    public record Result(FetchResult frames, int messages, long messageBytes) {}

    private StoreReconciliation() {}

    /**
     * Copies missing frames from another store on this machine.
     *
     * @param target          receives the frames.
     * @param source          provides the frames. Use {@code VerifyPolicy.NEVER}; otherwise it hashes all frames just to
     *                    list them.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of both stores' suites.
     * @param listener        receives reports.
     * @return the counts.
     */
    public static Result run(
            final LocalStore target,
            final LocalView source,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final FetchListener listener) {
        return run(target, source, List.of(source), kernels, digestAlgorithm, listener);
    }

    /**
     * Copies missing frames from another store on this machine, or from further sources.
     *
     * @param target          receives the frames.
     * @param source          determines which frames are copied.
     * @param sources         asked in this order for each frame. The first is {@code source}.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of both stores' suites.
     * @param listener        receives reports.
     * @return the counts.
     */
    public static Result run(
            final LocalStore target,
            final LocalView source,
            final List<FrameSource> sources,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final FetchListener listener) {
        try (DigestSet theirs = DigestSet.of(source);
                SetReconciler there = new SetReconciler(theirs, digest -> {}, MESSAGE_LIMIT)) {
            return run(target, there::answer, sources, kernels, digestAlgorithm, listener);
        }
    }

    /**
     * Copies missing frames from another store, which may be on another machine.
     *
     * @param target          receives the frames.
     * @param peer            answers the messages of the reconciliation for the other store.
     * @param sources         asked in this order for each frame. The first is the other store.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of both stores' suites.
     * @param listener        receives reports.
     * @return the counts.
     * @throws MalformedMessageException if an answer of the peer violates a rule, or the peer sends more messages than the
     *                                   sizes of both stores explain.
     */
    public static Result run(
            final LocalStore target,
            final ReconciliationPeer peer,
            final List<FrameSource> sources,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final FetchListener listener) {
        final FrameFetch frames = new FrameFetch(target, kernels, digestAlgorithm, sources, listener);
        try (DigestSet mine = DigestSet.of(target)) {
            return run(mine, peer, frames);
        }
    }

    private static Result run(final DigestSet mine, final ReconciliationPeer peer, final FrameFetch frames) {
        int messages = 0;
        long messageBytes = 0;
        // The reconciler can report a digest twice if a message was full.
        try (SetReconciler here = new SetReconciler(mine, frames::addIfMissing, MESSAGE_LIMIT)) {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LIMIT]);
            final UnsafeBuffer answer = new UnsafeBuffer(new byte[MESSAGE_LIMIT]);
            int length = here.begin(message);
            while (length > 0) {
                final int answerLength = peer.answer(message, 0, length, answer);
                messages += answerLength > 0 ? 2 : 1;
                messageBytes += length + answerLength;
                length = answerLength > 0 ? here.answer(answer, 0, answerLength, message) : 0;
                if (messages > MESSAGE_COUNT + (mine.count() + frames.result().fetched()) / FRAMES_PER_MESSAGE) {
                    throw new MalformedMessageException(
                            "the other store has sent " + messages / 2 + " messages, and still does not agree");
                }
            }
        }
        frames.fetch(FrameFetch.NOTHING);
        return new Result(frames.result(), messages, messageBytes);
    }
}
