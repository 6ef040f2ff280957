package io.venation.security.internal;

import java.util.Arrays;

/**
 * Remembers which of the last 65,536 datagrams of a key have arrived, as RFC 6479 describes: a ring of bits whose words
 * are cleared when the window moves on to them. One thread.
 */
final class ReplayWindow {
    static final int LENGTH = 65_536;

    /** One more than the window needs, because the newest word is in use only in part. */
    private final long[] words = new long[LENGTH / Long.SIZE + 1];

    private int highest;

    /** Records a datagram. Returns false if it has arrived before, or is too old to tell. */
    boolean add(final int counter) {
        final int word = counter / Long.SIZE;
        if (counter > highest) {
            final int clearCount = Math.min(word - highest / Long.SIZE, words.length);
            for (int i = 0; i < clearCount; i++) {
                words[(word - i) % words.length] = 0;
            }
            highest = counter;
        } else if (highest - counter >= LENGTH) {
            return false;
        }
        final long bit = 1L << counter;
        final int index = word % words.length;
        final boolean isNew = (words[index] & bit) == 0;
        words[index] |= bit;
        return isNew;
    }

    /** Returns how many consecutive counters {@link #add} would accept, up to a limit. Records nothing. */
    int newCount(final int first, final int limit) {
        for (int counter = first; counter <= highest && counter < first + limit; counter++) {
            if (highest - counter >= LENGTH || (words[counter / Long.SIZE % words.length] & (1L << counter)) != 0) {
                return counter - first;
            }
        }
        return limit;
    }

    /** Prepares the window for another key. */
    void clear() {
        Arrays.fill(words, 0);
        highest = 0;
    }
}
