package io.venation.store;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.Digests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.util.BitSet;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Removes frames from a store, and records that in the journal. The slot of a freed frame is used again; the slot of a
 * damaged frame is not.
 *
 * <p>One thread, that of the store.
 */
final class FrameRemoval {
    private final StoreJournalWriter journal;
    private final Segments segments;
    private final FrameTable table;
    private final SlotAllocator allocator;
    private final StoreState state;
    /** Slots that are free as soon as the store is durable up to {@link #leavingPosition}. They still have their digests. */
    private final SlotStack leaving = new SlotStack();

    private long leavingPosition;

    FrameRemoval(
            final StoreJournalWriter journal,
            final Segments segments,
            final FrameTable table,
            final SlotAllocator allocator,
            final StoreState state) {
        this.journal = journal;
        this.segments = segments;
        this.table = table;
        this.allocator = allocator;
        this.state = state;
    }

    /** Removes a damaged frame. Its bytes stay in the slot, which is never used again. */
    void quarantine(final long slot) {
        journal.ensureRoomToFree(1);
        journal.appendRemoval(JournalLayout.QUARANTINE, slot);
        state.quarantinedCount++;
        table.remove(slot);
        segments.clear(slot);
        journal.publish();
    }

    /** Frees all frames that are not reachable from a root of the store: see {@link MappedFrameStore#sweep}. */
    SweepResult sweep(final FrameReferences references, final StoreView store) {
        journal.checkWritable();
        if (state.mayLackRoots) {
            throw new IllegalStateException(
                    "roots may have been lost with a damaged journal. Pin all roots that you need, then call trustRoots()");
        }
        final ReachableSlots reach = reachableSlots(references, store);
        final long freed = free(slot -> !reach.isReached(slot) && (reach.missingCount() == 0 || hasOwnDigest(slot)));
        journal.compactIfDue();
        return new SweepResult(state.frameCount, freed, reach.missingCount());
    }

    /** If the digest of a slot is damaged, its frame seems to be missing. The slot must stay until a scrub has repaired the digest. */
    private boolean hasOwnDigest(final long slot) {
        return Digests.same(segments.digest(slot), segments.receipt(slot) + ReceiptLayout.DIGEST_OFFSET);
    }

    /** Finds the slots to keep. A repair moves a frame to another slot, so the search starts again after a repair. */
    private ReachableSlots reachableSlots(final FrameReferences references, final StoreView store) {
        while (true) {
            final long quarantinedCount = state.quarantinedCount;
            final ReachableSlots reach = new ReachableSlots(table::find);
            state.roots.keySet().forEach(reach::add);
            references.visit(store, reach::add);
            if (state.quarantinedCount == quarantinedCount) {
                return reach;
            }
        }
    }

    /** Frees the frames that were put since a position: see {@link MappedFrameStore#undo}. */
    long undo(final long since) {
        journal.checkWritable();
        try {
            final BitSet puts = journal.putsSince(since);
            return free(slot -> puts.get((int) slot));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Frees the frames in certain slots, and their space in the files. Returns their number. */
    private long free(final LongPredicate isToFree) {
        finish();
        final SlotStack freed = new SlotStack();
        long count = 0;
        for (long slot = 0; slot < state.slotCount; slot++) {
            if (segments.isLive(slot) && isToFree.test(slot)) {
                if (!journal.hasRoomToFree(1)) { // on a full disk, the frames freed so far make space for more records
                    count += free(freed);
                    journal.ensureRoomToFree(1);
                }
                journal.appendRemoval(JournalLayout.FREE, slot);
                freed.push(slot);
            }
        }
        return count + free(freed);
    }

    /** Removes frames whose free records are written, and frees their space unless a reader may need it. */
    private long free(final SlotStack freed) {
        if (freed.count() == 0) {
            return 0;
        }
        journal.publish();
        journal.force();
        for (int i = 0; i < freed.count(); i++) {
            table.remove(freed.get(i));
            segments.clear(freed.get(i));
        }
        final long count = freed.count();
        allocator.retire(freed, false);
        journal.publish();
        return count;
    }

    /** Frees frames without a force. {@link #reuse} uses their slots again after the next one. */
    void freeLater(final Set<Digest> frames) {
        journal.checkWritable();
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(Digests.LENGTH, Long.BYTES).address();
            for (final Digest frame : frames) {
                frame.write(digest);
                final long slot = table.find(digest);
                if (slot != SlotIndex.ABSENT) {
                    freeLater(slot);
                }
            }
        }
        journal.compactLaterIfDue();
    }

    private void freeLater(final long slot) {
        if (!journal.hasRoomToFree(1)) { // on a full disk, the frames freed so far make space for more records
            makeRoom();
            journal.ensureRoomToFree(1);
        }
        journal.appendRemoval(JournalLayout.FREE, slot);
        table.remove(slot);
        leaving.push(slot);
        journal.publish();
        leavingPosition = journal.position();
    }

    /** Lets new frames use the slots of {@link #freeLater}, if its records are durable. */
    void reuse() {
        if (leaving.count() > 0 && journal.durablePosition() >= leavingPosition) {
            for (int i = 0; i < leaving.count(); i++) {
                segments.clear(leaving.get(i));
            }
            allocator.retire(leaving, true);
        }
    }

    /** Frees the space of all free slots, because a full disk needs it. Returns false if there are none. */
    boolean makeRoom() {
        journal.requireInPlace();
        finish();
        segments.release(state.free);
        return state.free.count() > 0;
    }

    /** Makes sure that only slots in use have a digest. */
    void finish() {
        if (leaving.count() > 0) {
            journal.forceIfNeeded();
            reuse();
        }
    }
}
