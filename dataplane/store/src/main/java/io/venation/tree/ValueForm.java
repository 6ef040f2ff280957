package io.venation.tree;

import io.venation.tree.internal.TreeNodeLayout;

/**
 * Says whether the values of a map can refer to stored objects. All values of a map have the same form, and every node
 * contains it.
 */
public enum ValueForm {
    /**
     * Values are plain bytes. If they contain digests, the store does not know it: the caller must pin and follow these
     * objects.
     */
    BYTES(0),
    /**
     * Each value contains either bytes or a reference to a stored object ({@link TypedValue}). Referenced objects
     * belong to the map: garbage collection keeps them, and fetches and snapshots include them.
     */
    TYPED(1);

    private final int code;

    ValueForm(final int code) {
        this.code = code;
    }

    /** Returns the code in the header of a node. */
    public int code() {
        return code;
    }

    public static ValueForm of(final long frame) {
        return TreeNodeLayout.form(frame) == TYPED.code ? TYPED : BYTES;
    }
}
