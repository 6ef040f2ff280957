package io.venation.tree;

import io.venation.receipt.Digest;

/**
 * Reports that an ordered map cannot be read further, because a node is missing or invalid. The entries read before it
 * are valid.
 */
public final class TreeDamageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Digest digest;
    private final TreeFault fault;

    TreeDamageException(final TreeFault fault, final Digest digest) {
        super("frame " + digest + ": damaged node of an ordered map: " + fault.sentence());
        this.fault = fault;
        this.digest = digest;
    }

    /**
     * Returns the fault.
     *
     * @return the first broken rule.
     */
    public TreeFault fault() {
        return fault;
    }

    /**
     * Returns the digest of the node.
     *
     * @return the expected digest.
     */
    public Digest digest() {
        return digest;
    }
}
