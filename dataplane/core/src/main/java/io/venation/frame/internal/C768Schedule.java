package io.venation.frame.internal;

import static io.venation.frame.LatticeFrame.LENGTH;
import static io.venation.frame.LatticeFrame.PAGE_COUNT;
import static io.venation.frame.LatticeFrame.PAGE_LENGTH;

import java.util.Objects;

/**
 * Computes the C768 schedule: a cycle of 768 time slots that activates every site of the torus exactly once (lattice
 * model §4).
 *
 * <pre>
 *   slot t activates the 16 sites A_t = {(t mod 48, (t + j) mod 256) : 0 ≤ j &lt; 16}
 * </pre>
 *
 * <p>Time is a logical counter n, the sequence of a frame: phase = n mod 768, cycle = ⌊n / 768⌋. Any thread; allocates
 * nothing.
 */
public final class C768Schedule {
    /** Slots in a cycle. */
    public static final int CYCLE_LENGTH = 768;
    /** Sites that one slot activates. */
    public static final int SITES_PER_SLOT = 16;
    /** The largest counter whose cycle fits into the u32 field of a receipt. */
    public static final long MAX_COUNTER = CYCLE_LENGTH * (1L << 32) - 1;
    /** The difference between the most and the fewest activations of a site, over whole cycles. */
    public static final int FAIRNESS_SPREAD = 0;
    /** Slots between two activations of the same site. */
    public static final int LONGEST_WAIT = CYCLE_LENGTH;

    static {
        Relation.holds(CYCLE_LENGTH * SITES_PER_SLOT == LENGTH, "a cycle activates every site once");
    }

    private C768Schedule() {}

    /**
     * Returns the slot of a counter.
     *
     * @param counter logical time, 0..{@link #MAX_COUNTER}.
     * @return 0..767.
     */
    public static int phase(final long counter) {
        return (int) (counter % CYCLE_LENGTH);
    }

    /**
     * Returns the number of whole cycles before a counter.
     *
     * @param counter logical time, 0..{@link #MAX_COUNTER}.
     * @return 0..2³² − 1.
     */
    public static long cycle(final long counter) {
        return counter / CYCLE_LENGTH;
    }

    /**
     * Returns one of the 16 sites that a slot activates.
     *
     * @param slot  0..767.
     * @param which number of the site in the slot, 0..15.
     * @return linear index, 0..12,287.
     */
    public static int activatedSite(final int slot, final int which) {
        return LatticeCoordinates.index(slot % PAGE_COUNT, (slot + which) % PAGE_LENGTH);
    }

    /**
     * Computes the pages that a page sends gossip to: {@code (page + j·(fanOut + 1)^hop) mod 48} for 1 ≤ j ≤ fanOut, in
     * the order of j, without the page itself and without duplicates.
     *
     * @param page    0..47.
     * @param fanOut  1..47.
     * @param hop     ≥ 0.
     * @param targets receives the pages. Its length is at least {@code fanOut}.
     * @return the number of pages written.
     * @throws IndexOutOfBoundsException if {@code page} or {@code targets} is out of range.
     * @throws IllegalArgumentException  if {@code fanOut} or {@code hop} is out of range.
     */
    public static int gossipTargets(final int page, final int fanOut, final int hop, final int[] targets) {
        Objects.checkIndex(page, PAGE_COUNT);
        if (fanOut < 1 || fanOut >= PAGE_COUNT) {
            throw new IllegalArgumentException("fanOut=" + fanOut + " not in 1..47");
        }
        if (hop < 0) {
            throw new IllegalArgumentException("hop=" + hop + " not ≥ 0");
        }
        Objects.checkFromIndexSize(0, fanOut, targets.length);
        int step = 1;
        for (int k = 0; k < hop; k++) {
            step = step * (fanOut + 1) % PAGE_COUNT;
        }
        long seen = 1L << page;
        int count = 0;
        for (int j = 1; j <= fanOut; j++) {
            final int target = (page + j * step) % PAGE_COUNT;
            if ((seen & 1L << target) == 0) {
                seen |= 1L << target;
                targets[count++] = target;
            }
        }
        return count;
    }
}
