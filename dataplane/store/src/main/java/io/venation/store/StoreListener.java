package io.venation.store;

import io.venation.receipt.Digest;
import java.nio.file.Path;
import java.util.Optional;

/** Receives reports about recovery and damage, on the thread whose call has found them. */
public interface StoreListener {
    /** Ignores all reports. */
    StoreListener NONE = new StoreListener() {};

    /**
     * Reports that the store was recovered when it was opened, because it was not closed or was damaged.
     *
     * @param what one sentence for the user.
     */
    default void onRecovered(final String what) {}

    /**
     * Reports damage in one of the store's own files: in a header, a journal record, a digest, a receipt or a checksum.
     * The store then restores the data from its copy. Only stores with {@link StoreOptions#checked} report this.
     *
     * @param file  the damaged file.
     * @param what  the damage, in a few words without a full stop.
     * @param frame the frame to which the data belongs, if any.
     */
    default void onDamagedFile(final Path file, final String what, final Optional<Digest> frame) {}

    /**
     * Reports a frame that does not match its digest. The store never returns the damaged bytes.
     *
     * @param digest     digest of the frame.
     * @param slot       the slot that keeps the damaged bytes until the store is rebuilt.
     * @param isRepaired true if a source had the frame and it is stored again.
     */
    default void onDamaged(final Digest digest, final long slot, final boolean isRepaired) {}
}
