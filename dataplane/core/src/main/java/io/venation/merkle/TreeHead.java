package io.venation.merkle;

import io.venation.receipt.Digest;
import java.util.Objects;

/**
 * Identifies a Merkle tree by its size and root. A verifier needs both: the same proof can lead to the same root in
 * trees of several sizes, so the root alone does not protect the size.
 *
 * @param size number of entries, ≥ 0.
 * @param root hash of the top node.
 */
public record TreeHead(long size, Digest root) {
    /** Checks the size. */
    public TreeHead {
        if (size < 0) {
            throw new IllegalArgumentException("size=" + size + " not ≥ 0");
        }
        Objects.requireNonNull(root, "root");
    }
}
