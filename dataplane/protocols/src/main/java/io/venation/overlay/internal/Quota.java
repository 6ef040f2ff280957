package io.venation.overlay.internal;

import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.agrona.collections.MutableLong;

/** Limits how much each node may use: some amount at once, and a rate afterwards. */
final class Quota {
    private final long burst;
    private final long intervalNs;
    /** By node: the time at which it may use the whole burst again. */
    private final Map<Digest, MutableLong> restoredNs = new HashMap<>();

    /**
     * Creates a quota.
     *
     * @param burst      most units at once.
     * @param intervalNs time until a node gets back one unit.
     */
    Quota(final long burst, final long intervalNs) {
        this.burst = burst;
        this.intervalNs = intervalNs;
    }

    /** Uses some units. Returns false, and uses none, if the node does not have them. */
    boolean use(final Digest node, final int units, final long nowNs) {
        final MutableLong restored = restoredNs.computeIfAbsent(node, ignored -> new MutableLong(nowNs));
        final long usedNs = Math.max(0, restored.get() - nowNs) + units * intervalNs;
        if (usedNs > burst * intervalNs) {
            return false;
        }
        restored.set(nowNs + usedNs);
        return true;
    }

    /** Returns whether a node has tried to use something, and was not removed since then. */
    boolean contains(final Digest node) {
        return restoredNs.containsKey(node);
    }

    int count() {
        return restoredNs.size();
    }

    /** Removes nodes with a property. They get the whole burst. */
    void removeIf(final Predicate<Digest> property) {
        restoredNs.keySet().removeIf(property);
    }

    /** Removes nodes that may use the whole burst. */
    void removeRestored(final long nowNs) {
        restoredNs.values().removeIf(time -> time.get() - nowNs <= 0);
    }
}
