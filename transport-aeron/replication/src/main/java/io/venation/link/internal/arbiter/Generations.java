package io.venation.link.internal.arbiter;

import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Divides the generations of a row into series. An original that lacks its row begins the next series, and writes the row again when each peer
 * has stored that start. So no site accepts an earlier row afterwards, whether it comes from a backup, a late request or another arbiter.
 *
 * <p>Several requests can compete for the next generation, and a restore lets a second one succeed. So its lowest bits tell them apart.
 */
public final class Generations {
    private static final long SERIES_LENGTH = 1L << 32;

    private static final long STEP = 1 << 12;

    private Generations() {}

    /** Returns the generation of a row that follows another one. */
    public static long next(final long generation, final UUID epochId, final List<Long> members) {
        return (generation / STEP + 1) * STEP + Math.floorMod(Objects.hash(epochId, members), STEP);
    }

    /** Returns whether a site that has stored one generation accepts a row with another. */
    public static boolean admits(final long stored, final long ofRow) {
        return ofRow == stored || ofRow / STEP > stored / STEP;
    }

    /** Returns the number before the first generation of a series. No row has it, except in the first series. */
    public static long startOf(final long generation) {
        return generation - generation % SERIES_LENGTH;
    }

    public static long nextStart(final long generation) {
        return startOf(generation) + SERIES_LENGTH;
    }

    /** Returns whether the highest generation that a site knows is from a row, and not only the start of a series. */
    public static boolean isOfRow(final long generation) {
        return generation != startOf(generation);
    }
}
