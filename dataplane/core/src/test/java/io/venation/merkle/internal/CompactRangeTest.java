package io.venation.merkle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.DigestAlgorithm;
import io.venation.merkle.MerkleHasher;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactRangeTest {
    private static final int SIZE = 40;

    private final MerkleHasher hasher = new MerkleHasher(DigestAlgorithm.SHA3_256);
    private final MerkleTree tree = new MerkleTree(hasher);
    private final List<Digest> leaves = new ArrayList<>();

    CompactRangeTest() {
        for (int i = 0; i < SIZE; i++) {
            leaves.add(hasher.leaf(new byte[] {(byte) i}));
            tree.append(leaves.get(i));
        }
    }

    @Test
    void shouldGoOnFromWhatWasKept() {
        CompactRange range = new CompactRange(hasher);
        for (final Digest leaf : leaves) {
            range = new CompactRange(hasher, range.end(), range.hashes());
            range.append(leaf);
            assertEquals(tree.head(range.end()), range.head());
        }
        assertEquals(SIZE, range.end());
    }

    @Test
    void shouldKeepFewHashes() {
        final CompactRange range = new CompactRange(hasher);
        for (int i = 1; i < 1 << 12; i++) {
            range.append(leaves.get(i % SIZE));
            assertTrue(range.hashes().size() <= 12);
        }
    }

    @Test
    void shouldRefuseWhatDoesNotFit() {
        assertThrows(IllegalArgumentException.class, () -> new CompactRange(hasher, -1, List.of()));
        assertThrows(IllegalArgumentException.class, () -> new CompactRange(hasher, 3, leaves.subList(0, 3)));
    }
}
