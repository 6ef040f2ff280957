package io.venation.tree;

import io.venation.receipt.Digest;
import io.venation.store.FrameStore;
import io.venation.tree.internal.Keys;

/**
 * Merges two maps that were changed independently from a common base: applies their changes to our map.
 *
 * <p>A key that both maps changed is a conflict, unless both deleted it or set the same value. The time is proportional
 * to the number of changes. Without conflicts, {@code merge(base, a, b)} and {@code merge(base, b, a)} return the same
 * root.
 *
 * <p>One thread.
 */
public final class TreeMerge {
    private final TreeWriter writer;
    private final TreeDiff ours;
    private final TreeDiff theirs;
    private final TreeBatch batch = new TreeBatch();

    /**
     * Holds the result of a merge.
     *
     * @param root          root of the merged map.
     * @param changeCount   number of puts and deletes applied to our map.
     * @param conflictCount number of conflicts that the handler resolved.
     */
    public record Result(Digest root, long changeCount, long conflictCount) {}

    /**
     * Creates a merge for maps whose values are {@link ValueForm#BYTES}.
     *
     * @param store contains all three maps, and receives the merged one.
     * @param salt  salt of our map.
     */
    public TreeMerge(final FrameStore store, final TreeSalt salt) {
        this(store, salt, ValueForm.BYTES);
    }

    /**
     * Creates a merge for maps with a given form of values.
     *
     * @param store contains all three maps, and receives the merged one.
     * @param salt  salt of our map.
     * @param form  form of the values in all three maps.
     */
    public TreeMerge(final FrameStore store, final TreeSalt salt, final ValueForm form) {
        writer = new TreeWriter(store, salt, form);
        ours = new TreeDiff(store, store);
        theirs = new TreeDiff(store, store);
    }

    /**
     * Merges two maps.
     *
     * @param base      root of the map from which both were changed.
     * @param ourRoot   root of our map.
     * @param theirRoot root of their map.
     * @param conflicts resolves keys that both maps changed differently.
     * @return the root and the numbers of changes and conflicts.
     * @throws TreeDamageException      if a node is missing or invalid. All maps are unchanged.
     * @throws IllegalArgumentException if the values of the three maps have different forms.
     */
    public Result merge(
            final Digest base, final Digest ourRoot, final Digest theirRoot, final ConflictHandler conflicts) {
        batch.clear();
        ours.open(base, ourRoot);
        theirs.open(base, theirRoot);
        if (!ours.isOneForm() || !theirs.isOneForm()) {
            throw new IllegalArgumentException("base=" + base + " ours=" + ourRoot + " theirs=" + theirRoot
                    + ": their values must have the same form");
        }
        long conflictCount = 0;
        boolean isOurs = ours.next();
        while (theirs.next()) {
            int order = isOurs ? compareKeys() : 1;
            while (order < 0) {
                isOurs = ours.next();
                order = isOurs ? compareKeys() : 1;
            }
            if (order > 0) {
                take(theirs);
            } else if (!sameOutcome()) {
                conflictCount++;
                if (conflicts.onConflict(ours, theirs, batch) == Resolution.THEIRS) {
                    take(theirs);
                }
            }
        }
        final Digest root = writer.apply(ourRoot, batch);
        return new Result(root, batch.count(), conflictCount);
    }

    private int compareKeys() {
        return Keys.compare(ours.key(), ours.keyLength(), theirs.key(), theirs.keyLength());
    }

    private boolean sameOutcome() {
        final boolean isDeleted = ours.valueAfter() == TreeDiff.ABSENT;
        return isDeleted == (theirs.valueAfter() == TreeDiff.ABSENT)
                && Keys.equal(
                        ours.valueAfter(), ours.valueLengthAfter(), theirs.valueAfter(), theirs.valueLengthAfter());
    }

    private void take(final TreeDiff change) {
        if (change.valueAfter() == TreeDiff.ABSENT) {
            batch.delete(change.key(), change.keyLength());
        } else {
            batch.put(change.key(), change.keyLength(), change.valueAfter(), change.valueLengthAfter());
        }
    }
}
