package io.venation.link.model;

/**
 * Computes with the frames of a group, which are the bits of an {@code int}. Each stream has a byte, in which bit n is the frame that round
 * n has written. Rounds are numbered across all epochs, so the bits of a stream are in the order of its journal.
 */
final class Frames {
    static final int STREAM_LIMIT = 2;
    static final int ROUND_LIMIT = 8;

    private Frames() {}

    static int one(final int stream, final int round) {
        return 1 << (ROUND_LIMIT * stream + round);
    }

    static int of(final int frames, final int stream) {
        return frames & (0xFF << (ROUND_LIMIT * stream));
    }

    static int count(final int frames, final int stream) {
        return Integer.bitCount(of(frames, stream));
    }

    /** Shortens one stream to at most this many frames. */
    static int cut(final int frames, final int stream, final int count) {
        int rest = frames;
        while (count(rest, stream) > count) {
            rest ^= Integer.highestOneBit(of(rest, stream));
        }
        return rest;
    }

    /** Returns the frames of all rounds below a number. */
    static int before(final int frames, final int round) {
        return frames & (((1 << round) - 1) * 0x0101);
    }

    /** Returns whether a journal begins with the given frames in each stream. */
    static boolean startsWith(final int frames, final int start) {
        int head = frames;
        for (int stream = 0; stream < STREAM_LIMIT; stream++) {
            head = cut(head, stream, count(start, stream));
        }
        return head == start;
    }

    /** Returns whether two journals have the same frame under each number that both have. */
    static boolean agree(final int some, final int others) {
        return startsWith(some | others, some) && startsWith(some | others, others);
    }
}
