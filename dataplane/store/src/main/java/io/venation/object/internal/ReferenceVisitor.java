package io.venation.object.internal;

import io.venation.object.ReferenceKind;

/** Receives the references in a node. */
@FunctionalInterface
public interface ReferenceVisitor {
    /** Stands for the level of a root, which only the root itself contains. */
    int ROOT = -1;

    /**
     * Receives a reference.
     *
     * @param digest absolute address of the target's digest, inside the node. Read it before this method returns.
     * @param kind   what the target is.
     * @param level  level that the target must have; 0 for a chunk, {@link #ROOT} for a root.
     * @param length bytes of the file, or entries of the directory or ordered map, at and below the target. For a
     *               chunk, its bytes.
     */
    void onReference(long digest, ReferenceKind kind, int level, long length);
}
