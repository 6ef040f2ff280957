package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.store.internal.DigestVerifier;
import io.venation.store.internal.Digests;
import java.lang.foreign.Arena;

/**
 * Finds, copies and verifies the frames of a store that is open for writing. Repairs damaged ones.
 *
 * <p>One thread, that of the store. Allocates nothing after construction, except for a repair.
 */
final class FrameReads {
    private final boolean isVerified;
    private final Segments segments;
    private final FrameTable table;
    private final FrameRepair repair;
    private final SlotVerifier slotVerifier;
    private final long[] slots = new long[FrameStore.MAX_COUNT];

    FrameReads(
            final FrameKernels kernels,
            final StoreOptions options,
            final Segments segments,
            final FrameTable table,
            final FrameRepair repair,
            final Arena arena) {
        this.segments = segments;
        this.table = table;
        this.repair = repair;
        isVerified = options.verifyPolicy() == VerifyPolicy.ALWAYS;
        final DigestVerifier verifier =
                new DigestVerifier(kernels, options.suite().digestAlgorithm());
        slotVerifier = new SlotVerifier(segments, verifier, arena);
    }

    /** Implements {@link MappedFrameStore#get(long)}. */
    long get(final long digest) {
        final long slot = table.find(digest);
        if (slot == SlotIndex.ABSENT) {
            return FrameSource.NOT_FOUND;
        }
        return !isVerified || slotVerifier.verify(slot, 1, digest) == 1 ? segments.frame(slot) : repair.repair(slot);
    }

    /** Implements {@link MappedFrameStore#get(long, int, long)}. */
    void get(final long digests, final int count, final long views) {
        final long[] slots = this.slots;
        for (int i = 0; i < count; i++) {
            slots[i] = table.find(digests + (long) i * Digests.LENGTH);
        }
        for (int from = 0, to; from < count; from = to) {
            to = from + 1;
            if (slots[from] == SlotIndex.ABSENT) {
                OffHeap.putU64(views + (long) from * Long.BYTES, FrameSource.NOT_FOUND);
                continue;
            }
            while (to < count && slots[to] == slots[to - 1] + 1 && segments.within(slots[to]) != 0) {
                to++;
            }
            view(digests, from, to, views);
        }
    }

    private void view(final long digests, final int from, final int to, final long views) {
        final long first = segments.frame(slots[from]);
        for (int i = from; i < to; i++) {
            OffHeap.putU64(views + (long) i * Long.BYTES, first + (long) (i - from) * LatticeFrame.LENGTH);
        }
        if (!isVerified) {
            return;
        }
        final long whole = slotVerifier.verify(slots[from], to - from, digests + (long) from * Digests.LENGTH);
        for (int i = from; i < to; i++) {
            if ((whole >>> i - from & 1) == 0) {
                OffHeap.putU64(views + (long) i * Long.BYTES, get(digests + (long) i * Digests.LENGTH));
            }
        }
    }

    /** Implements {@link MappedFrameStore#copy(long, long)}. */
    boolean copy(final long digest, final long target) {
        final long slot = table.find(digest);
        if (slot == SlotIndex.ABSENT) {
            return false;
        }
        return slotVerifier.copy(slot, digest, target)
                || repair.repair(slot) != FrameSource.NOT_FOUND
                        && slotVerifier.copy(table.find(digest), digest, target);
    }
}
