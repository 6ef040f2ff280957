package io.venation.cam.internal;

import io.venation.receipt.Digest;
import java.util.Objects;

/**
 * Describes a node that can store shards.
 *
 * @param node     id.
 * @param zone     name of the place that it shares with others. Copies of a frame should be in different zones.
 * @param capacity bytes that it can store for the network, used or free. A node with 0 gives its shards to others.
 */
public record StorageNode(Digest node, String zone, long capacity) {
    /** Checks the values. */
    public StorageNode {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(zone, "zone");
        if (capacity < 0) {
            throw new IllegalArgumentException("capacity=" + capacity + ": must be at least 0");
        }
    }
}
