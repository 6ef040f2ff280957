package io.venation.overlay.internal;

import io.venation.receipt.Digest;

/**
 * Describes the nodes to which a node passes on a message: some in other pages, and some in its own page.
 *
 * @param hop  0..3. The node serves the other pages of this hop of the gossip schedule, and of all later hops. The schedule
 *             has three hops, so 3 means no other page.
 * @param last last node to serve in the own page. The nodes of a page form a ring. The node serves those after itself, up
 *             to this one. Its own id means none.
 */
record Part(int hop, Digest last) {
    /** Hops after which the gossip schedule with fan-out 3 has reached all pages. */
    static final int HOP_COUNT = 3;

    Part {
        if (hop < 0 || hop > HOP_COUNT) {
            throw new IllegalArgumentException("hop=" + hop + ": must be from 0 to " + HOP_COUNT);
        }
    }

    static Part none(final Digest node) {
        return new Part(HOP_COUNT, node);
    }
}
