package io.venation.replica;

import io.venation.object.FrameFault;
import io.venation.receipt.Digest;

/** Receives reports about a fetch, on the thread of the fetch. */
public interface FetchListener {
    /** Ignores all reports. */
    FetchListener NONE = new FetchListener() {};

    /**
     * Reports that a source has returned a frame with a wrong digest. The frame was not stored, and the next source is
     * asked.
     *
     * @param digest  the requested digest.
     * @param source  index of the source, ≥ 0.
     */
    default void onRejected(final Digest digest, final int source) {}

    /**
     * Reports that a source cannot provide any more frames. The fetch continues with the other sources.
     *
     * @param source index of the source, ≥ 0.
     * @param reason one line that identifies the source.
     */
    default void onSourceFailed(final int source, final String reason) {}

    /**
     * Reports that no source has a frame.
     *
     * @param digest the requested digest.
     */
    default void onMissing(final Digest digest) {}

    /**
     * Reports a frame that matches its digest but not the reference that leads to it. The author of the root has made
     * it so, and no other source can help. The frames below it are not fetched.
     *
     * @param digest  digest of the frame.
     * @param fault   the first rule that the frame breaks.
     */
    default void onMalformed(final Digest digest, final FrameFault fault) {}

    /**
     * Reports progress.
     *
     * @param bytes size of the frames so far that were fetched or already stored.
     */
    default void onProgress(final long bytes) {}
}
