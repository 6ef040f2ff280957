package io.venation.tree;

import io.venation.hashing.Blake3;
import io.venation.tree.internal.TreeNodeLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;

/**
 * Holds the salt of an ordered map: 32 bytes that determine, with the entries, where nodes end. Every writer of the map
 * needs the salt. An attacker who chooses keys should not know it.
 *
 * <p>Readers need no salt. Nodes contain its id, which does not reveal the salt. Any thread.
 */
public final class TreeSalt {
    /** Bytes in a salt. */
    public static final int LENGTH = 32;

    private static final byte[] CONTEXT = "venation tree salt 1".getBytes(StandardCharsets.US_ASCII);
    private static final int LEVELS = TreeNodeLayout.MAX_LEVEL + 1;
    private static final int BYTES_PER_LEVEL = 2 * Long.BYTES;

    /**
     * The public salt: 32 zero bytes. Use it if all keys come from trusted sources and the root must be the same
     * everywhere.
     */
    public static final TreeSalt OPEN = new TreeSalt(new byte[LENGTH]);

    private final long id;
    private final long[] keys = new long[2 * LEVELS];

    /**
     * Creates a salt from 32 bytes.
     *
     * @param salt 32 bytes.
     * @throws IllegalArgumentException if the length is not 32.
     */
    public TreeSalt(final byte[] salt) {
        final Blake3 blake3 = Blake3.keyed(salt);
        blake3.update(CONTEXT, 0, CONTEXT.length);
        final byte[] derived = new byte[Long.BYTES + LEVELS * BYTES_PER_LEVEL];
        blake3.digest(derived, 0, derived.length);
        final ByteBuffer words = ByteBuffer.wrap(derived).order(ByteOrder.LITTLE_ENDIAN);
        id = words.getLong();
        words.asLongBuffer().get(keys);
    }

    /**
     * Creates a secret salt.
     *
     * @param random source of the random bytes.
     * @return 32 bytes for {@link #TreeSalt(byte[])}. Store them where all writers of the map can read them.
     */
    public static byte[] random(final SecureRandom random) {
        final byte[] salt = new byte[LENGTH];
        random.nextBytes(salt);
        return salt;
    }

    /**
     * Returns the id of the salt, which nodes contain.
     *
     * @return 8 bytes derived from the salt with BLAKE3.
     */
    public long id() {
        return id;
    }

    /** Returns the upper 32 bits of the hash of a key. Each level has its own hash function. */
    long hash32(final int level, final long key, final int keyLength) {
        return SipHash.hash(keys[2 * level], keys[2 * level + 1], key, keyLength) >>> Integer.SIZE;
    }
}
