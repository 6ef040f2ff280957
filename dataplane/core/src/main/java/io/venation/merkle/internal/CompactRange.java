package io.venation.merkle.internal;

import io.venation.merkle.MerkleHasher;
import io.venation.merkle.TreeHead;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Holds the hashes of the fewest full subtrees that cover the entries from 0 to {@code end}. They are enough to append
 * entries, and to compute the root.
 *
 * <pre>
 *   0..7     [0..4) [4..6) [6]
 * </pre>
 *
 * <p>A range has at most 63 hashes. Appending an entry computes one hash on average. One thread.
 */
public final class CompactRange {
    private final MerkleHasher hasher;
    private final List<Digest> hashes;
    private long end;

    /**
     * Creates a range without entries.
     *
     * @param hasher the hasher of the Merkle tree, owned by the caller's thread.
     */
    public CompactRange(final MerkleHasher hasher) {
        this(hasher, 0, List.of());
    }

    /**
     * Restores a saved range.
     *
     * @param hasher the hasher of the Merkle tree, owned by the caller's thread.
     * @param end    index after the last entry, ≥ 0.
     * @param hashes the result of {@link #hashes}.
     * @throws IllegalArgumentException if the number of hashes does not match {@code end}.
     */
    public CompactRange(final MerkleHasher hasher, final long end, final List<Digest> hashes) {
        this.hasher = Objects.requireNonNull(hasher, "hasher");
        if (end < 0) {
            throw new IllegalArgumentException("end=" + end + ": must be at least 0");
        }
        final int count = Long.bitCount(end);
        if (hashes.size() != count) {
            throw new IllegalArgumentException(
                    "hashes.size=" + hashes.size() + ": must be " + count + " for end=" + end);
        }
        this.end = end;
        this.hashes = new ArrayList<>(hashes);
    }

    /**
     * Returns the index after the last entry.
     *
     * @return index, ≥ 0.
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
        Digest hash = leaf;
        for (int level = 0; (end >> level & 1) == 1; level++) {
            hash = hasher.node(hashes.removeLast(), hash);
        }
        hashes.add(hash);
        end = Math.addExact(end, 1);
    }

    /**
     * Returns size and root of the Merkle tree that this range covers.
     *
     * @return the head.
     */
    public TreeHead head() {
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
