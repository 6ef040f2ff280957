package io.venation.store;

import io.venation.receipt.Digest;
import io.venation.store.internal.Digests;
import java.lang.foreign.Arena;
import java.util.BitSet;
import java.util.function.LongUnaryOperator;

/** Marks the slots of frames that a sweep must keep. Not for the hot path. Uses one bit per slot. */
final class ReachableSlots {
    private final LongUnaryOperator index;
    private final BitSet reached = new BitSet();
    private long missingCount;

    /** Takes a function that finds the slot of a digest. The index itself can be replaced during the sweep. */
    ReachableSlots(final LongUnaryOperator index) {
        this.index = index;
    }

    void add(final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(Digests.LENGTH, Long.BYTES).address();
            root.write(digest);
            add(digest);
        }
    }

    void add(final long digest) {
        final long slot = index.applyAsLong(digest);
        if (slot == SlotIndex.ABSENT) {
            missingCount++;
        } else {
            reached.set((int) slot);
        }
    }

    boolean isReached(final long slot) {
        return reached.get((int) slot);
    }

    long missingCount() {
        return missingCount;
    }
}
