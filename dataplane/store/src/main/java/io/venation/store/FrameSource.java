package io.venation.store;

import io.venation.store.internal.Digests;

/**
 * Provides frames by digest, for example from a store, a store in another directory or a peer.
 *
 * <p>One thread.
 */
public interface FrameSource {
    /** Result of {@link #get} for a missing frame. No frame has the address 0. */
    long NOT_FOUND = 0;

    /** The maximum number of frames per {@link #fetch}. They take 50 MB, which may be in transit at the same time. */
    int FETCH_LIMIT = 4_096;

    /** Receives the frames of a {@link #fetch}. */
    @FunctionalInterface
    interface Sink {
        /**
         * Receives one frame. It must not call the source.
         *
         * @param index the frame's index among the requested digests, 0 ≤ index &lt; count.
         * @param frame absolute address of 12,288 bytes, valid until the method returns.
         */
        void onFrame(int index, long frame);
    }

    /**
     * Finds a frame.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return absolute address of the frame's 12,288 bytes, which are read-only and valid as long as the source
     *         documents; {@link #NOT_FOUND} if the source does not have the frame.
     */
    long get(long digest);

    /**
     * Returns whether a frame of {@link #get} stays valid during later calls. Otherwise, a reader that needs several frames at a time
     * copies them.
     *
     * @return false if the source uses the same memory for all frames.
     */
    default boolean keepsFrames() {
        return true;
    }

    /**
     * Checks that the source has not freed its frames. A reader that keeps an address from {@link #get} calls this before each use.
     *
     * @throws IllegalStateException if the source is closed.
     */
    default void requireValidFrames() {}

    /**
     * Announces a later {@link #fetch}, so that a remote source can request its frames during the fetch before it. At most
     * two fetches may be announced and not complete. The caller then fetches in the announced order, with the same digests,
     * and calls no other method in between.
     *
     * @param digests absolute address of {@code count} × 32 bytes: the digests. They must not change until the end of their
     *                fetch.
     * @param count   frames, 1..{@link #FETCH_LIMIT}.
     */
    default void announce(final long digests, final int count) {}

    /**
     * Tells which frames the caller will probably need next, so that a remote source can request them in advance. The caller need not
     * fetch them.
     *
     * @param digests absolute address of the first digest. It may change after the call.
     * @param stride  bytes from one digest to the next.
     * @param count   frames, ≥ 0, in the order in which the caller needs them.
     */
    default void expect(final long digests, final int stride, final int count) {}

    /**
     * Announces a node that the caller will probably read after the frames of the last {@link #expect}. The source can request the node and
     * its children in advance.
     *
     * @param digest absolute address of the node's digest. It may change after the call.
     */
    default void expectNode(final long digest) {}

    /**
     * Provides many frames, in any order, and skips missing ones. A remote source requests all of them at once, which
     * takes one round trip in total instead of one per frame.
     *
     * @param digests absolute address of {@code count} × 32 bytes: the digests. They must not change during the call.
     * @param count   frames, 0..{@link #FETCH_LIMIT}.
     * @param sink    receives each frame at most once. Its exceptions reach the caller.
     * @throws FrameSourceException if this source cannot provide any more frames. The caller may use another source.
     */
    default void fetch(final long digests, final int count, final Sink sink) {
        for (int i = 0; i < count; i++) {
            final long frame = get(digests + (long) i * Digests.LENGTH);
            if (frame != NOT_FOUND) {
                sink.onFrame(i, frame);
            }
        }
    }
}
