package io.venation.merkle;

import io.venation.merkle.internal.ProofEncoding;
import io.venation.merkle.internal.TreeShape;
import io.venation.receipt.Digest;
import java.util.List;

/**
 * Proves that an entry is at an index of a Merkle tree (RFC 9162 §2.1.3).
 *
 * <p>{@link #verify} checks the size and the root against a head that the caller trusts. If the same entry is at two
 * indexes, a proof for one of them can also be valid for the other.
 *
 * @param leafIndex index of the entry, ≥ 0.
 * @param treeSize  entries in the tree.
 * @param path      the siblings from the leaf to the root.
 */
public record InclusionProof(long leafIndex, long treeSize, List<Digest> path) {
    /** Copies the path. */
    public InclusionProof {
        path = List.copyOf(path);
    }

    /**
     * Decodes a proof without checking it; call {@link #verify} for that.
     *
     * @param bytes the result of {@link #toBytes}.
     * @return the proof.
     * @throws IllegalArgumentException if no proof has this length.
     */
    public static InclusionProof parse(final byte[] bytes) {
        return new InclusionProof(ProofEncoding.position(bytes), ProofEncoding.size(bytes), ProofEncoding.path(bytes));
    }

    /**
     * Encodes the proof: index and size as u64, then the path.
     *
     * @return 16 + 32 × path length bytes.
     */
    public byte[] toBytes() {
        return ProofEncoding.encode(leafIndex, treeSize, path);
    }

    /**
     * Verifies the proof.
     *
     * @param hasher the hasher of the tree.
     * @param leaf   hash of the entry, from {@link MerkleHasher#leaf}.
     * @param head   size and root of the tree, which the caller trusts.
     * @return true if the entry is at {@code leafIndex} of that tree.
     */
    public boolean verify(final MerkleHasher hasher, final Digest leaf, final TreeHead head) {
        if (treeSize != head.size()
                || leafIndex < 0
                || leafIndex >= treeSize
                || path.size() != TreeShape.pathLength(0, leafIndex, treeSize)) {
            return false;
        }
        Digest hash = leaf;
        long node = leafIndex;
        long last = treeSize - 1;
        for (final Digest sibling : path) {
            while (!TreeShape.hasSibling(node, last)) {
                node >>= 1;
                last >>= 1;
            }
            hash = (node & 1) == 1 ? hasher.node(sibling, hash) : hasher.node(hash, sibling);
            node >>= 1;
            last >>= 1;
        }
        return hash.equals(head.root());
    }
}
