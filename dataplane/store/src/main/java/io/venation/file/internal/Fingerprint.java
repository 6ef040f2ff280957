package io.venation.file.internal;

import java.time.Instant;

/** Reduces paths and attributes to 64 bits, so that tables of a million entries stay small. It is not cryptographic. */
public final class Fingerprint {
    private Fingerprint() {}

    /** Adds a value with the mixing function of SplitMix64. */
    public static long add(final long hash, final long value) {
        long mixed = (hash ^ value) + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    private static long add(final long hash, final Instant time) {
        return add(add(hash, time.getEpochSecond()), time.getNano());
    }

    /** Returns a value that changes with the entry. It omits the device, whose number can change at a reboot. */
    public static long of(final long seed, final EntryState state) {
        final long hash = add(add(add(seed, state.size()), state.mode()), state.inode());
        return add(add(hash, state.modified()), state.changed());
    }

    /** Returns a value other than 0, which marks the free slots of tables. */
    public static long of(final long seed, final byte[] bytes) {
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
