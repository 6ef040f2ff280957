package io.venation.aeron;

import io.venation.seal.RejectReason;

/**
 * Lets a handler of frames take the reason of a rejection in its current or its deprecated type. Override
 * {@link #onRejected(long, RejectReason)}. If a handler overrides neither method, the poll throws at a rejection.
 */
public interface ForwardingRejectHandler extends RejectHandler {
    @Override
    @SuppressWarnings("deprecation")
    default void onRejected(final long position, final RejectReason reason) {
        onRejected(position, io.venation.flow.RejectReason.ofCode(reason.code()));
    }

    /**
     * Reports a rejection to a handler that does not override the other method.
     *
     * @deprecated override {@link #onRejected(long, RejectReason)}.
     */
    @Deprecated
    default void onRejected(final long position, final io.venation.flow.RejectReason reason) {
        throw new IllegalStateException(
                "position=" + position + ": " + reason.sentence() + ". Override onRejected to handle rejected frames");
    }
}
