package io.venation.store;

import io.venation.receipt.Digest;
import java.util.Map;

/**
 * Reads the changes of a store in order, also while another process writes. Each change is shown once. A follower saves
 * {@link #position} to continue later.
 *
 * <p>One thread.
 */
public interface StoreLog extends AutoCloseable {
    /**
     * Result of {@link #poll}: the current journal does not contain the position, because the journal was rebuilt or
     * has lost its end. The changes since the position are unknown. The follower reads the current roots and opens a
     * new log.
     */
    int REPLACED = -1;

    /**
     * Result of {@link #poll}: the record at {@link #position} is damaged and has no copy. The follower continues as
     * after {@link #REPLACED}.
     */
    int DAMAGED = -2;

    /**
     * Passes the next changes to a handler.
     *
     * @param handler receives the changes.
     * @param limit   maximum number of changes, > 0.
     * @return the number of changes, 0 if there are no new ones; {@link #REPLACED} or {@link #DAMAGED}, which every
     *         later call returns too.
     * @throws java.io.UncheckedIOException if the journal cannot be read.
     */
    int poll(LogHandler handler, int limit);

    /**
     * Returns the position after the last change that the handler has processed.
     *
     * @return an immutable value.
     */
    LogPosition position();

    /**
     * Returns the current end of the log.
     *
     * @return a sequence. Unless the log was replaced, it is at least that of {@link #position}.
     */
    long end();

    /**
     * Returns whether a frame is a root at {@link #end}, independent of the changes shown so far.
     *
     * @param digest  digest of the frame.
     * @return true if it is pinned.
     * @throws java.io.UncheckedIOException as {@link StoreView#roots} does.
     */
    boolean isRoot(Digest digest);

    /**
     * Returns the roots at {@link #end}.
     *
     * @return digests and numbers of pins, in the order of their first pins. The map does not change.
     * @throws java.io.UncheckedIOException as {@link StoreView#roots} does.
     */
    Map<Digest, Long> roots();

    @Override
    void close();
}
