package io.venation.graph.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.internal.CallGate;
import io.venation.store.LocalView;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;

/**
 * A sorted set of digests in off-heap memory, 32 bytes each.
 *
 * <p>Immutable. Any thread.
 */
public final class DigestSet implements AutoCloseable {
    /** Bytes per digest. */
    public static final int DIGEST_LENGTH = 32;

    private static final int SHORT = 16;
    private static final String NAME = "the set of digests";

    private final Arena arena = Arena.ofShared();
    private final CallGate gate = new CallGate(arena::close);
    private final MemorySegment memory;
    private final long base;
    private final int count;

    /**
     * Copies digests, sorts them and removes duplicates.
     *
     * @param digests absolute address of {@code count} × 32 bytes, in any order.
     * @param count   digests, ≥ 0.
     */
    public DigestSet(final long digests, final int count) {
        if (count < 0) {
            throw new IllegalArgumentException("count=" + count + ": must be at least 0");
        }
        memory = arena.allocate(Math.max(1L, count) * DIGEST_LENGTH, DIGEST_LENGTH);
        base = memory.address();
        OffHeap.copy(digests, base, (long) count * DIGEST_LENGTH);
        sort(0, count, new SplittableRandom(count));
        this.count = dropEqual(count);
    }

    /**
     * Collects the digests of all frames in a store. Frames that are put during the call may be missing.
     *
     * @param store use {@code VerifyPolicy.NEVER}; otherwise the store hashes all frames just to list them.
     * @return the set. Creating it takes 64 bytes per frame.
     */
    public static DigestSet of(final LocalView store) {
        final int count = Math.toIntExact(store.frameCount());
        try (Arena arena = Arena.ofConfined()) {
            final long digests =
                    arena.allocate(Math.max(1L, count) * DIGEST_LENGTH, 64).address();
            final int[] listed = new int[1];
            store.forEach((digest, receipt, frame) -> {
                if (listed[0] < count) {
                    OffHeap.copy(digest, digests + (long) listed[0]++ * DIGEST_LENGTH, DIGEST_LENGTH);
                }
            });
            return new DigestSet(digests, listed[0]);
        }
    }

    /**
     * Returns the number of digests.
     *
     * @return ≥ 0.
     */
    public int count() {
        return count;
    }

    /**
     * Returns a digest.
     *
     * @param index 0 ≤ index &lt; count.
     * @return absolute address of the 32 bytes, valid until close.
     */
    public long digest(final int index) {
        return base + (long) index * DIGEST_LENGTH;
    }

    /**
     * Runs an action during which the addresses of the digests stay valid, also if the set is closed meanwhile.
     *
     * @param action reads digests.
     * @return its result.
     * @throws IllegalStateException if the set is closed.
     */
    public int whileOpen(final IntSupplier action) {
        try (CallGate.Pass _ = gate.pass(NAME)) {
            return action.getAsInt();
        }
    }

    /** Returns the bytes of the digests {@code from ≤ index < to}. */
    public MemorySegment range(final int from, final int to) {
        return memory.asSlice((long) from * DIGEST_LENGTH, (long) (to - from) * DIGEST_LENGTH);
    }

    /**
     * Finds the position of a digest.
     *
     * @param digest absolute address of 32 bytes.
     * @param from   0 ≤ from ≤ count. All digests before it must be lower.
     * @return index of the first digest that is not lower, or {@link #count()} if all are.
     */
    public int lowerBound(final long digest, final int from) {
        try (CallGate.Pass _ = gate.pass(NAME)) {
            int low = from;
            int high = count;
            while (low < high) {
                final int middle = (low + high) >>> 1;
                if (compare(digest(middle), digest) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }

    /** Compares 32 unsigned bytes, starting with the first. */
    public static int compare(final long digest, final long otherDigest) {
        for (int offset = 0; offset < DIGEST_LENGTH; offset += Long.BYTES) {
            final long word = OffHeap.getU64(digest + offset);
            final long otherWord = OffHeap.getU64(otherDigest + offset);
            if (word != otherWord) {
                return Long.compareUnsigned(Long.reverseBytes(word), Long.reverseBytes(otherWord));
            }
        }
        return 0;
    }

    /** Quicksort with random pivots, so that an attacker cannot choose digests that make it slow. */
    private void sort(final int from, final int to, final SplittableRandom random) {
        int low = from;
        int high = to;
        while (high - low > SHORT) {
            swap(low, random.nextInt(low, high));
            final int pivot = partition(low, high);
            if (pivot - low < high - pivot) {
                sort(low, pivot, random);
                low = pivot + 1;
            } else {
                sort(pivot + 1, high, random);
                high = pivot;
            }
        }
        for (int i = low + 1; i < high; i++) {
            for (int j = i; j > low && compare(digest(j - 1), digest(j)) > 0; j--) {
                swap(j - 1, j);
            }
        }
    }

    /**
     * Hoare's partition. It distributes equal digests over both sides, so that duplicates do not make the sort slow.
     */
    private int partition(final int low, final int high) {
        int left = low;
        int right = high;
        while (true) {
            do {
                left++;
            } while (left < high && compare(digest(left), digest(low)) < 0);
            do {
                right--;
            } while (compare(digest(right), digest(low)) > 0);
            if (left >= right) {
                swap(low, right);
                return right;
            }
            swap(left, right);
        }
    }

    private void swap(final int index, final int otherIndex) {
        final long digest = digest(index);
        final long otherDigest = digest(otherIndex);
        for (int offset = 0; offset < DIGEST_LENGTH; offset += Long.BYTES) {
            final long word = OffHeap.getU64(digest + offset);
            OffHeap.putU64(digest + offset, OffHeap.getU64(otherDigest + offset));
            OffHeap.putU64(otherDigest + offset, word);
        }
    }

    private int dropEqual(final int sortedCount) {
        int kept = Math.min(1, sortedCount);
        for (int i = 1; i < sortedCount; i++) {
            if (compare(digest(i), digest(kept - 1)) != 0) {
                OffHeap.copy(digest(i), digest(kept++), DIGEST_LENGTH);
            }
        }
        return kept;
    }

    @Override
    public void close() {
        gate.close();
    }
}
