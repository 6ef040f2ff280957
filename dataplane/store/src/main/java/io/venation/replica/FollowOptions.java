package io.venation.replica;

import io.venation.store.LogLimit;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Options for following a store.
 *
 * @param limit              how much of the source's log to follow.
 * @param isMirror           if true, the target has the same roots as the source: it unpins all others, even if it had
 *                           pinned them itself. If false, the target keeps its roots.
 * @param rememberIntervalNs minimum time between two saves of the position, in nanoseconds, ≥ 0. Each save forces the
 *                           target.
 */
public record FollowOptions(LogLimit limit, boolean isMirror, long rememberIntervalNs) {
    /** Follows durable changes, unpins nothing, and saves the position once a second. */
    public static final FollowOptions DEFAULT = new FollowOptions(LogLimit.DURABLE, false, TimeUnit.SECONDS.toNanos(1));

    /** Checks the values. */
    public FollowOptions {
        Objects.requireNonNull(limit, "limit");
        if (rememberIntervalNs < 0) {
            throw new IllegalArgumentException("rememberIntervalNs=" + rememberIntervalNs + ": must be at least 0");
        }
    }
}
