package io.venation.transfer;

import io.venation.receipt.Digest;
import io.venation.session.SessionException;

/** Adds the frames reachable from a root to an {@link OfferWindow}, in steps. One thread: the sending agent. */
interface ObjectSource extends AutoCloseable {
    /** The largest number of frames that one step adds. */
    int STEP_COUNT = 512;

    /**
     * Runs one step.
     *
     * @return false after the last step, when {@link #root} is known.
     * @throws SessionException if the source cannot be read or is incomplete.
     */
    boolean step();

    /** Returns the digest of the object. */
    Digest root();

    /** Returns the bytes of all files so far. */
    long byteCount();

    /** Returns the number of files so far. */
    long fileCount();

    @Override
    void close();
}
