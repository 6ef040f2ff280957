package io.venation.store;

import java.io.IOException;

/**
 * Chooses the slots of new frames, and reuses the slots of freed frames when no reader needs them any more.
 *
 * <pre>
 *   free ─► in use ─► retired: freed in epoch e ─► all readers have entered epoch e ─► free
 * </pre>
 *
 * <p>One thread, that of the store.
 */
final class SlotAllocator {
    private final Segments segments;
    private final Control control;
    private final ReaderLocks readers;
    private final StoreState state;
    private final boolean isSparse;
    private final boolean hasHugePages;

    /** Number of free slots, from the bottom of the stack, whose disk space is released. */
    private int releasedCount;

    private final SlotStack retired = new SlotStack();
    private final long[] slots = new long[FrameStore.MAX_COUNT];
    private long retiredEpoch;

    /** Starts a new epoch. Readers may still use the free slots, because an earlier writer may have freed them. */
    SlotAllocator(
            final Segments segments,
            final Control control,
            final ReaderLocks readers,
            final StoreState state,
            final StoreOptions options) {
        this.segments = segments;
        this.control = control;
        this.readers = readers;
        this.state = state;
        isSparse = options.sparse();
        hasHugePages = options.hugePages();
        state.free.moveTo(retired);
        retiredEpoch = Math.max(control.epoch() + 1, Control.FIRST_EPOCH);
        control.epoch(retiredEpoch);
    }

    /** Ensures that this many slots are free or new. Creates segments if necessary. */
    void ensureRoom(final int count) throws IOException {
        if (state.free.count() < count && isRetiredFree()) {
            freeRetired();
        }
        while (segments.slotCount() < state.slotCount + Math.max(0, count - state.free.count())) {
            control.requireInPlace();
            segments.create(hasHugePages);
        }
    }

    /**
     * Chooses slots and writes the frames there. If that fails, the slots stay free. {@link #slot} returns the results.
     */
    void write(final PutBatch frames) throws IOException {
        final long[] slots = this.slots;
        final int count = frames.count();
        final int reused = Math.min(count, state.free.count());
        for (int i = 0; i < reused; i++) {
            slots[i] = state.free.get(state.free.count() - 1 - i);
        }
        for (int i = reused; i < count; i++) {
            slots[i] = state.slotCount + i - reused;
        }
        try {
            for (int from = 0, to; from < count; from = to) {
                to = runEnd(from, count);
                if (!isSparse || !frames.isZero(from)) {
                    final long slot = slots[from];
                    final int freeCount = slot < state.slotCount ? to - from : segments.left(slot);
                    segments.of(slot)
                            .writeFrames(segments.within(slot), freeCount, frames, from, to, segments.allowsHoles());
                }
            }
        } catch (final IOException e) {
            release(count);
            throw e;
        }
        for (int i = 0; i < reused; i++) {
            state.free.pop();
        }
        releasedCount = Math.min(releasedCount, state.free.count());
        state.slotCount += count - reused;
    }

    /** Implements {@link MappedFrameStore#releaseSpace}. */
    boolean releaseFree(final int limit) {
        releaseRetired(true);
        final SlotStack next = new SlotStack();
        while (releasedCount + next.count() < state.free.count() && next.count() < limit) {
            next.push(state.free.get(releasedCount + next.count()));
        }
        if (!segments.release(next)) {
            return false;
        }
        releasedCount += next.count();
        return releasedCount < state.free.count();
    }

    /** Implements {@link MappedFrameStore#reusableCount}. */
    int reusableCount() {
        return state.free.count() - releasedCount;
    }

    /** Frees the space that a failed put has used, because a full disk needs it. */
    private void release(final int count) {
        final SlotStack written = new SlotStack();
        for (int i = 0; i < count; i++) {
            written.push(slots[i]);
        }
        segments.release(written);
    }

    /** Returns the end of a run of consecutive slots in one segment. In sparse stores, each run has one slot. */
    private int runEnd(final int from, final int count) {
        int to = from + 1;
        while (!isSparse && to < count && slots[to] == slots[to - 1] + 1 && segments.within(slots[to]) != 0) {
            to++;
        }
        return to;
    }

    /** Returns the slot of a frame from the last {@link #write}. */
    long slot(final int index) {
        return slots[index];
    }

    /**
     * Frees slots when no reader needs them. Their free records must be on disk, and their frames must not be in the
     * index any more.
     *
     * @param isReused whether later frames need the slots soon. Then no hole is made, which would cost more than it saves.
     */
    void retire(final SlotStack freed, final boolean isReused) {
        releaseRetired(isReused);
        retiredEpoch = control.epoch() + 1;
        control.epoch(retiredEpoch);
        freed.moveTo(retired);
        releaseRetired(isReused);
    }

    private void releaseRetired(final boolean isReused) {
        if (isRetiredFree()) {
            if (!isReused) {
                segments.release(retired);
            }
            freeRetired();
        }
    }

    /**
     * Frees the retired slots so that the next frames get them in ascending order. Adjacent frames then need only one write. Their digests
     * and receipts also share pages.
     */
    private void freeRetired() {
        final long[] ascending = retired.sorted();
        for (int i = ascending.length - 1; i >= 0; i--) {
            state.free.push(ascending[i]);
        }
        retired.clear();
    }

    private boolean isRetiredFree() {
        return retired.count() > 0 && control.oldestReader(readers) >= retiredEpoch;
    }

    int retiredCount() {
        return retired.count();
    }

    /** Frees all retired slots for the checkpoint. The next writer retires them again. */
    void close() {
        retired.moveTo(state.free);
    }
}
