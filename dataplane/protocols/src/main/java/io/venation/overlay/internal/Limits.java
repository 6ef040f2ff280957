package io.venation.overlay.internal;

import java.util.concurrent.TimeUnit;

/**
 * Limits the memory and the work that other nodes can cause. A member can be taken over, so a node trusts none of them.
 *
 * @param memberCount      most known nodes.
 * @param unreachedNs      time until a node forgets a gone one from which it has never heard anything.
 * @param messageCount     most broadcast messages that a node keeps for others.
 * @param idCount          most ids of older messages.
 * @param originBurst      most messages of one origin at once.
 * @param originIntervalNs time until an origin may send one more.
 */
public record Limits(
        int memberCount, long unreachedNs, int messageCount, int idCount, int originBurst, long originIntervalNs) {
    static final Limits DEFAULT =
            new Limits(8_192, TimeUnit.MINUTES.toNanos(10), 1_024, 16_384, 2_000, TimeUnit.MILLISECONDS.toNanos(25));

    /** Returns the same limits, but none for the messages of an origin. */
    public Limits withoutOrigins() {
        return new Limits(memberCount, unreachedNs, messageCount, idCount, Integer.MAX_VALUE, 1);
    }
}
