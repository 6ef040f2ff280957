package io.venation.tree;

/** Resolves the conflicts of a {@link TreeMerge}, one at a time, in ascending order of the keys. */
@FunctionalInterface
public interface ConflictHandler {
    /**
     * Resolves a conflict.
     *
     * @param ours   the difference between the base and our map: the key, and the value before and after.
     * @param theirs the difference between the base and their map, for the same key.
     * @param batch  the changes that the merge applies to our map at its end. To set a third value, put it here and
     *               return {@link Resolution#OURS}.
     * @return the value to use.
     */
    Resolution onConflict(TreeDiff ours, TreeDiff theirs, TreeBatch batch);
}
