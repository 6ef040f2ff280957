package io.venation.link.model;

/**
 * An epoch of the group, with all its ancestors.
 *
 * @param start has the frames with which it has begun. The rules use only their count in each stream.
 * @param parent is null for the first epoch.
 */
record Epoch(int number, int original, int start, Epoch parent) {
    static final Epoch FIRST = new Epoch(0, 0, 0, null);

    /** Returns how many frames of a stream this epoch shares with another one, as far as both sites have them. */
    int fork(final Epoch other, final int stream) {
        if (equals(other)) {
            return Integer.MAX_VALUE;
        }
        return number >= other.number
                ? Math.min(Frames.count(start, stream), parent.fork(other, stream))
                : other.fork(this, stream);
    }

    /** Returns those frames of this epoch that also belong to another one. */
    int shared(final int frames, final Epoch other) {
        int rest = frames;
        for (int stream = 0; stream < Frames.STREAM_LIMIT; stream++) {
            rest = Frames.cut(rest, stream, fork(other, stream));
        }
        return rest;
    }

    long fingerprint() {
        return Search.mix(parent == null ? 1 : parent.fingerprint(), (long) number << 24 | original << 16 | start);
    }
}
