package io.venation.tree;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.tree.internal.TreeNodeLayout;
import io.venation.tree.internal.TreeNodes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/**
 * Holds a path from the root of a map down to a node, and moves to neighbouring nodes. It checks every node that it
 * enters.
 *
 * <pre>
 *   frames[l], indexes[l]    the node on level l, and the index of its entry on the path
 *   level 1 .. root          frames[l − 1] is the child at indexes[l] of frames[l]
 * </pre>
 *
 * <p>Levels below the current one keep the nodes of earlier moves, so that returning to the same node does not check it
 * again. One thread. Allocates nothing after construction.
 */
final class NodePath {
    private static final int LEVELS = TreeNodeLayout.MAX_LEVEL + 1;

    private final FrameSource source;
    /** By level: copies of the frames; null if the source keeps them. */
    private final MemorySegment copies;

    private final long[] frames = new long[LEVELS];
    private final int[] counts = new int[LEVELS];
    private final int[] indexes = new int[LEVELS];

    /** The parent and the index from which frames[l] was entered. The parent is 0 if no node can be reused. */
    private final long[] parents = new long[LEVELS];

    private final int[] parentIndexes = new int[LEVELS];
    private int rootLevel = -1;

    NodePath(final FrameSource source) {
        this.source = Objects.requireNonNull(source, "source");
        copies = source.keepsFrames() ? null : Arena.ofAuto().allocate((long) LEVELS * LatticeFrame.LENGTH, 64);
    }

    /** Opens a map at its root. If this method throws, no root is open. */
    void open(final long rootKey) {
        rootLevel = -1;
        final long frame = source.get(rootKey);
        final TreeFault fault = frame == FrameSource.NOT_FOUND ? TreeFault.MISSING_FRAME : TreeNodes.check(frame);
        if (fault != TreeFault.NONE) {
            throw new TreeDamageException(fault, Digest.read(rootKey));
        }
        final int level = TreeNodeLayout.level(frame);
        for (int below = 0; below < level; below++) {
            parents[below] = 0;
        }
        set(level, frame);
        rootLevel = level;
    }

    int rootLevel() {
        source.requireValidFrames();
        if (rootLevel < 0) {
            throw new IllegalStateException("no root is open");
        }
        return rootLevel;
    }

    long rootFrame() {
        return frames[rootLevel()];
    }

    long frame(final int level) {
        source.requireValidFrames();
        return frames[level];
    }

    int count(final int level) {
        return counts[level];
    }

    int index(final int level) {
        return indexes[level];
    }

    void index(final int level, final int index) {
        indexes[level] = index;
    }

    /**
     * Moves to the node that contains a key or would receive it: the first node whose last key is not below the key, or
     * else the last node.
     */
    void seek(final int level, final long key, final int keyLength) {
        for (int above = rootLevel(); above > level; above--) {
            final int index = TreeNodes.search(frames[above], counts[above], key, keyLength) >> 1;
            enter(above, Math.min(index, counts[above] - 1));
        }
    }

    /** Returns the number of entries before the current leaf. */
    long entriesBefore() {
        long before = 0;
        for (int above = rootLevel(); above > 0; above--) {
            for (int index = 0; index < indexes[above]; index++) {
                before += TreeNodeLayout.childEntryCount(frames[above], index);
            }
        }
        return before;
    }

    /** Moves to the first node of a level. */
    void first(final int level) {
        for (int above = rootLevel(); above > level; above--) {
            enter(above, 0);
        }
    }

    /** Moves to the last node of a level. */
    void last(final int level) {
        for (int above = rootLevel(); above > level; above--) {
            enter(above, counts[above] - 1);
        }
    }

    /** Tests whether the current node is the last one of its level. */
    boolean isLast(final int level) {
        for (int above = level + 1; above <= rootLevel; above++) {
            if (indexes[above] + 1 < counts[above]) {
                return false;
            }
        }
        return true;
    }

    /** Moves to the next node of a level. Returns false, and does not move, if there is none. */
    boolean next(final int level) {
        int above = level + 1;
        while (above <= rootLevel && indexes[above] + 1 == counts[above]) {
            above++;
        }
        if (above > rootLevel) {
            return false;
        }
        enter(above, indexes[above] + 1);
        while (--above > level) {
            enter(above, 0);
        }
        return true;
    }

    /** Moves to the previous node of a level. Returns false, and does not move, if there is none. */
    boolean previous(final int level) {
        int above = level + 1;
        while (above <= rootLevel && indexes[above] == 0) {
            above++;
        }
        if (above > rootLevel) {
            return false;
        }
        enter(above, indexes[above] - 1);
        while (--above > level) {
            enter(above, counts[above] - 1);
        }
        return true;
    }

    /** Moves one level down, to a child of the current node of a level. */
    void enter(final int level, final int index) {
        final int below = level - 1;
        final long parent = frame(level);
        if (parents[below] != parent || parentIndexes[below] != index) {
            parents[below] = 0;
            final long childKey = TreeNodeLayout.value(parent, index);
            final long child = source.get(childKey);
            indexes[level] = index;
            final TreeFault fault = checkChild(level, index, child);
            if (fault != TreeFault.NONE) {
                throw new TreeDamageException(fault, Digest.read(childKey));
            }
            set(below, child);
            parents[below] = parent;
            parentIndexes[below] = index;
            if (below > 0) {
                parents[below - 1] = 0;
            }
        }
        indexes[level] = index;
    }

    private void set(final int level, final long frame) {
        frames[level] = frame;
        if (copies != null) {
            frames[level] = copies.address() + (long) level * LatticeFrame.LENGTH;
            OffHeap.copy(frame, frames[level], LatticeFrame.LENGTH);
        }
        counts[level] = TreeNodeLayout.count(frame);
        indexes[level] = 0;
    }

    private TreeFault checkChild(final int level, final int index, final long child) {
        if (child == FrameSource.NOT_FOUND) {
            return TreeFault.MISSING_FRAME;
        }
        final TreeFault fault = TreeNodes.checkChild(child, frames[level], index);
        if (fault != TreeFault.NONE || index > 0) {
            return fault;
        }
        return isAfterTheOneBefore(level, child) ? TreeFault.NONE : TreeFault.WRONG_ORDER;
    }

    /** Tests whether the first key of a first child is above the last key to the left of the path. */
    private boolean isAfterTheOneBefore(final int level, final long child) {
        int above = level;
        while (above <= rootLevel && indexes[above] == 0) {
            above++;
        }
        if (above > rootLevel) {
            return true;
        }
        return TreeNodes.isAfter(child, frames[above], indexes[above] - 1);
    }

    /** Tests whether two paths select the same child on a level. */
    static boolean sameChild(final NodePath a, final NodePath b, final int level) {
        final long key = TreeNodeLayout.value(a.frame(level), a.indexes[level]);
        final long otherKey = TreeNodeLayout.value(b.frame(level), b.indexes[level]);
        return OffHeap.isSame(key, otherKey, ReceiptLayout.DIGEST_LENGTH);
    }
}
