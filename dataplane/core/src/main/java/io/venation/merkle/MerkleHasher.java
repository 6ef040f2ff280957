package io.venation.merkle;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.VenationProvider;
import io.venation.receipt.Digest;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Computes the three kinds of hashes in a Merkle tree (RFC 9162 §2.1.1). The first input byte differs between leaves
 * and inner nodes, so that no entry can have the hash of an inner node.
 *
 * <p>One thread.
 */
public final class MerkleHasher {
    public static final byte LEAF = 0;
    public static final byte NODE = 1;

    private static final int DIGEST_LENGTH = 32;
    private static final VenationProvider PROVIDER = new VenationProvider();
    private static final ThreadLocal<MerkleHasher> BLAKE3 =
            ThreadLocal.withInitial(() -> new MerkleHasher(DigestAlgorithm.BLAKE3));

    private final MessageDigest messageDigest;
    private final byte[] node = new byte[1 + 2 * DIGEST_LENGTH];
    private final byte[] hash = new byte[DIGEST_LENGTH];
    private final Digest empty;

    /**
     * Creates a hasher with any function that returns 32 bytes. With SHA-256, the trees are those of Certificate
     * Transparency.
     *
     * @param messageDigest used by this hasher only.
     * @throws IllegalArgumentException if its output is not 32 bytes long.
     */
    public MerkleHasher(final MessageDigest messageDigest) {
        if (messageDigest.getDigestLength() != DIGEST_LENGTH) {
            throw new IllegalArgumentException("messageDigest=" + messageDigest.getAlgorithm() + ": returns "
                    + messageDigest.getDigestLength() + " bytes, must return " + DIGEST_LENGTH);
        }
        this.messageDigest = messageDigest;
        node[0] = NODE;
        messageDigest.reset();
        empty = finish();
    }

    /**
     * Creates a hasher with the hash function of frame digests.
     *
     * @param digestAlgorithm the hash function.
     */
    public MerkleHasher(final DigestAlgorithm digestAlgorithm) {
        this(messageDigest(digestAlgorithm));
    }

    /** Returns the BLAKE3 hasher of the calling thread. For a single proof, a new hasher would take a quarter of the time. */
    public static MerkleHasher blake3() {
        return BLAKE3.get();
    }

    private static MessageDigest messageDigest(final DigestAlgorithm digestAlgorithm) {
        final String algorithm = switch (digestAlgorithm) {
            case BLAKE3 -> "BLAKE3-256";
            case SHA3_256 -> "SHA3-256";
        };
        try {
            return MessageDigest.getInstance(algorithm, PROVIDER);
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the root of a tree without entries.
     *
     * @return the hash of an empty input.
     */
    public Digest empty() {
        return empty;
    }

    /**
     * Computes the hash of an entry.
     *
     * @param entry the entry, of any length.
     * @return the hash of the leaf.
     */
    public Digest leaf(final byte[] entry) {
        messageDigest.update(LEAF);
        messageDigest.update(entry);
        return finish();
    }

    /**
     * Computes the hash of an inner node.
     *
     * @param left  hash of the left child.
     * @param right hash of the right child.
     * @return the hash of the node.
     */
    public Digest node(final Digest left, final Digest right) {
        left.write(node, 1);
        right.write(node, 1 + DIGEST_LENGTH);
        messageDigest.update(node);
        return finish();
    }

    private Digest finish() {
        try {
            messageDigest.digest(hash, 0, DIGEST_LENGTH);
        } catch (final DigestException e) {
            throw new IllegalStateException(e);
        }
        return Digest.read(hash, 0);
    }
}
