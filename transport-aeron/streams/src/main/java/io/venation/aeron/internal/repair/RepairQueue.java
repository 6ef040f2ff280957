package io.venation.aeron.internal.repair;

import org.agrona.collections.LongHashSet;

/** Keeps the ranges that a receiver has requested again, in the order of the requests. One thread. */
public final class RepairQueue {
    /** Requests beyond this number are dropped. The receiver repeats them. */
    static final int LIMIT = 16 * 1024;

    private final long[] positions = new long[LIMIT];
    private final int[] lengths = new int[LIMIT];
    private final LongHashSet queued = new LongHashSet();
    private final LongHashSet ends = new LongHashSet();
    private int first;
    private int count;

    public boolean isEmpty() {
        return count == 0;
    }

    /**
     * Adds a range, unless one with the same position or the same end is queued. While a long gap is repaired, the receiver requests its
     * rest again and again. Each of these requests would send that rest once more.
     */
    public void add(final long position, final int length) {
        if (count < LIMIT && length > 0 && !ends.contains(position + length) && queued.add(position)) {
            ends.add(position + length);
            final int index = first + count++ & LIMIT - 1;
            positions[index] = position;
            lengths[index] = length;
        }
    }

    /** Returns the position of the first range. */
    public long position() {
        return positions[first];
    }

    /** Returns the length of the first range. */
    public int length() {
        return lengths[first];
    }

    /** Removes bytes from the start of the first range, or the whole range if there are no more. */
    public void remove(final int length) {
        final long position = positions[first];
        queued.remove(position);
        if (length < lengths[first]) {
            positions[first] = position + length;
            lengths[first] -= length;
            queued.add(position + length);
        } else {
            ends.remove(position + lengths[first]);
            first = first + 1 & LIMIT - 1;
            count--;
        }
    }
}
