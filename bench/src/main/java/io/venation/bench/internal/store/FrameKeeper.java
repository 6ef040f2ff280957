package io.venation.bench.internal.store;

import io.venation.store.FrameSource;
import java.nio.file.Path;

/**
 * Stores frames and finds them again: the store of this project, or another library to compare it with. Stored frames
 * survive the end of the process. After {@link #force} they also survive a loss of power. All methods except
 * {@link #force} belong to one thread.
 */
interface FrameKeeper extends AutoCloseable {
    /** Opens the storage to measure. */
    interface Opener {
        /** Creates the storage in a folder, or opens it if it exists. */
        FrameKeeper open(Path folder);
    }

    /** Stores frames that the storage does not have yet. */
    void put(int first, int count);

    /**
     * Stores frames again.
     *
     * @return the number of frames that the storage already had.
     */
    int putAgain(int first, int count);

    /**
     * Finds a frame. Some libraries return a view of their memory. The others copy the frame to one of {@link
     * StoreCheck#MAX_COUNT} places in a buffer.
     *
     * @param index number of the frame in {@link StoreFrames}.
     * @param place number of the place for a copy.
     * @return the absolute address of the frame, valid until the next put or the next copy to the same place. {@link
     *         FrameSource#NOT_FOUND} if the frame is missing.
     */
    long get(int index, int place);

    /**
     * Finds frames and hashes them.
     *
     * @return true if all frames exist and match their digests.
     */
    boolean getVerified(int first, int count);

    /** Writes all stored frames to the disk (fsync). Any thread may call this. */
    void force();

    @Override
    void close();
}
