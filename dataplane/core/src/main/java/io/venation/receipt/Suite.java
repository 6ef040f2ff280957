package io.venation.receipt;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.R96Rule;
import java.util.Objects;

/**
 * Names the hash functions of a receipt in one byte: the R96 rule in the low nibble, the hash function of the digest in
 * the high nibble.
 *
 * @param rule            maps bytes to R96 classes.
 * @param digestAlgorithm computes the digest of a frame.
 */
public record Suite(R96Rule rule, DigestAlgorithm digestAlgorithm) {
    /** The R96 rule mod96 and BLAKE3. Its byte is 0. */
    public static final Suite DEFAULT = new Suite(R96Rule.MOD96, DigestAlgorithm.BLAKE3);

    private static final R96Rule[] RULES = R96Rule.values();
    private static final DigestAlgorithm[] ALGORITHMS = DigestAlgorithm.values();

    /** Rejects null. */
    public Suite {
        Objects.requireNonNull(rule, "rule");
        Objects.requireNonNull(digestAlgorithm, "digestAlgorithm");
    }

    /**
     * Tests whether a byte is the byte of a suite.
     *
     * @param suite 0..255.
     * @return true for 0..2 and 16..18.
     */
    public static boolean isByte(final int suite) {
        return rule(suite) != null && algorithm(suite) != null;
    }

    /**
     * Returns the suite with a byte.
     *
     * @param suite the byte in the receipt, 0..255.
     * @return the suite.
     * @throws IllegalArgumentException if no suite has this byte.
     */
    public static Suite ofByte(final int suite) {
        if (!isByte(suite)) {
            throw new IllegalArgumentException("suite=" + suite + " not in 0..2 (BLAKE3), 16..18 (SHA3-256)");
        }
        return new Suite(rule(suite), algorithm(suite));
    }

    private static R96Rule rule(final int suite) {
        for (final R96Rule rule : RULES) {
            if (rule.id() == (suite & 15)) {
                return rule;
            }
        }
        return null;
    }

    private static DigestAlgorithm algorithm(final int suite) {
        for (final DigestAlgorithm algorithm : ALGORITHMS) {
            if (algorithm.id() == suite >> 4) {
                return algorithm;
            }
        }
        return null;
    }

    /**
     * Returns the byte for the receipt.
     *
     * @return 0..2 or 16..18.
     */
    public int toByte() {
        return digestAlgorithm.id() << 4 | rule.id();
    }

    /**
     * Returns the name that commands use.
     *
     * @return for example {@code mod96+blake3} or {@code mix17+sha3}.
     */
    public String label() {
        return rule.label() + "+" + (digestAlgorithm == DigestAlgorithm.BLAKE3 ? "blake3" : "sha3");
    }
}
