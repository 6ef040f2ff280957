package io.venation.merkle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.hashing.DigestAlgorithm;
import io.venation.merkle.MerkleHasher;
import org.junit.jupiter.api.Test;

final class MerkleTreeTest {
    private static final int SIZE = 40;

    private final MerkleHasher hasher = new MerkleHasher(DigestAlgorithm.BLAKE3);
    private final MerkleTree whole = grown(new MerkleTree(hasher), SIZE);

    private MerkleTree grown(final MerkleTree tree, final int size) {
        for (int i = (int) tree.size(); i < size; i++) {
            tree.append(hasher.leaf(new byte[] {(byte) i}));
        }
        return tree;
    }

    /** Compares all heads and proofs since a size with those of the whole tree. */
    private void assertSameSince(final int start, final MerkleTree tree) {
        for (int size = Math.max(start, 1); size <= tree.size(); size++) {
            assertEquals(whole.head(size), tree.head(size), start + ".." + size);
            for (int index = start; index < size; index++) {
                assertEquals(whole.inclusionProof(index, size), tree.inclusionProof(index, size), index + " " + size);
            }
        }
    }

    @Test
    void shouldContinueARange() {
        for (int start = 0; start <= SIZE; start++) {
            final MerkleTree tree =
                    new MerkleTree(hasher, grown(new MerkleTree(hasher), start).range());
            assertEquals(start, tree.size());
            assertSameSince(start, grown(tree, SIZE));
            assertEquals(whole.range().hashes(), tree.range().hashes());
        }
    }

    @Test
    void shouldForgetEntriesAtAnyTime() {
        for (int start = 0; start <= SIZE; start++) {
            for (int size = start; size <= SIZE; size++) {
                final MerkleTree tree = grown(new MerkleTree(hasher), size);
                tree.forget(start / 2);
                tree.forget(start);
                tree.forget(start / 2);
                assertSameSince(start, grown(tree, SIZE));
            }
        }
    }
}
