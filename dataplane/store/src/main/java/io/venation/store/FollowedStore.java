package io.venation.store;

import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;

/**
 * A store that other stores follow. It provides frames by digest, the roots, and the log.
 *
 * <p>One thread.
 */
public interface FollowedStore extends FrameSource {
    /**
     * Returns the id of the store, which stays the same if the directory moves.
     *
     * @return a random id.
     */
    UUID storeId();

    /**
     * Opens the log at a position. Close it before the store.
     *
     * @param from  a result of {@link StoreLog#position} or {@link #logPosition}, also of an earlier process. If the
     *              journal no longer contains it, the log returns {@link StoreLog#REPLACED}.
     * @param limit how much of the log to show.
     * @return the log, for the calling thread.
     * @throws IOException if the journal cannot be read.
     */
    StoreLog log(LogPosition from, LogLimit limit) throws IOException;

    /**
     * Opens the log at its current end. {@link StoreLog#roots} returns the roots at that point.
     *
     * @param limit how much of the log to show.
     * @return the log, for the calling thread. Close it before the store.
     * @throws IOException if the journal cannot be read.
     */
    StoreLog log(LogLimit limit) throws IOException;

    /**
     * Converts a sequence of the current journal to a position. Snapshots contain only the sequence.
     *
     * @param sequence of the next record, ≥ 0.
     * @return a position without a checksum. The log can then detect a new journal only by its first sequence.
     */
    LogPosition logPosition(long sequence);

    /**
     * Returns the current roots, including those that are not durable.
     *
     * @return digests and numbers of pins. The map does not change.
     */
    Map<Digest, Long> roots();

    /**
     * Returns whether a damaged journal may have lost roots.
     *
     * @return true until the writer calls {@link MappedFrameStore#trustRoots}.
     */
    boolean mayLackRoots();

    /** Releases all frames that this object has returned, so that the writer may reuse their slots. */
    void refresh();
}
