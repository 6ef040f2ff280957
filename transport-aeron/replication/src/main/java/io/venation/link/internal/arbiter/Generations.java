package io.venation.link.internal.arbiter;

/**
 * Divides the generations of a row into series. An original that lacks its row begins the next series, and writes the row again when each peer
 * has stored that start. So no site accepts an earlier row afterwards, whether it comes from a backup, a late request or another arbiter.
 */
public final class Generations {
    private static final long SERIES_LENGTH = 1L << 32;

    private Generations() {}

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
