package io.venation.tree;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.Relation;
import io.venation.tree.internal.TreeNodeLayout;

/**
 * Decides where nodes end. The decision depends only on the entries since the last end, not on later entries.
 *
 * <pre>
 *   node length with the entry   the node ends after this entry
 *   below  4,096                 never
 *   4,096 to 11,006              if hash32(level, key) &lt; entry length · 2²⁰, on average once per 4,096 bytes
 *   above 11,006                 always, because the longest entry might no longer fit
 * </pre>
 *
 * <p>Any thread; allocates nothing.
 */
final class NodeBoundary {
    /** Sets the probability of an end: 2³² / 2²⁰ = 4,096 bytes on average after the shortest length. */
    private static final int CHANCE_SHIFT = 20;

    static {
        Relation.holds(
                TreeNodeLayout.FULL_LENGTH + TreeNodeLayout.MAX_ENTRY_LENGTH == LatticeFrame.LENGTH,
                "an unfinished node has space for any entry");
        Relation.holds(
                (long) TreeNodeLayout.MAX_ENTRY_LENGTH << CHANCE_SHIFT < 1L << 32, "every probability is below 1");
    }

    private NodeBoundary() {}

    /**
     * @param entryLength bytes of the entry, including its bound.
     * @param nodeLength  bytes of the node, including the entry.
     */
    static boolean endsAfter(
            final TreeSalt salt,
            final int level,
            final long key,
            final int keyLength,
            final int entryLength,
            final int nodeLength) {
        return nodeLength >= TreeNodeLayout.MIN_LENGTH
                && (nodeLength > TreeNodeLayout.FULL_LENGTH
                        || salt.hash32(level, key, keyLength) < (long) entryLength << CHANCE_SHIFT);
    }
}
