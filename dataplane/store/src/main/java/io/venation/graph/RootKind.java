package io.venation.graph;

import io.venation.frame.internal.OffHeap;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.ObjectLayout;
import io.venation.object.internal.ObjectNodes;
import io.venation.tree.internal.TreeNodeLayout;
import io.venation.tree.internal.TreeNodes;

/** The kinds of roots. */
public enum RootKind {
    /** A file, written by {@link io.venation.object.ObjectWriter}. */
    FILE(ReferenceKind.FILE, ObjectLayout.LENGTH_OFFSET),
    /** A directory, written by {@link io.venation.object.internal.DirectoryWriter}. */
    DIRECTORY(ReferenceKind.DIRECTORY, ObjectLayout.LENGTH_OFFSET),
    /** An ordered map, written by {@link io.venation.tree.TreeWriter}. */
    TREE(ReferenceKind.TREE, TreeNodeLayout.ENTRY_COUNT_OFFSET),
    /** A frame of any bytes without references. */
    FRAME(ReferenceKind.CHUNK, 0);

    private final ReferenceKind reference;
    private final int lengthOffset;

    RootKind(final ReferenceKind reference, final int lengthOffset) {
        this.reference = reference;
        this.lengthOffset = lengthOffset;
    }

    /**
     * Determines the kind of a root from its first bytes. Use this only for roots, because a chunk can contain any
     * bytes.
     *
     * @param frame absolute address of 12,288 bytes.
     * @return the kind, {@link #FRAME} if the frame is not a node.
     */
    public static RootKind of(final long frame) {
        if (ObjectNodes.isNode(frame)) {
            return ObjectNodes.isDirectory(frame) ? DIRECTORY : FILE;
        }
        return TreeNodes.isNode(frame) ? TREE : FRAME;
    }

    /** Returns the kind of a reference to such a root. */
    public ReferenceKind reference() {
        return reference;
    }

    /** Returns the length in a root: bytes of a file, entries of a directory or map. */
    public long length(final long frame) {
        return OffHeap.getU64(frame + lengthOffset);
    }
}
