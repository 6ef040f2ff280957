package io.venation.merkle.internal;

import io.venation.merkle.MerkleHasher;
import io.venation.merkle.TreeHead;
import io.venation.receipt.Digest;
import java.util.List;

/**
 * Proves that a Merkle tree begins with all entries of an older one, in the same order (RFC 9162 §2.1.4).
 *
 * @param oldSize entries in the older tree, 0 ≤ oldSize ≤ newSize. If it is 0, the proof is trivial.
 * @param newSize entries in the newer tree.
 * @param path    the last full subtree of the older tree, unless that is the whole older tree, then its siblings up to
 *                the new root. Empty if the sizes are equal or {@code oldSize} is 0.
 */
public record ConsistencyProof(long oldSize, long newSize, List<Digest> path) {
    /** Copies the path. */
    public ConsistencyProof {
        path = List.copyOf(path);
    }

    /**
     * Decodes a proof without checking it; call {@link #verify} for that.
     *
     * @param bytes the result of {@link #toBytes}.
     * @return the proof.
     * @throws IllegalArgumentException if no proof has this length.
     */
    public static ConsistencyProof parse(final byte[] bytes) {
        return new ConsistencyProof(
                ProofEncoding.position(bytes), ProofEncoding.size(bytes), ProofEncoding.path(bytes));
    }

    /**
     * Encodes the proof: both sizes as u64, then the path.
     *
     * @return 16 + 32 × path length bytes.
     */
    public byte[] toBytes() {
        return ProofEncoding.encode(oldSize, newSize, path);
    }

    /**
     * Verifies the proof.
     *
     * @param hasher  the hasher of both trees.
     * @param oldHead size and root of the older tree, which the caller trusts.
     * @param newHead size and root of the newer tree.
     * @return true if the newer tree begins with the older one.
     */
    public boolean verify(final MerkleHasher hasher, final TreeHead oldHead, final TreeHead newHead) {
        if (oldSize != oldHead.size() || newSize != newHead.size() || oldSize > newSize) {
            return false;
        }
        if (oldSize == newSize) {
            return path.isEmpty() && oldHead.root().equals(newHead.root());
        }
        if (oldSize == 0) {
            return path.isEmpty() && oldHead.root().equals(hasher.empty());
        }
        final int level = Long.numberOfTrailingZeros(oldSize);
        final boolean isFull = oldSize == 1L << level;
        long node = (oldSize >> level) - 1;
        long last = (newSize - 1) >> level;
        if (path.size() != TreeShape.pathLength(level, node, newSize) + (isFull ? 0 : 1)) {
            return false;
        }
        Digest oldHash = isFull ? oldHead.root() : path.getFirst();
        Digest newHash = oldHash;
        for (final Digest sibling : path.subList(isFull ? 0 : 1, path.size())) {
            while (!TreeShape.hasSibling(node, last)) {
                node >>= 1;
                last >>= 1;
            }
            if ((node & 1) == 1) {
                oldHash = hasher.node(sibling, oldHash);
                newHash = hasher.node(sibling, newHash);
            } else {
                newHash = hasher.node(newHash, sibling);
            }
            node >>= 1;
            last >>= 1;
        }
        return oldHash.equals(oldHead.root()) && newHash.equals(newHead.root());
    }
}
