package io.venation.security;

import io.venation.hashing.Blake3;
import io.venation.receipt.Digest;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.Locale;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Identifies a node: the BLAKE3 hash of its Ed25519 public key. Immutable.
 *
 * <p>The printed form has 14 groups of four characters. It contains the 32 bytes of the id and 3 bytes of their hash, so
 * that {@link #parse} finds typing errors. The characters are those of Crockford's Base32: no {@code i}, {@code l},
 * {@code o} or {@code u}.
 */
public final class NodeId {
    private static final String DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";
    private static final int DIGIT_BITS = 5;
    private static final int GROUP_LENGTH = 4;
    /** Bytes of an id. */
    public static final int LENGTH = 32;

    private static final int KEY_LENGTH = 32;
    private static final int CHECK_LENGTH = 3;
    private static final int DIGIT_COUNT = (LENGTH + CHECK_LENGTH) * Byte.SIZE / DIGIT_BITS;

    /** Identifies the algorithm of a key (RFC 8410). */
    private static final String ED25519_OID = "1.3.101.112";

    /** Shared, because each hasher has buffers for long inputs. */
    private static final Blake3 HASHER = Blake3.hasher();

    private final byte[] bytes;

    private NodeId(final byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Returns the id of the node that owns a key.
     *
     * @param key public key.
     * @return the id.
     * @throws IllegalArgumentException if it is not an Ed25519 key.
     */
    public static NodeId of(final PublicKey key) {
        return of(bytes(key));
    }

    /**
     * Returns the id of the node that owns a key.
     *
     * @param publicKey 32 bytes, as {@link NodeKey#publicKey} returns them.
     * @return the id.
     */
    public static NodeId of(final byte[] publicKey) {
        return new NodeId(hash(publicKey));
    }

    /**
     * Returns the id with the bytes of a digest, as protocols use it.
     *
     * @param digest the BLAKE3 hash of a public key.
     * @return the id.
     */
    public static NodeId of(final Digest digest) {
        final byte[] bytes = new byte[LENGTH];
        digest.write(bytes, 0);
        return new NodeId(bytes);
    }

    /** Returns the id as protocols use it. */
    public Digest digest() {
        return Digest.read(bytes, 0);
    }

    static byte[] bytes(final PublicKey key) {
        final SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(key.getEncoded());
        final byte[] bytes = info.getPublicKeyData().getBytes();
        if (!info.getAlgorithm().getAlgorithm().getId().equals(ED25519_OID) || bytes.length != KEY_LENGTH) {
            throw new IllegalArgumentException("algorithm=" + key.getAlgorithm() + ": must be Ed25519");
        }
        return bytes;
    }

    /**
     * Checks a signature of {@link NodeKey#sign}.
     *
     * @param publicKey 32 bytes.
     * @param data      the signed data.
     * @param signature 64 bytes.
     * @return true if the owner of the key has signed the data.
     */
    public static boolean hasSigned(final byte[] publicKey, final byte[] data, final byte[] signature) {
        return Ed25519.verify(signature, 0, publicKey, 0, data, 0, data.length);
    }

    /**
     * Parses the printed form. Hyphens and the case of letters do not matter.
     *
     * @param text printed form.
     * @return the id.
     * @throws IllegalArgumentException if the text is not an id. The message is one line for the user.
     */
    public static NodeId parse(final String text) {
        final String digits = text.toLowerCase(Locale.ROOT)
                .replace("-", "")
                .replace('o', '0')
                .replace('i', '1')
                .replace('l', '1');
        final byte[] checked = new byte[LENGTH + CHECK_LENGTH];
        boolean isValid = digits.length() == DIGIT_COUNT;
        for (int i = 0; isValid && i < DIGIT_COUNT * DIGIT_BITS; i++) {
            final int digit = DIGITS.indexOf(digits.charAt(i / DIGIT_BITS));
            isValid = digit >= 0;
            final int bit = digit >> DIGIT_BITS - 1 - i % DIGIT_BITS & 1;
            checked[i / Byte.SIZE] |= (byte) (bit << Byte.SIZE - 1 - i % Byte.SIZE);
        }
        final NodeId id = new NodeId(Arrays.copyOf(checked, LENGTH));
        if (!isValid || !Arrays.equals(checked, id.checked())) {
            throw new IllegalArgumentException(
                    text + ": is not a complete node id. Copy the id that `venation keys` prints on that machine");
        }
        return id;
    }

    private static byte[] hash(final byte[] input) {
        synchronized (HASHER) {
            HASHER.reset();
            HASHER.update(input, 0, input.length);
            return HASHER.digest();
        }
    }

    private byte[] checked() {
        final byte[] checked = Arrays.copyOf(bytes, LENGTH + CHECK_LENGTH);
        System.arraycopy(hash(bytes), 0, checked, LENGTH, CHECK_LENGTH);
        return checked;
    }

    /** Returns a copy of the 32 bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final NodeId id && Arrays.equals(bytes, id.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the printed form without hyphens, for example for the host of a channel. */
    public String name() {
        return toString().replace("-", "");
    }

    /** Returns the printed form. */
    @Override
    public String toString() {
        final byte[] checked = checked();
        final StringBuilder text = new StringBuilder();
        int digit = 0;
        for (int i = 0; i < DIGIT_COUNT * DIGIT_BITS; i++) {
            digit = digit << 1 | checked[i / Byte.SIZE] >> Byte.SIZE - 1 - i % Byte.SIZE & 1;
            if (i % DIGIT_BITS == DIGIT_BITS - 1) {
                text.append(i > DIGIT_BITS && i / DIGIT_BITS % GROUP_LENGTH == 0 ? "-" : "")
                        .append(DIGITS.charAt(digit));
                digit = 0;
            }
        }
        return text.toString();
    }
}
