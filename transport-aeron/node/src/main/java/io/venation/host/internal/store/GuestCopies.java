package io.venation.host.internal.store;

import io.venation.receipt.Digest;
import java.util.function.Consumer;

/** Provides the extra copies of frames that the guests of a node hold. */
public interface GuestCopies {

    /**
     * Requests an extra copy from all guests that may have one. Call this method on the thread of the store.
     *
     * @param transfers of the store.
     * @param then      receives the frame, or null if no guest has provided it.
     */
    void fetch(final FrameTransfers transfers, final Digest frame, final Consumer<byte[]> then);
}
