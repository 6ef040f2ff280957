package io.venation.nativehash;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Calls AES-256-GCM of the system's OpenSSL 3 or 1.1.1. It is fast from the first call, and allocates nothing in the heap.
 *
 * <p>A message is a nonce of 12 bytes, the encrypted contents, and a tag of 16 bytes. The plain contents must not overlap it.
 *
 * <p>Check {@link #isAvailable()} before all other calls. <b>The caller checks the addresses.</b> A wrong address crashes the JVM.
 * Any thread may call these methods, but only one at a time for each key.
 */
public final class LibCrypto {
    private static final List<String> LIBRARIES = List.of("libcrypto.so.3", "libcrypto.so.1.1");
    /** In the order of {@code bind} in libcrypto.c. */
    private static final List<String> FUNCTIONS = List.of(
            "OPENSSL_init_crypto",
            "ERR_clear_error",
            "EVP_aes_256_gcm",
            "EVP_CIPHER_CTX_new",
            "EVP_CIPHER_CTX_free",
            "EVP_CIPHER_CTX_ctrl",
            "EVP_CipherInit_ex",
            "EVP_CipherUpdate",
            "EVP_CipherFinal_ex");

    private static final int KEY_LENGTH = 32;
    /** Test case 14 of the GCM specification: key, nonce and 16 bytes of contents are zeros. */
    private static final String KNOWN_ANSWER =
            "000000000000000000000000" + "cea7403d4d606b6e074ec5d3baf39d18" + "d0d1c8a799996bf0265b98b5d48ab919";

    private static final int KNOWN_LENGTH = 16;

    private LibCrypto() {}

    /** Opens the library when the first caller asks for it. */
    private static final class Load {
        static final boolean WORKS = NativeLibrary.isAvailable() && open() && givesKnownAnswer();
    }

    /**
     * Tells whether OpenSSL can be used. The first call opens it.
     *
     * @return true if the native kernels and OpenSSL are loaded, and the result for a known input is right.
     */
    public static boolean isAvailable() {
        return Load.WORKS;
    }

    private static boolean givesKnownAnswer() {
        final byte[] expected = HexFormat.of().parseHex(KNOWN_ANSWER);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment message = arena.allocate(expected.length);
            final MemorySegment contents = arena.allocate(KNOWN_LENGTH);
            final long key = newKey(arena.allocate(KEY_LENGTH).address());
            final boolean isRight = key != 0
                    && encrypt(key, contents.address(), KNOWN_LENGTH, message.address())
                    && Arrays.equals(expected, message.toArray(ValueLayout.JAVA_BYTE))
                    && decrypt(
                            key,
                            message.address(),
                            KNOWN_LENGTH,
                            contents.fill((byte) 1).address())
                    && contents.get(ValueLayout.JAVA_BYTE, 0) == 0
                    && !decrypt(key, message.fill((byte) 0).address(), KNOWN_LENGTH, contents.address());
            freeKey(key);
            return isRight;
        }
    }

    private static boolean open() {
        for (final String name : LIBRARIES) {
            try (Arena arena = Arena.ofConfined()) {
                final SymbolLookup library = SymbolLookup.libraryLookup(name, Arena.global());
                final long[] addresses = new long[FUNCTIONS.size()];
                for (int i = 0; i < addresses.length; i++) {
                    addresses[i] = library.findOrThrow(FUNCTIONS.get(i)).address();
                }
                return bind(arena.allocateFrom(ValueLayout.JAVA_LONG, addresses).address());
            } catch (final IllegalArgumentException | NoSuchElementException _) {
                // try the next library
            }
        }
        return false;
    }

    private static native boolean bind(long addresses);

    /**
     * Prepares a key. OpenSSL keeps its own copy.
     *
     * @param bytes address of 32 bytes.
     * @return the key for the other methods, or 0 if OpenSSL has failed.
     */
    public static native long newKey(long bytes);

    /**
     * Erases a key and frees its memory.
     *
     * @param key from {@link #newKey}, or 0.
     */
    public static native void freeKey(long key);

    /**
     * Writes the encrypted contents and the tag of a message.
     *
     * @param key      from {@link #newKey}.
     * @param contents address of the plain contents.
     * @param length   of the contents, ≥ 0.
     * @param message  address of the nonce.
     * @return false if OpenSSL has failed. The message must then not be sent.
     */
    public static native boolean encrypt(long key, long contents, int length, long message);

    /**
     * Decrypts the contents of a message, and checks its tag.
     *
     * @param key      from {@link #newKey}.
     * @param message  address of the nonce.
     * @param length   of the contents, ≥ 0.
     * @param contents address that receives the plain contents.
     * @return false if the tag does not match. The plain contents are zeros then.
     */
    public static native boolean decrypt(long key, long message, int length, long contents);
}
