package io.venation.journal.internal;

import java.util.List;

/**
 * Names the histograms in the control file. They only show work, so damage to them loses nothing. Any thread of any process. Recording
 * allocates nothing.
 *
 * <pre>
 *   one count of u64 for each limit | the count of longer times u64 | the sum of all times in µs u64
 * </pre>
 */
public enum Timing {
    /** Of each force of new frames. */
    FSYNC(512),
    /** From the append of each frame until the sites have confirmed it. */
    COMMIT(640);

    /** The longest time of each bucket, in µs. */
    public static final List<Integer> LIMITS_US =
            List.of(100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 1_000_000);

    /** In the file. */
    private final int offset;

    Timing(final int pageOffset) {
        offset = SegmentHeader.PAGE_LENGTH + pageOffset;
    }

    /** Returns the offset of the count that a time belongs to. */
    public int countOffset(final long us) {
        int bucket = 0;
        while (bucket < LIMITS_US.size() && us > LIMITS_US.get(bucket)) {
            bucket++;
        }
        return offset + bucket * Long.BYTES;
    }

    public int sumOffset() {
        return offset + (LIMITS_US.size() + 1) * Long.BYTES;
    }
}
