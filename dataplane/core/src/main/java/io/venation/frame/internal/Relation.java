package io.venation.frame.internal;

/** Checks relations between layout constants when a class is loaded. */
public final class Relation {
    private Relation() {}

    /**
     * Fails the loading of a class if a relation is false.
     *
     * @param holds    the value of the relation.
     * @param relation its text, for the message.
     * @throws IllegalStateException if {@code holds} is false.
     */
    public static void holds(final boolean holds, final String relation) {
        if (!holds) {
            throw new IllegalStateException("layout relation broken: " + relation);
        }
    }
}
