package io.venation.store;

/**
 * The result of a sweep.
 *
 * @param kept    number of frames that are reachable from a root.
 * @param freed   number of freed frames.
 * @param missing number of digests in kept frames for which the store has no frame.
 */
public record SweepResult(long kept, long freed, long missing) {}
