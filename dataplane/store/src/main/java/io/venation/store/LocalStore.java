package io.venation.store;

import io.venation.receipt.Digest;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A writable store on this machine. It can follow the log of another store.
 *
 * <p>One thread, that of the writer, as for all methods of {@link RootedStore}.
 */
public interface LocalStore extends RootedStore, LocalView {
    /**
     * Frees frames without a sweep. Does not check whether they are reachable: the caller must pass only frames that no root
     * needs. After the next force, new frames use their space.
     *
     * @param frames their digests. Those that the store does not have are ignored.
     * @throws java.io.UncheckedIOException if the disk fails.
     */
    void free(Set<Digest> frames);

    /**
     * Returns whether damage may have lost roots.
     *
     * @return false if {@link #roots} is complete.
     */
    boolean mayLackRoots();

    /**
     * Returns how far this store has followed the log of another store.
     *
     * @param source id of the other store.
     * @return the last saved position. It is empty if there is none or it is damaged; the follower then starts from the
     *         beginning.
     * @throws java.io.UncheckedIOException if the position cannot be read.
     */
    Optional<LogPosition> followed(UUID source);

    /**
     * Saves how far this store has followed the log of another store. Forces all earlier changes first, so that the
     * saved position is never ahead of the data.
     *
     * @param position in the log of the other store.
     * @throws java.io.UncheckedIOException if the disk fails.
     */
    void remember(LogPosition position);
}
