package io.venation.merkle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.merkle.MerkleHasher;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the batch with a tree that hashes one entry after the other. */
final class MerkleBatchTest {
    private static final int[] LENGTHS = {0, 1, 62, 63, 64, 127, 1_022, 1_023, 1_024, 1_025, 13_000};

    private final MerkleHasher hasher = new MerkleHasher(DigestAlgorithm.BLAKE3);
    private final MerkleBatch batch = new MerkleBatch(Kernels.select());
    private final SplittableRandom random = new SplittableRandom(1);

    private void assertSame(final int size) {
        final MerkleTree tree = new MerkleTree(hasher);
        final byte[][] entries = new byte[size][];
        batch.clear();
        for (int i = 0; i < size; i++) {
            entries[i] =
                    new byte[random.nextInt(4) == 0 ? LENGTHS[random.nextInt(LENGTHS.length)] : random.nextInt(200)];
            random.nextBytes(entries[i]);
            tree.append(hasher.leaf(entries[i]));
            batch.add(Arrays.copyOf(entries[i], entries[i].length + 3), entries[i].length);
        }
        assertEquals(tree.head().root(), batch.finish(), "size " + size);
        for (int i = 0; i < size; i++) {
            assertEquals(hasher.leaf(entries[i]), batch.leaf(i));
            assertEquals(tree.inclusionProof(i, size), batch.inclusionProof(i));
        }
    }

    @Test
    void shouldHaveTheHashesOfATree() {
        for (int size = 1; size <= 140; size++) {
            assertSame(size);
        }
        assertSame(4_097);
        batch.clear();
        batch.add(new byte[1], 1); // a tree need not be finished
        assertSame(3);
    }

    @Test
    void shouldRefuseAnEmptyTree() {
        assertThrows(IllegalStateException.class, batch::finish);
    }
}
