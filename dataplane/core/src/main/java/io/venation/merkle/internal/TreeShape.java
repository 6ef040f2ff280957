package io.venation.merkle.internal;

/** Computes the positions of full subtrees. It computes no hashes. */
public final class TreeShape {
    private TreeShape() {}

    /**
     * Returns the level of the largest full subtree that begins at a position and ends within a range.
     *
     * @param position first entry of the subtree, ≥ 0.
     * @param end      end of the range, exclusive, > position.
     * @return 0..62.
     */
    static int level(final long position, final long end) {
        final int fits = 63 - Long.numberOfLeadingZeros(end - position);
        return Math.min(fits, Long.numberOfTrailingZeros(position));
    }

    /**
     * Returns the number of siblings on the path from a node to the root.
     *
     * @param level level of the node.
     * @param index index of the node on its level.
     * @param size  entries in the tree.
     * @return 0..63.
     */
    public static int pathLength(final int level, final long index, final long size) {
        int length = 0;
        long node = index;
        for (long last = (size - 1) >> level; last > 0; last >>= 1) {
            length += hasSibling(node, last) ? 1 : 0;
            node >>= 1;
        }
        return length;
    }

    /**
     * Tests whether a node has a sibling below the same parent.
     *
     * @param node index of the node on its level.
     * @param last index of the last node on that level.
     * @return false only for the last node of a level if it is a left child.
     */
    public static boolean hasSibling(final long node, final long last) {
        return (node & 1) == 1 || node < last;
    }
}
