package io.venation.merkle.internal;

import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.TreeHead;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Holds a growing Merkle tree in memory, with the hash of every full subtree: two hashes per entry.
 *
 * <p>It can return the root and proofs for every size that it has had. If it started from a {@link CompactRange}, or has
 * forgotten entries, it can do that only for the entries and sizes since then. One thread.
 */
public final class MerkleTree {
    private final MerkleHasher hasher;
    /** Hashes of the full subtrees by level. Level k has one hash for every 2^k entries. */
    private final List<List<Digest>> levels = new ArrayList<>();
    /** By level: index of the first hash that the list still has. */
    private final List<Long> firsts = new ArrayList<>();

    /**
     * Creates a tree without entries.
     *
     * @param hasher owned by the caller's thread.
     */
    public MerkleTree(final MerkleHasher hasher) {
        this.hasher = Objects.requireNonNull(hasher, "hasher");
        addLevel(0);
    }

    /**
     * Continues a tree without its entries.
     *
     * @param hasher owned by the caller's thread.
     * @param start  the tree so far. It is not changed.
     */
    public MerkleTree(final MerkleHasher hasher, final CompactRange start) {
        this.hasher = Objects.requireNonNull(hasher, "hasher");
        final List<Digest> hashes = new ArrayList<>(start.hashes());
        final long size = start.end();
        for (int level = 0; level == 0 || size >> level > 0; level++) {
            addLevel(firstNeeded(level, size));
            if ((size >> level & 1) == 1) {
                levels.get(level).add(hashes.removeLast()); // the last subtrees are the smallest ones
            }
        }
    }

    private void addLevel(final long first) {
        levels.add(new ArrayList<>());
        firsts.add(first);
    }

    /** Returns the index of the first hash on a level that proofs for entries from {@code size} on can need. */
    private static long firstNeeded(final int level, final long size) {
        final long count = size >> level;
        return count - (count & 1);
    }

    private Digest get(final int level, final long index) {
        return levels.get(level).get((int) (index - firsts.get(level)));
    }

    /**
     * Returns the number of entries.
     *
     * @return ≥ 0.
     */
    public long size() {
        return firsts.getFirst() + levels.getFirst().size();
    }

    /**
     * Returns the hashes with which another tree can continue this one.
     *
     * @return a new range over all entries.
     */
    public CompactRange range() {
        final List<Digest> hashes = new ArrayList<>();
        for (int level = levels.size() - 1; level >= 0; level--) {
            if ((size() >> level & 1) == 1) {
                hashes.add(levels.get(level).getLast());
            }
        }
        return new CompactRange(hasher, size(), hashes);
    }

    /**
     * Frees the memory of old entries. Proofs for them, and heads of smaller sizes, are then no longer available.
     *
     * @param size number of entries to forget, 0..{@link #size()}.
     */
    public void forget(final long size) {
        checkSize(size, "size", 0, size());
        for (int level = 0; level < levels.size(); level++) {
            final long first = Math.max(firsts.get(level), firstNeeded(level, size));
            levels.get(level).subList(0, (int) (first - firsts.get(level))).clear();
            firsts.set(level, first);
        }
    }

    /**
     * Appends an entry.
     *
     * @param leaf hash of the entry, from {@link MerkleHasher#leaf}.
     */
    public void append(final Digest leaf) {
        Digest hash = Objects.requireNonNull(leaf, "leaf");
        for (int level = 0; ; level++) {
            if (level == levels.size()) {
                addLevel(0);
            }
            final List<Digest> hashes = levels.get(level);
            hashes.add(hash);
            if ((firsts.get(level) + hashes.size()) % 2 == 1) {
                return;
            }
            hash = hasher.node(hashes.get(hashes.size() - 2), hash);
        }
    }

    /**
     * Returns the current size and root.
     *
     * @return the head.
     */
    public TreeHead head() {
        return head(size());
    }

    /**
     * Returns the size and root that this tree had when it was smaller.
     *
     * @param size 0..{@link #size()}.
     * @return the head.
     */
    public TreeHead head(final long size) {
        checkSize(size, "size", 0, size());
        return new TreeHead(size, hash(0, size));
    }

    /**
     * Creates a proof that an entry is at an index.
     *
     * @param leafIndex 0..treeSize − 1.
     * @param treeSize  1..{@link #size()}.
     * @return the proof.
     */
    public InclusionProof inclusionProof(final long leafIndex, final long treeSize) {
        checkSize(treeSize, "treeSize", 1, size());
        checkSize(leafIndex, "leafIndex", 0, treeSize - 1);
        final List<Digest> path = new ArrayList<>();
        addSiblings(0, leafIndex, treeSize, path);
        return new InclusionProof(leafIndex, treeSize, path);
    }

    /**
     * Creates a proof that the tree of {@code newSize} entries begins with the tree of {@code oldSize} entries.
     *
     * @param oldSize 0..newSize.
     * @param newSize 0..{@link #size()}.
     * @return the proof.
     */
    public ConsistencyProof consistencyProof(final long oldSize, final long newSize) {
        checkSize(newSize, "newSize", 0, size());
        checkSize(oldSize, "oldSize", 0, newSize);
        final List<Digest> path = new ArrayList<>();
        if (oldSize > 0 && oldSize < newSize) {
            final int level = Long.numberOfTrailingZeros(oldSize);
            final long node = (oldSize >> level) - 1;
            if (node > 0) {
                path.add(get(level, node));
            }
            addSiblings(level, node, newSize, path);
        }
        return new ConsistencyProof(oldSize, newSize, path);
    }

    private void addSiblings(final int firstLevel, final long index, final long size, final List<Digest> path) {
        long node = index;
        int level = firstLevel;
        for (long last = (size - 1) >> level; last > 0; last >>= 1) {
            if (TreeShape.hasSibling(node, last)) {
                final long sibling = node ^ 1;
                path.add(hash(sibling << level, Math.min(sibling + 1 << level, size)));
            }
            node >>= 1;
            level++;
        }
    }

    /** Computes the hash over the entries below one node, or over the first entries of the tree. */
    private Digest hash(final long begin, final long end) {
        final List<Digest> subtrees = new ArrayList<>();
        for (long position = begin; position < end; ) {
            final int level = TreeShape.level(position, end);
            subtrees.add(get(level, position >> level));
            position += 1L << level;
        }
        return CompactRange.fold(hasher, subtrees);
    }

    private static void checkSize(final long value, final String name, final long least, final long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(name + "=" + value + " not in " + least + ".." + most);
        }
    }
}
