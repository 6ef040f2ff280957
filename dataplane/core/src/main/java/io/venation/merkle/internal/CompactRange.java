package io.venation.merkle.internal;

import io.venation.merkle.MerkleHasher;
import io.venation.merkle.TreeHead;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Holds the hashes of the fewest full subtrees that cover the entries from {@code begin} to {@code end}. They are
 * enough to append entries, to merge two adjacent ranges, and to compute the root.
 *
 * <pre>
 *   0..7     [0..4) [4..6) [6]         3..9     [3] [4..8) [8]
 * </pre>
 *
 * <p>A range has at most 125 hashes. Appending an entry computes one hash on average. One thread.
 */
public final class CompactRange {
    private final MerkleHasher hasher;
    private final long begin;
    private final List<Digest> hashes;
    private long end;

    /**
     * Creates a range without entries.
     *
     * @param hasher the hasher of the Merkle tree, owned by the caller's thread.
     * @param begin  index of the first entry to append, ≥ 0.
     */
    public CompactRange(final MerkleHasher hasher, final long begin) {
        this(hasher, begin, begin, List.of());
    }

    /**
     * Restores a saved range.
     *
     * @param hasher the hasher of the Merkle tree, owned by the caller's thread.
     * @param begin  index of the first entry, ≥ 0.
     * @param end    index after the last entry, ≥ begin.
     * @param hashes the result of {@link #hashes}.
     * @throws IllegalArgumentException if the number of hashes does not match {@code begin} and {@code end}.
     */
    public CompactRange(final MerkleHasher hasher, final long begin, final long end, final List<Digest> hashes) {
        this.hasher = Objects.requireNonNull(hasher, "hasher");
        if (begin < 0 || end < begin) {
            throw new IllegalArgumentException("begin=" + begin + " end=" + end + ": not 0 ≤ begin ≤ end");
        }
        final int count = TreeShape.count(begin, end);
        if (hashes.size() != count) {
            throw new IllegalArgumentException(
                    "hashes.size=" + hashes.size() + ": must be " + count + " for begin=" + begin + " end=" + end);
        }
        this.begin = begin;
        this.end = end;
        this.hashes = new ArrayList<>(hashes);
    }

    /**
     * Returns the index of the first entry.
     *
     * @return index, ≥ 0.
     */
    public long begin() {
        return begin;
    }

    /**
     * Returns the index after the last entry.
     *
     * @return index, ≥ begin.
     */
    public long end() {
        return end;
    }

    /**
     * Returns the hashes of the subtrees, from left to right.
     *
     * @return a copy.
     */
    public List<Digest> hashes() {
        return List.copyOf(hashes);
    }

    /**
     * Appends an entry.
     *
     * @param leaf hash of the entry, from {@link MerkleHasher#leaf}.
     */
    public void append(final Digest leaf) {
        append(leaf, 0);
    }

    /**
     * Appends an adjacent range.
     *
     * @param right the range that begins where this one ends. It is not changed.
     * @throws IllegalArgumentException if {@code right} begins elsewhere.
     */
    public void append(final CompactRange right) {
        if (right.begin != end) {
            throw new IllegalArgumentException("right.begin=" + right.begin + ": must be end=" + end);
        }
        for (final Digest hash : right.hashes()) {
            append(hash, TreeShape.level(end, right.end));
        }
    }

    private void append(final Digest subtree, final int firstLevel) {
        Digest hash = subtree;
        int level = firstLevel;
        long position = end;
        while ((position >> level & 1) == 1 && position - (1L << level) >= begin) {
            hash = hasher.node(hashes.removeLast(), hash);
            position -= 1L << level;
            level++;
        }
        hashes.add(hash);
        end = Math.addExact(end, 1L << firstLevel);
    }

    /**
     * Returns size and root of the Merkle tree that this range covers.
     *
     * @return the head.
     * @throws IllegalStateException if the range does not begin at entry 0.
     */
    public TreeHead head() {
        if (begin != 0) {
            throw new IllegalStateException("begin=" + begin + ": only a range that begins at 0 has a root");
        }
        return new TreeHead(end, fold(hasher, hashes));
    }

    /** Computes the root above adjacent full subtrees, given from left to right. */
    static Digest fold(final MerkleHasher hasher, final List<Digest> hashes) {
        if (hashes.isEmpty()) {
            return hasher.empty();
        }
        Digest root = hashes.getLast();
        for (int i = hashes.size() - 2; i >= 0; i--) {
            root = hasher.node(hashes.get(i), root);
        }
        return root;
    }
}
