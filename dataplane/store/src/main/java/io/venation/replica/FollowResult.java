package io.venation.replica;

/**
 * The result of following a store so far.
 *
 * @param frames          fetched, shared and rejected frames, for puts and for roots. {@code missing} and {@code malformed}
 *                 count frames below roots that are or were incomplete.
 * @param pins            number of roots pinned in the target.
 * @param unpins          number of pins removed in the target.
 * @param restarts        how often the log did not continue at the follower's position.
 * @param incompleteRoots number of incomplete roots.
 * @param sequence        of the source's log up to which the target has followed.
 * @param end             sequence at which the log currently ends.
 */
public record FollowResult(
        FetchResult frames, long pins, long unpins, long restarts, long incompleteRoots, long sequence, long end) {}
