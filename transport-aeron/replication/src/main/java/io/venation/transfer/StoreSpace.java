package io.venation.transfer;

import io.venation.store.MappedFrameStore;
import java.io.UncheckedIOException;

/**
 * Frees the frames of transfers that have filled the disk, so that later transfers have space. It waits until no transfer
 * uses the store, because several of them may need the same frame. If one of them was completed meanwhile, the frames stay
 * until the next sweep.
 *
 * <p>One thread: the receiving agent.
 */
final class StoreSpace {
    /** Null if the target of the transfers is not a store on a disk. Then there is nothing to free. */
    private final MappedFrameStore store;

    private int transferCount;
    /** Position of the store before the first of these transfers. */
    private long since;

    private boolean isFull;
    private boolean hasRoot;

    StoreSpace(final MappedFrameStore store) {
        this.store = store;
    }

    /** Returns whether the store accepts no more frames until it is opened again, and all transfers have ended. */
    boolean isOver() {
        return transferCount == 0 && store != null && store.hasFailed();
    }

    /** Registers a transfer. */
    void enter() {
        if (transferCount++ == 0) {
            since = store == null ? 0 : store.position();
            isFull = false;
            hasRoot = false;
        }
    }

    /** Notes that the store could not write a frame. */
    void full() {
        isFull = true;
    }

    /** Notes that a root needs frames of these transfers. */
    void rooted() {
        hasRoot = true;
    }

    /** Removes a transfer. */
    void leave() {
        if (--transferCount == 0 && isFull && !hasRoot && store != null) {
            try {
                store.undo(since);
            } catch (final IllegalArgumentException | UncheckedIOException e) {
                // the store has found damage meanwhile, or the disk has failed
            }
        }
    }
}
