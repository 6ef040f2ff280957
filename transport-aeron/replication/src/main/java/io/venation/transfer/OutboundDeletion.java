package io.venation.transfer;

import io.venation.internal.codec.transfer.TransferRequestEncoder;
import io.venation.transfer.internal.TransferFeature;

/** Applies the {@link DeleteOptions} of a sender in all its sessions. One thread: the sending agent. */
final class OutboundDeletion {
    private final SendOptions send;
    private DeleteOptions options = DeleteOptions.DEFAULT;
    private boolean hasStarted;

    OutboundDeletion(final SendOptions send) {
        this.send = send;
    }

    void options(final DeleteOptions options) {
        this.options = options;
    }

    /** Returns whether the deletion precedes the copy. A dry run has nothing to make room for. */
    boolean isBefore() {
        return send.has(TransferFeature.DELETE) && options.isBefore() && !send.has(TransferFeature.DRY_RUN);
    }

    /** Notes that the receiver can have deleted entries. Their number is lost with the session, so they use up any limit. */
    void onStarted() {
        hasStarted = true;
    }

    /** Writes the features and the limit of a request. */
    void request(final TransferRequestEncoder request) {
        final boolean isLimited = options.limit() != DeleteOptions.NO_LIMIT;
        int bits = send.bits();
        if (send.has(TransferFeature.DELETE)) {
            bits |= options.guardBits() | (isBefore() ? TransferProtocol.DELETE_BEFORE : 0);
        }
        request.features(bits).deleteLimit(isLimited && hasStarted ? 0 : options.limit());
    }

    /** Returns the message of a failure, with the remedy if the target is full. */
    String withRemedy(final String failure) {
        final boolean isFull = failure.contains("No space left on device") || failure.contains("Disk quota exceeded");
        return isFull && send.has(TransferFeature.DELETE) && !options.isBefore()
                ? failure + ". To delete surplus entries first, add --delete-before"
                : failure;
    }
}
