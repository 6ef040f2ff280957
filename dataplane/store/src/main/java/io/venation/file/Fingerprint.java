package io.venation.file;

/** Reduces paths and attributes to 64 bits, so that tables of a million entries stay small. It is not cryptographic. */
final class Fingerprint {
    private Fingerprint() {}

    /** Adds a value with the mixing function of SplitMix64. */
    static long add(final long hash, final long value) {
        long mixed = (hash ^ value) + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    /** Returns a value other than 0, which marks the free slots of tables. */
    static long of(final long seed, final byte[] bytes) {
        long hash = add(seed, bytes.length);
        long word = 0;
        for (int i = 0; i < bytes.length; i++) {
            word = (word << Byte.SIZE) | (bytes[i] & 0xff);
            if (i % Long.BYTES == Long.BYTES - 1 || i == bytes.length - 1) {
                hash = add(hash, word);
            }
        }
        return hash == 0 ? 1 : hash;
    }
}
