package io.venation.security.internal;

import io.venation.nativehash.internal.SystemCipher;
import java.nio.ByteBuffer;

/**
 * Encrypts and decrypts datagrams with one AES-256 key. A <i>run</i> is adjacent datagrams of the {@link DatagramLayout} with one
 * length and consecutive counters. Their plain contents are adjacent in another buffer. Both buffers are direct. Their positions and
 * limits do not change, and all bytes must be before the limits. One thread.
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

    /**
     * Encrypts a run whose first datagram has its nonce. Writes the other nonces and the tags.
     *
     * @param length of the contents of each datagram.
     */
    void encrypt(ByteBuffer contents, int contentsOffset, int length, int count, ByteBuffer datagrams, int offset);

    /**
     * Decrypts datagrams as far as they are a genuine run. The buffer of the contents receives no bytes of a forged datagram.
     *
     * @param length of the contents of each datagram.
     * @return the number of decrypted datagrams.
     */
    int decrypt(ByteBuffer datagrams, int offset, int length, int count, ByteBuffer contents, int contentsOffset);

    /** Frees memory outside the heap now. Otherwise the garbage collector does that. The key must not be used afterwards. */
    default void free() {}
}
