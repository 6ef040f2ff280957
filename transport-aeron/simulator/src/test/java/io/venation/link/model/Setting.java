package io.venation.link.model;

/**
 * The bounds of a search. Any site can lose its power and any message can be late in each setting, as often as the bounds allow.
 *
 * @param changes is the number of new versions of the record, or of new epochs without an arbiter.
 * @param fault happens at most once.
 */
record Setting(int streams, int rounds, int changes, Fault fault, Mistake mistake) {
    enum Fault {
        NONE,
        /** A snapshot of a block device replaces the disk of a site. */
        RESTORED_DISK,
        LOST_RECORD,
        RESTORED_RECORD
    }

    boolean makes(final Mistake candidate) {
        return mistake == candidate;
    }
}
