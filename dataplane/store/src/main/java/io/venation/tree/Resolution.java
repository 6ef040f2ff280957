package io.venation.tree;

/** Selects the value for a key that both sides of a merge changed differently. */
public enum Resolution {
    /** Use the value of our map. If our map deleted the key, it remains deleted. */
    OURS,
    /** Use the value of their map. If their map deleted the key, delete it. */
    THEIRS
}
