package io.venation.security.internal;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** One AES-256 key of a chain. HKDF derives each key from the one before. One thread. */
final class ChainKey {
    private static final byte[] NEXT = "venation next datagram key".getBytes(StandardCharsets.US_ASCII);

    private final long index;
    private final byte[] key;
    private final AesGcm cipher;

    private ChainKey(final long index, final byte[] key) {
        this.index = index;
        this.key = key;
        cipher = AesGcm.of(key);
    }

    /** Returns the first key of a chain. */
    static ChainKey first(final byte[] key) {
        if (key.length != DatagramLayout.KEY_LENGTH) {
            throw new IllegalArgumentException("length=" + key.length + ": must be " + DatagramLayout.KEY_LENGTH);
        }
        return new ChainKey(0, key.clone());
    }

    ChainKey next() {
        try {
            return new ChainKey(
                    index + 1,
                    KDF.getInstance("HKDF-SHA256")
                            .deriveData(HKDFParameterSpec.expandOnly(
                                    new SecretKeySpec(key, "AES"), NEXT, DatagramLayout.KEY_LENGTH)));
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no HKDF", e);
        }
    }

    /** Returns the position in the chain: the upper bits of all counters under this key. */
    long index() {
        return index;
    }

    AesGcm cipher() {
        return cipher;
    }
}
