package io.venation.transfer;

import io.venation.file.internal.EntryState;
import io.venation.file.internal.Fingerprint;

/** Condenses the state of a file to 64 bits that change when the file changes. They guard against accidents, not against its owner. */
final class FileStamp {
    private FileStamp() {}

    static long of(final EntryState state) {
        return Fingerprint.of(0, state);
    }

    /** Returns a stamp that also depends on a path. */
    static long of(final EntryState state, final byte[] path) {
        return Fingerprint.of(of(state), path);
    }
}
