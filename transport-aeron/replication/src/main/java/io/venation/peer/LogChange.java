package io.venation.peer;

import io.venation.internal.codec.peer.ChangeKind;
import io.venation.receipt.Digest;

/**
 * Represents a change in the log of a served store, as sent to a peer.
 *
 * @param kind     of the change.
 * @param sequence of its record, ≥ 0.
 * @param checksum of the record before, as in {@code LogPosition}.
 * @param isRoot   for a pin or unpin: whether the frame is a root at the end of the log.
 * @param digest   digest of the frame; zeros if the change has none.
 */
record LogChange(ChangeKind kind, long sequence, long checksum, boolean isRoot, Digest digest) {
    static final Digest NO_DIGEST = new Digest(0, 0, 0, 0);

    /** Returns whether the change pins or unpins a root. */
    boolean isOfRoot() {
        return kind == ChangeKind.PIN || kind == ChangeKind.UNPIN;
    }

    LogChange withRoot(final boolean isRootAtEnd) {
        return new LogChange(kind, sequence, checksum, isRootAtEnd, digest);
    }
}
