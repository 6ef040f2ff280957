package io.venation.snapshot;

/** Reports that a snapshot cannot be made, found or followed. The message contains the reason. */
public final class SnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SnapshotException(final String message) {
        super(message);
    }
}
