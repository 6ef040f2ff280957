package io.venation.tree;

import io.venation.receipt.Digest;
import io.venation.store.FrameStore;
import java.util.Objects;

/**
 * Maintains a secondary index of a map. The index is a map of its own. Its keys consist of terms, followed by the key
 * of the indexed entry. All entries with a term are therefore in one range, ordered by the rest of the key.
 *
 * <pre>
 *   posts   post 17 ─► "… #cats …"             index   "cats" 00 00 | post 17 ─► empty value
 *           post 90 ─► "… #cats … #dogs …"             "cats" 00 00 | post 90 ─► empty value
 *                                                      "dogs" 00 00 | post 90 ─► empty value
 *
 *   the first 32 posts with the tag #cats: reader.scan(key.clear().term("cats"), 32, handler)
 * </pre>
 *
 * <p>An update takes time proportional to the changes in the indexed map. Terms and key together have at most {@code TreeNodeLayout.MAX_KEY_LENGTH} bytes. One thread.
 */
public final class TreeIndex {
    private final TreeWriter writer;
    private final TreeDiff diff;
    private final TermExtractor extractor;
    private final TreeBatch batch = new TreeBatch();
    private final Entries entries = new Entries();

    /** Receives the terms of an entry from a {@link TermExtractor}. */
    public final class Entries {
        private final IndexKey key = new IndexKey();
        private boolean isPut;
        private long indexedKey;
        private int indexedKeyLength;

        private Entries() {}

        /**
         * Returns the key for the next entry of the index.
         *
         * @return the key. Clear it and append the terms.
         */
        public IndexKey key() {
            return key;
        }

        /**
         * Adds an entry with the terms in {@link #key()}, followed by the key of the indexed entry.
         *
         * @throws IllegalArgumentException if terms and key together are too long.
         */
        public void add() {
            key.rest(indexedKey, indexedKeyLength);
            if (isPut) {
                batch.put(key.address(), key.length(), key.address(), 0);
            } else {
                batch.delete(key.address(), key.length());
            }
        }

        private void extract(final boolean isPut, final long value, final int valueLength) {
            this.isPut = isPut;
            indexedKey = diff.key();
            indexedKeyLength = diff.keyLength();
            key.clear();
            extractor.extract(indexedKey, indexedKeyLength, value, valueLength, this);
        }
    }

    /**
     * Creates an index.
     *
     * @param store     contains the indexed maps, and receives the index.
     * @param salt      salt of the index. It may be that of the indexed map.
     * @param extractor selects the terms of an entry.
     */
    public TreeIndex(final FrameStore store, final TreeSalt salt, final TermExtractor extractor) {
        writer = new TreeWriter(store, salt);
        diff = new TreeDiff(store, store);
        this.extractor = Objects.requireNonNull(extractor, "extractor");
    }

    /**
     * Creates the index of a map without entries.
     *
     * @return its root.
     */
    public Digest empty() {
        return writer.empty();
    }

    /**
     * Updates an index after a change to the indexed map.
     *
     * @param index  root of the index of {@code before}.
     * @param before root of the indexed map before the change.
     * @param after  root of the indexed map after the change.
     * @return root of the index of {@code after}.
     * @throws TreeDamageException if a node is missing or invalid. The old index is unchanged.
     */
    public Digest update(final Digest index, final Digest before, final Digest after) {
        batch.clear();
        diff.open(before, after);
        while (diff.next()) {
            if (diff.valueBefore() != TreeDiff.ABSENT) {
                entries.extract(false, diff.valueBefore(), diff.valueLengthBefore());
            }
            if (diff.valueAfter() != TreeDiff.ABSENT) {
                entries.extract(true, diff.valueAfter(), diff.valueLengthAfter());
            }
        }
        return writer.apply(index, batch);
    }
}
