package io.venation.store;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.lang.foreign.Arena;

/**
 * A writable store with roots, on this machine or on several others.
 *
 * <p>One thread, that of the writer. Only {@link #force}, {@link #position} and {@link #durablePosition} may be called
 * from other threads.
 */
public interface RootedStore extends FrameStore, StoreView {
    /**
     * Stores frames whose digests the caller has verified.
     *
     * @param frames   absolute address of the first frame's 12,288 bytes.
     * @param stride   bytes between frame starts, ≥ 12,288.
     * @param count    frames, 0..{@link #MAX_COUNT}.
     * @param mask     frames to store.
     * @param digests  absolute address of {@code count} × 32 bytes: their digests. The store does not check them.
     * @param receipts absolute address of {@code count} × 128 bytes: their receipts, which are stored unchanged; 0 if
     *                 the store must create them. A store without receipts ignores them.
     * @return mask of the new frames. The other frames of {@code mask} were already stored.
     */
    long putVerified(long frames, long stride, int count, long mask, long digests, long receipts);

    /**
     * Stores frames whose seals the caller has verified. The store creates its own receipts, as for {@link #put}. It copies the R96 digest
     * of a verified receipt that has the store's suite, and so does not hash that frame.
     *
     * @param frames   absolute address of the first frame's 12,288 bytes. They must not have changed since the verification.
     * @param stride   bytes between frame starts, ≥ 12,288.
     * @param count    frames, 0..{@link #MAX_COUNT}.
     * @param mask     frames to store.
     * @param digests  absolute address of {@code count} × 32 bytes: their digests. The store does not check them.
     * @param receipts absolute address of {@code count} × 128 bytes: the verified receipts. The store does not check them.
     * @return mask of the new frames. The other frames of {@code mask} were already stored.
     */
    default long putSealed(
            final long frames,
            final long stride,
            final int count,
            final long mask,
            final long digests,
            final long receipts) {
        return putVerified(frames, stride, count, mask, digests, 0);
    }

    /**
     * Pins a frame: it becomes a root. A sweep keeps it and all frames reachable from it. A frame can have several
     * pins.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return false if the store does not have the frame. Nothing is pinned then.
     */
    boolean pin(long digest);

    /**
     * Does the same as {@link #pin(long)} for a digest on the heap. Allocates.
     *
     * @param root digest of the frame.
     * @return false if the store does not have the frame. Nothing is pinned then.
     */
    default boolean pin(final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest =
                    arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
            root.write(digest);
            return pin(digest);
        }
    }

    /**
     * Pins a snapshot. If the store itself assigns names ({@link #names}), it also assigns this one.
     *
     * @param digest      absolute address of the 32-byte digest.
     * @param name        in the label of the snapshot.
     * @param isReplacing whether the name can belong to an earlier snapshot. If not, and there is one, the method fails.
     * @return false if the store does not have the frame. Nothing is pinned then.
     */
    default boolean pinSnapshot(final long digest, final String name, final boolean isReplacing) {
        return pin(digest);
    }

    /**
     * Removes one pin.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return false if the frame has no pin.
     */
    boolean unpin(long digest);

    /**
     * Does the same as {@link #unpin(long)} for a digest on the heap. Allocates.
     *
     * @param root digest of the frame.
     * @return false if the frame has no pin.
     */
    default boolean unpin(final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest =
                    arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
            root.write(digest);
            return unpin(digest);
        }
    }

    /**
     * Returns whether a frame is a root. Costs one lookup; {@link #roots} copies all roots.
     *
     * @param digest absolute address of the 32-byte digest.
     * @return true if it has a pin.
     */
    boolean isPinned(long digest);

    /**
     * Returns the position after the last change.
     *
     * @return the sequence of the next change. All earlier changes are durable when {@link #durablePosition} has reached
     *         it.
     */
    long position();

    /**
     * Returns the position before which all changes survive a loss of power.
     *
     * @return the position.
     */
    long durablePosition();

    /**
     * Makes all changes from before the call durable.
     *
     * @throws java.io.UncheckedIOException if the disk fails. The store then refuses all further writes.
     */
    void force();
}
