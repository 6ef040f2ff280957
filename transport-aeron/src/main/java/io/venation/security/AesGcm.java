package io.venation.security;

import io.venation.nativehash.LibCrypto;
import java.nio.ByteBuffer;

/**
 * Encrypts and decrypts datagrams in place, with one AES-256 key. A datagram has the {@link DatagramLayout}, and begins at index 0
 * of a direct buffer. Position and limit of the buffer do not change, and the limit must include the tag. One thread.
 */
sealed interface AesGcm permits JdkAesGcm, OpenSslAesGcm {
    /** If this system property is {@code true}, the JDK's provider encrypts even if the system has OpenSSL. */
    String JDK_PROPERTY = "venation.cipher.jdk";

    /** Returns whether {@link #of} uses OpenSSL. */
    static boolean usesOpenSsl() {
        return !Boolean.getBoolean(JDK_PROPERTY) && LibCrypto.isAvailable();
    }

    /** Returns the faster implementation that this system has, for a key of 32 bytes. Both write the same bytes. */
    static AesGcm of(final byte[] key) {
        return usesOpenSsl() ? new OpenSslAesGcm(key) : new JdkAesGcm(key);
    }

    /** Encrypts the contents behind the nonce, which have this length, and writes the tag. */
    void encrypt(ByteBuffer datagram, int length);

    /** Decrypts the contents, which have this length. Returns false if the tag does not match; they must then not be used. */
    boolean decrypt(ByteBuffer datagram, int length);

    /** Frees memory outside the heap now. Otherwise the garbage collector does that. The key must not be used afterwards. */
    default void free() {}
}
