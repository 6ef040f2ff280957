package io.venation.tree.internal;

import io.venation.frame.internal.OffHeap;

/**
 * Compares keys by unsigned bytes. A prefix comes before the longer key.
 *
 * <p>Any thread; allocates nothing. It reads no byte outside the keys, because the last key of a frame may be at the
 * end of mapped memory.
 */
public final class Keys {
    private Keys() {}

    public static int compare(final long key, final int length, final long otherKey, final int otherLength) {
        final int common = Math.min(length, otherLength);
        int offset = 0;
        for (; offset <= common - Long.BYTES; offset += Long.BYTES) {
            final long word = OffHeap.getU64(key + offset);
            final long otherWord = OffHeap.getU64(otherKey + offset);
            if (word != otherWord) {
                return compareWords(word, otherWord);
            }
        }
        if (offset < common) {
            final long word = tail(key, offset, common);
            final long otherWord = tail(otherKey, offset, common);
            if (word != otherWord) {
                return compareWords(word, otherWord);
            }
        }
        return length - otherLength;
    }

    public static boolean equal(final long key, final int length, final long otherKey, final int otherLength) {
        return length == otherLength && compare(key, length, otherKey, otherLength) == 0;
    }

    private static int compareWords(final long word, final long otherWord) {
        return Long.compareUnsigned(Long.reverseBytes(word), Long.reverseBytes(otherWord));
    }

    /**
     * Returns the last 1 to 7 bytes, from {@code offset} to {@code length}, as a word that compares like them. If the
     * key is long enough, the word also contains some equal bytes before them.
     */
    private static long tail(final long key, final int offset, final int length) {
        if (length >= Long.BYTES) {
            return OffHeap.getU64(key + length - Long.BYTES);
        }
        if (length >= Integer.BYTES) {
            return OffHeap.getU32(key) | OffHeap.getU32(key + length - Integer.BYTES) << Integer.SIZE;
        }
        long word = 0;
        for (int i = offset; i < length; i++) {
            word |= (long) OffHeap.getU8(key + i) << (i - offset) * Byte.SIZE;
        }
        return word;
    }
}
