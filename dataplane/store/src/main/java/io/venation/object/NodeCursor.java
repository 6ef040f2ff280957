package io.venation.object;

import static io.venation.object.internal.ObjectLayout.DIGEST_LENGTH;
import static io.venation.object.internal.ObjectLayout.MAX_LEVEL;
import static io.venation.object.internal.ObjectLayout.REFERENCE_LENGTH;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.object.internal.FrameLoader;
import io.venation.object.internal.ObjectLayout;
import io.venation.object.internal.ObjectNodes;
import io.venation.receipt.Digest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Holds the path from the root of an object to the node that contains a position, with a checked copy of one node per
 * level. If the next position is near the last one, moving there loads no node.
 *
 * <p>One thread. Allocates nothing after construction.
 */
final class NodeCursor {
    private final FrameLoader loader;
    private final int magic;
    private final MemorySegment memory =
            Arena.ofAuto().allocate((MAX_LEVEL + 1L) * LatticeFrame.LENGTH + DIGEST_LENGTH, 64);
    private final long rootDigest = memory.address() + (MAX_LEVEL + 1L) * LatticeFrame.LENGTH;
    /** For each level: position of the first byte or entry in its node. */
    private final long[] starts = new long[MAX_LEVEL + 1];
    /** The lowest level whose node is still the child selected by the levels above. */
    private int level;

    private int rootLevel = -1;

    NodeCursor(final FrameLoader loader, final int magic) {
        this.loader = loader;
        this.magic = magic;
    }

    /**
     * Opens an object.
     *
     * @throws ObjectDamageException if the root is missing or invalid. No object is open then.
     */
    void open(final Digest root) {
        rootLevel = -1;
        root.write(rootDigest);
        // The level is unknown until the root is loaded: load it to the place of level 0, then copy it to its own.
        final long frame = node(0);
        loader.load(rootDigest, DIGEST_LENGTH, 1, frame);
        final ObjectFault fault = ObjectNodes.check(frame);
        final ObjectFault rootFault = fault == ObjectFault.NONE ? ObjectNodes.checkRoot(frame) : fault;
        if (rootFault != ObjectFault.NONE || ObjectLayout.magic(frame) != magic) {
            throw new ObjectDamageException(rootFault == ObjectFault.NONE ? ObjectFault.NOT_A_NODE : rootFault, root);
        }
        level = ObjectLayout.level(frame);
        if (level > 0) {
            OffHeap.copy(frame, node(level), LatticeFrame.LENGTH);
        }
        starts[level] = 0;
        rootLevel = level;
    }

    int rootLevel() {
        return rootLevel;
    }

    long length() {
        if (rootLevel < 0) {
            throw new IllegalStateException("no root is open");
        }
        return ObjectLayout.length(node(rootLevel));
    }

    /** Returns the address of the copied node of a level. */
    long node(final int nodeLevel) {
        return memory.address() + (long) nodeLevel * LatticeFrame.LENGTH;
    }

    /** Returns the digest of the node of a level. */
    Digest digest(final int nodeLevel) {
        if (nodeLevel == rootLevel) {
            return Digest.read(rootDigest);
        }
        final long parent = node(nodeLevel + 1);
        final int index = indexOf(parent, starts[nodeLevel] - starts[nodeLevel + 1]);
        return Digest.read(ObjectLayout.referenceDigest(parent, index));
    }

    /** Returns the position of the first byte or entry in the node of a level. */
    long start(final int nodeLevel) {
        return starts[nodeLevel];
    }

    /**
     * Moves to the node of a level that contains a position.
     *
     * @param targetLevel the level, not above that of the root.
     * @param position    position in the object, from 0 to below {@link #length()}.
     * @throws ObjectDamageException if a node on the way is missing or invalid.
     */
    void seek(final int targetLevel, final long position) {
        while (position < starts[level] || position - starts[level] >= ObjectLayout.length(node(level))) {
            level++;
        }
        level = Math.max(level, targetLevel);
        while (level > targetLevel) {
            descend(position);
        }
    }

    private void descend(final long position) {
        final long parent = node(level);
        final int index = indexOf(parent, position - starts[level]);
        final long childStart = ObjectLayout.referenceStart(parent, index);
        final long digest = ObjectLayout.referenceDigest(parent, index);
        final long child = node(level - 1);
        loader.load(digest, REFERENCE_LENGTH, 1, child);
        final ReferenceKind kind = magic == ObjectLayout.FILE_MAGIC ? ReferenceKind.FILE : ReferenceKind.DIRECTORY;
        final ObjectFault fault =
                ObjectNodes.check(child, kind, level - 1, ObjectLayout.referenceEnd(parent, index) - childStart);
        if (fault != ObjectFault.NONE) {
            throw new ObjectDamageException(fault, Digest.read(digest));
        }
        starts[level - 1] = starts[level] + childStart;
        level--;
    }

    /**
     * Returns the index of the child that contains a position.
     *
     * @param node     absolute address of a checked node above level 0.
     * @param position position relative to the start of the node.
     * @return index of the child.
     */
    static int indexOf(final long node, final long position) {
        int low = 0;
        int high = ObjectLayout.count(node) - 1;
        while (low < high) {
            final int middle = low + high >>> 1;
            if (ObjectLayout.referenceEnd(node, middle) > position) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
