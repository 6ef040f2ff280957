package io.venation.replica;

import io.venation.receipt.Digest;

/** Receives reports about following a store, on the follower's thread. */
public interface FollowListener extends FetchListener {
    /** Ignores all reports. */
    FollowListener NONE = new FollowListener() {};

    /**
     * Reports that the log does not continue at the follower's position. The follower copies all current roots instead.
     *
     * @param why the reason, in a few words without a full stop.
     */
    default void onRestarted(final String why) {}

    /**
     * Reports that frames reachable from a root are missing. They were reported before. The follower retries regularly,
     * and the saved position stays before the root's pin.
     *
     * @param root digest of the root.
     */
    default void onIncomplete(final Digest root) {}
}
