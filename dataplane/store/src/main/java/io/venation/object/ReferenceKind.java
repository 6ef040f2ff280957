package io.venation.object;

import io.venation.object.internal.ObjectLayout;

/** Says what the target of a reference is. The frame itself does not say it. */
public enum ReferenceKind {
    /** Bytes of a file. The frame can contain any bytes. */
    CHUNK(0),
    /** A node of a file. */
    FILE(ObjectLayout.KIND_FILE),
    /** A node of a directory. */
    DIRECTORY(ObjectLayout.KIND_DIRECTORY),
    /** A node of an ordered map of {@code io.venation.tree}. Its length counts entries. */
    TREE(ObjectLayout.KIND_TREE);

    private final int number;

    ReferenceKind(final int number) {
        this.number = number;
    }

    /**
     * Returns the number that represents the kind in a directory entry and in a typed value of an ordered map.
     *
     * @return the number. It is 0 for a chunk, to which neither of them can refer.
     */
    public int number() {
        return number;
    }

    /**
     * Returns the kind that a number represents.
     *
     * @param number any number.
     * @return the kind, or null if no kind of root has this number.
     */
    public static ReferenceKind of(final int number) {
        return switch (number) {
            case ObjectLayout.KIND_FILE -> FILE;
            case ObjectLayout.KIND_DIRECTORY -> DIRECTORY;
            case ObjectLayout.KIND_TREE -> TREE;
            default -> null;
        };
    }
}
