package io.venation.security;

import io.venation.nativehash.LibCrypto;
import java.nio.ByteBuffer;

/**
 * Encrypts and decrypts datagrams with one AES-256 key. A datagram has the {@link DatagramLayout}, and begins at index 0 of its
 * buffer. Its plain contents are in another buffer. Both buffers are direct. Their positions and limits do not change, and all
 * bytes must be before the limits. One thread.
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

    /** Encrypts the remaining bytes of the contents into a datagram that has its nonce, and writes the tag. */
    void encrypt(ByteBuffer contents, ByteBuffer datagram);

    /**
     * Decrypts a datagram whose contents have this length. Writes them from index 0 on.
     *
     * @return false if the tag does not match. The buffer of the contents then has no bytes of this datagram.
     */
    boolean decrypt(ByteBuffer datagram, int length, ByteBuffer contents);

    /** Frees memory outside the heap now. Otherwise the garbage collector does that. The key must not be used afterwards. */
    default void free() {}
}
