package io.venation.replica;

import io.venation.frame.LatticeFrame;

/**
 * The result of a fetch. A frame counts once for each reference to it.
 *
 * @param fetched   frames that came from a source and were stored.
 * @param shared    frames that the target already had.
 * @param rejected  frames with a wrong digest that sources have returned.
 * @param missing   frames that no source has.
 * @param malformed frames that do not match the reference that leads to them.
 */
public record FetchResult(long fetched, long shared, long rejected, long missing, long malformed) {
    /**
     * Returns whether the target has all frames reachable from the root.
     *
     * @return false if a frame is missing or malformed.
     */
    public boolean isComplete() {
        return missing == 0 && malformed == 0;
    }

    /**
     * Returns the size of the frames that were fetched.
     *
     * @return 12,288 bytes for each frame.
     */
    public long fetchedBytes() {
        return fetched * LatticeFrame.LENGTH;
    }

    /**
     * Returns the size of the frames that did not have to be fetched.
     *
     * @return 12,288 bytes for each frame.
     */
    public long sharedBytes() {
        return shared * LatticeFrame.LENGTH;
    }

    /**
     * Adds another result to this one.
     *
     * @param other the other result.
     * @return the sums.
     */
    public FetchResult plus(final FetchResult other) {
        return new FetchResult(
                fetched + other.fetched,
                shared + other.shared,
                rejected + other.rejected,
                missing + other.missing,
                malformed + other.malformed);
    }
}
