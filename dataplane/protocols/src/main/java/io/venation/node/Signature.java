package io.venation.node;

import io.venation.receipt.Digest;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Contains an Ed25519 signature with its key. The id of the node is the hash of the key.
 *
 * @param publicKey of the node.
 * @param first     first half of the signature.
 * @param second    second half of the signature.
 */
public record Signature(Digest publicKey, Digest first, Digest second) {
    /** Stands for a signature that is not known. It is never valid. */
    public static final Signature NONE;

    private static final int KEY_LENGTH = 32;

    static {
        final Digest zero = new Digest(0, 0, 0, 0);
        NONE = new Signature(zero, zero, zero);
    }

    /** Returns the id of the node that owns the key: the BLAKE3 hash of its 32 bytes. */
    public Digest node() {
        return Digest.of(publicKey.toBytes());
    }

    /**
     * Checks the signature.
     *
     * @param node      that is said to have signed.
     * @param statement that it is said to have signed.
     * @return true if the node has signed the statement.
     */
    public boolean isOf(final Digest node, final Statement statement) {
        if (!node.equals(node())) {
            return false;
        }
        final byte[] key = publicKey.toBytes();
        final byte[] signature = new byte[2 * KEY_LENGTH];
        first.write(signature, 0);
        second.write(signature, KEY_LENGTH);
        final byte[] signed = statement.toBytes();
        return Ed25519.verify(signature, 0, key, 0, signed, 0, signed.length);
    }
}
