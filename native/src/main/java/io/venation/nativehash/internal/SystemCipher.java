package io.venation.nativehash.internal;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Calls AES-256-GCM of a library of the system. Such a library is fast from the first call, and allocates nothing in the heap.
 *
 * <p>A message is a nonce of 12 bytes, the encrypted contents, and a tag of 16 bytes. The plain contents must not overlap it.
 *
 * <p>Check {@link #isAvailable()} before all other calls. <b>The caller checks the addresses.</b> A wrong address crashes the JVM.
 * Any thread may call these methods, but only one at a time for each key.
 */
public enum SystemCipher {
    /** OpenSSL 3 or 1.1.1. */
    OPENSSL(
            List.of("libcrypto.so.3", "libcrypto.so.1.1"),
            "OPENSSL_init_crypto",
            "ERR_clear_error",
            "EVP_aes_256_gcm",
            "EVP_CIPHER_CTX_new",
            "EVP_CIPHER_CTX_free",
            "EVP_CIPHER_CTX_ctrl",
            "EVP_CipherInit_ex",
            "EVP_CipherUpdate",
            "EVP_CipherFinal_ex"),

    /** libgcrypt 1.10 or newer. Unlike OpenSSL, it uses VAES on processors without AVX-512. */
    LIBGCRYPT(
            List.of("libgcrypt.so.20"),
            "gcry_check_version",
            "gcry_cipher_open",
            "gcry_cipher_close",
            "gcry_cipher_setkey",
            "gcry_cipher_setiv",
            "gcry_cipher_encrypt",
            "gcry_cipher_decrypt",
            "gcry_cipher_gettag",
            "gcry_cipher_checktag");

    private static final int KEY_LENGTH = 32;

    /** Test case 14 of the GCM specification: key, nonce and 16 bytes of contents are zeros. */
    private static final String KNOWN_ANSWER =
            "000000000000000000000000" + "cea7403d4d606b6e074ec5d3baf39d18" + "d0d1c8a799996bf0265b98b5d48ab919";

    private static final int KNOWN_LENGTH = 16;

    /** Length of the timed message, that of a datagram on Ethernet. The libraries differ most in their cost for each message. */
    private static final int TIMED_LENGTH = 1_440;

    private static final int TIMED_COUNT = 128;

    private final List<String> files;

    /** In the order in which system_cipher.c binds them. */
    private final List<String> functions;

    SystemCipher(final List<String> files, final String... functions) {
        this.files = files;
        this.functions = List.of(functions);
    }

    /** Opens the libraries when the first caller asks for one. */
    private static final class Load {
        static final List<SystemCipher> AVAILABLE = new ArrayList<>();
        static final SystemCipher FASTEST;

        static {
            SystemCipher fastest = null;
            long shortestNs = Long.MAX_VALUE;
            for (final SystemCipher library : values()) {
                if (NativeLibrary.isAvailable() && library.open() && library.givesKnownAnswer()) {
                    AVAILABLE.add(library);
                    final long ns = library.shortestNs();
                    if (ns < shortestNs) {
                        shortestNs = ns;
                        fastest = library;
                    }
                }
            }
            FASTEST = fastest;
        }
    }

    /**
     * Tells whether this library can be used. The first call opens all libraries.
     *
     * @return true if the native kernels and the library are loaded, and the result for a known input is right.
     */
    public boolean isAvailable() {
        return Load.AVAILABLE.contains(this);
    }

    /**
     * Returns the library that was fastest in a measurement at the first use. That depends on the processor and on the versions.
     *
     * @return null if no library is available.
     */
    public static SystemCipher fastest() {
        return Load.FASTEST;
    }

    private boolean open() {
        for (final String file : files) {
            try (Arena arena = Arena.ofConfined()) {
                final SymbolLookup library = SymbolLookup.libraryLookup(file, Arena.global());
                final long[] addresses = new long[functions.size()];
                for (int i = 0; i < addresses.length; i++) {
                    addresses[i] = library.findOrThrow(functions.get(i)).address();
                }
                return bind(
                        ordinal(),
                        arena.allocateFrom(ValueLayout.JAVA_LONG, addresses).address());
            } catch (final IllegalArgumentException | NoSuchElementException _) {
                // try the next file
            }
        }
        return false;
    }

    private boolean givesKnownAnswer() {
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

    /** Returns the shortest of several times, because the first calls and interrupted ones are slow. */
    private long shortestNs() {
        try (Arena arena = Arena.ofConfined()) {
            final long message = arena.allocate(2L * TIMED_LENGTH).address();
            final long contents = arena.allocate(TIMED_LENGTH).address();
            final long key = newKey(contents); // zeros, which protect nothing
            long shortestNs = Long.MAX_VALUE;
            for (int i = 0; key != 0 && i < TIMED_COUNT; i++) {
                final long startNs = System.nanoTime();
                encrypt(key, contents, TIMED_LENGTH, message);
                shortestNs = Math.min(shortestNs, System.nanoTime() - startNs);
            }
            freeKey(key);
            return shortestNs;
        }
    }

    /**
     * Prepares a key. The library keeps its own copy.
     *
     * @param bytes address of 32 bytes.
     * @return the key for the other methods, or 0 if the library has failed.
     */
    public long newKey(final long bytes) {
        return newContext(ordinal(), bytes);
    }

    /**
     * Erases a key and frees its memory.
     *
     * @param key from {@link #newKey}, or 0.
     */
    public void freeKey(final long key) {
        freeContext(ordinal(), key);
    }

    /**
     * Writes the encrypted contents and the tag of a message.
     *
     * @param key      from {@link #newKey}.
     * @param contents address of the plain contents.
     * @param length   of the contents, ≥ 0.
     * @param message  address of the nonce.
     * @return false if the library has failed. The message must then not be sent.
     */
    public boolean encrypt(final long key, final long contents, final int length, final long message) {
        return encryptRun(key, contents, length, 1, message) == 1;
    }

    /**
     * Encrypts adjacent contents into adjacent messages. Each further nonce is the one before, with its last 8 bytes increased by one as a
     * little-endian number.
     *
     * @param key      from {@link #newKey}.
     * @param contents address of the first plain contents.
     * @param length   of the contents of each message, ≥ 0.
     * @param count    of the messages.
     * @param messages address of the first nonce, which the caller has written.
     * @return the number of complete messages, which is below {@code count} if the library has failed.
     */
    public int encryptRun(final long key, final long contents, final int length, final int count, final long messages) {
        return apply(ordinal(), key, messages, contents, length, count, true);
    }

    /**
     * Decrypts the contents of a message, and checks its tag.
     *
     * @param key      from {@link #newKey}.
     * @param message  address of the nonce.
     * @param length   of the contents, ≥ 0.
     * @param contents address that receives the plain contents.
     * @return false if the tag does not match. The plain contents are zeros then.
     */
    public boolean decrypt(final long key, final long message, final int length, final long contents) {
        return decryptRun(key, message, length, 1, contents) == 1;
    }

    /**
     * Decrypts adjacent messages into adjacent contents. It ends at a message whose tag does not match, or whose nonce is not the one that
     * {@link #encryptRun} would write.
     *
     * @param key      from {@link #newKey}.
     * @param messages address of the first nonce.
     * @param length   of the contents of each message, ≥ 0.
     * @param count    of the messages.
     * @param contents address that receives the plain contents. It receives no bytes of a refused message.
     * @return the number of decrypted messages.
     */
    public int decryptRun(final long key, final long messages, final int length, final int count, final long contents) {
        return apply(ordinal(), key, messages, contents, length, count, false);
    }

    private static native boolean bind(int library, long addresses);

    private static native long newContext(int library, long key);

    private static native void freeContext(int library, long context);

    private static native int apply(
            int library, long context, long messages, long contents, int length, int count, boolean encrypts);
}
