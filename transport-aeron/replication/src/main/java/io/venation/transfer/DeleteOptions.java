package io.venation.transfer;

/**
 * Controls {@code TransferFeature.DELETE}.
 *
 * @param guard selects the mistakes that the receiver refuses.
 * @param limit the largest number of entries to delete, or {@link #NO_LIMIT}. If more are surplus, the transfer is incomplete.
 * @param isBefore whether the deletion precedes the copy, to make room for it.
 */
public record DeleteOptions(Guard guard, long limit, boolean isBefore) {
    /** Permits any number of deletions. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    /** Applies unless {@link SendAgent#deleteOptions} is called. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(Guard.SOURCE, NO_LIMIT, false);

    /** Lists the checks that precede the first change. */
    public enum Guard {
        /** Refuses nothing. */
        NONE,
        /** Refuses a source that is inside the target, or is empty and on another file system than in the last run. */
        SOURCE,
        /** Also refuses a target that has a directory with the name of the source, unless that came from the source. */
        SOURCE_AND_NAME
    }

    /** Rejects a negative limit. */
    public DeleteOptions {
        if (limit < 0) {
            throw new IllegalArgumentException("limit=" + limit + ": must not be negative");
        }
    }

    /** Returns the bits of a request for the guard. */
    int guardBits() {
        return switch (guard) {
            case NONE -> 0;
            case SOURCE -> TransferProtocol.GUARD;
            case SOURCE_AND_NAME -> TransferProtocol.GUARD | TransferProtocol.GUARD_NAME;
        };
    }
}
