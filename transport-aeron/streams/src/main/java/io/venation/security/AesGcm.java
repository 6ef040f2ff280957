package io.venation.security;

import io.venation.nativehash.SystemCipher;
import java.nio.ByteBuffer;

/**
 * Encrypts and decrypts datagrams with one AES-256 key. A datagram has the {@link DatagramLayout}, and begins at index 0 of its
 * buffer. Its plain contents are in another buffer. Both buffers are direct. Their positions and limits do not change, and all
 * bytes must be before the limits. One thread.
 */
sealed interface AesGcm permits JdkAesGcm, SystemAesGcm {
    /** This system property selects {@code jdk}, {@code openssl} or {@code libgcrypt} instead of the fastest library. */
    String PROPERTY = "venation.cipher";

    /**
     * Returns the library that {@link #of} uses, or null for the JDK's provider.
     *
     * @throws IllegalArgumentException if the {@link #PROPERTY} is unknown, or names a library that is not available.
     */
    static SystemCipher library() {
        final String name = System.getProperty(PROPERTY);
        if (name == null) {
            return SystemCipher.fastest();
        }
        if (name.equalsIgnoreCase("jdk")) {
            return null;
        }
        for (final SystemCipher library : SystemCipher.values()) {
            if (library.name().equalsIgnoreCase(name) && library.isAvailable()) {
                return library;
            }
        }
        throw new IllegalArgumentException("-D" + PROPERTY + "=" + name
                + ": must be jdk, or openssl or libgcrypt if that library and the native kernels are installed");
    }

    /** Reports a wrong {@link #PROPERTY} to the caller. Otherwise only the threads of the connections would fail. */
    static void checkProperty() {
        if (System.getProperty(PROPERTY) != null) {
            library();
        }
    }

    /** Returns an implementation for a key of 32 bytes. All write the same bytes. */
    static AesGcm of(final byte[] key) {
        final SystemCipher library = library();
        return library == null ? new JdkAesGcm(key) : new SystemAesGcm(library, key);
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
