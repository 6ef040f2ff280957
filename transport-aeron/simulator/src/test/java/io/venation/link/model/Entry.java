package io.venation.link.model;

/**
 * The record of a group at the arbiter.
 *
 * @param epoch is the version with which the original has taken over.
 * @param members has a bit for each site of the in-sync set.
 */
record Entry(int version, int epoch, int original, int members) {
    static final Entry FIRST = new Entry(0, 0, 0, Group.ALL);
    /** Stands for a missing key. */
    static final Entry NONE = new Entry(-1, 0, 0, 0);

    Entry withMembers(final int sites) {
        return new Entry(version + 1, epoch, original, sites);
    }

    Entry takenOver(final Site site, final int newVersion) {
        return new Entry(newVersion, newVersion, site.index, members);
    }

    /** Returns whether a site that has seen the other record accepts this one. */
    boolean follows(final Entry seen) {
        return version > seen.version || equals(seen);
    }

    int bits() {
        return (version + 1) << 16 | epoch << 8 | original << 4 | members;
    }
}
