package io.venation.transfer;

import io.venation.file.EntryState;
import java.time.Instant;

/** Condenses the state of a file to 64 bits that change when the file changes. They guard against accidents, not against its owner. */
final class FileStamp {
    private FileStamp() {}

    /** Returns the stamp. It omits the device, whose number can change at a reboot. */
    static long of(final EntryState state) {
        final long hash = add(add(add(0, state.size()), state.mode()), state.inode());
        return add(add(hash, state.modified()), state.changed());
    }

    /** Returns a stamp that also depends on a path. */
    static long of(final EntryState state, final byte[] path) {
        long hash = of(state);
        for (final byte b : path) {
            hash = add(hash, b);
        }
        return hash;
    }

    private static long add(final long hash, final Instant time) {
        return add(add(hash, time.getEpochSecond()), time.getNano());
    }

    /** Mixes as SplitMix64 does. For a given hash, different values give different results. */
    private static long add(final long hash, final long value) {
        long mixed = (hash ^ value) + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
