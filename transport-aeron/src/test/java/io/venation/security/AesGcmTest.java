package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.nativehash.LibCrypto;
import io.venation.nativehash.NativeLibrary;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares both implementations with BouncyCastle. */
final class AesGcmTest {
    private static final long SEED = 14;
    private static final int GUARD_LENGTH = 32;

    private final Random random = new Random(SEED);
    private final byte[] key = bytes(DatagramLayout.KEY_LENGTH);

    private byte[] bytes(final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private AesGcm cipher(final boolean isOpenSsl) {
        assumeTrue(!isOpenSsl || LibCrypto.isAvailable(), "skipped: this system has no OpenSSL");
        return isOpenSsl ? new OpenSslAesGcm(key) : new JdkAesGcm(key);
    }

    private static ByteBuffer direct(final byte[] bytes) {
        return ByteBuffer.allocateDirect(bytes.length).put(0, bytes);
    }

    private static byte[] array(final ByteBuffer buffer) {
        final byte[] bytes = new byte[buffer.limit()];
        buffer.get(0, bytes);
        return bytes;
    }

    /** Returns a copy with encrypted contents and a tag. Nonce and guard bytes stay. */
    private byte[] expected(final byte[] datagram, final int length) throws InvalidCipherTextException {
        final GCMModeCipher gcm = GCMBlockCipher.newInstance(AESEngine.newInstance());
        gcm.init(true, new AEADParameters(new KeyParameter(key), 128, Arrays.copyOf(datagram, 12)));
        final byte[] expected = datagram.clone();
        gcm.doFinal(expected, 12 + gcm.processBytes(datagram, 12, length, expected, 12));
        return expected;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMatchBouncyCastle(final boolean isOpenSsl) throws Exception {
        final AesGcm sender = cipher(isOpenSsl);
        final AesGcm receiver = cipher(isOpenSsl);
        for (final int length : IntStream.concat(IntStream.range(0, 600), IntStream.of(1_408, 1_440, 12_480, 65_472))
                .toArray()) {
            final String context = "seed=" + SEED + " length=" + length;
            final byte[] plain = bytes(length + DatagramLayout.OVERHEAD + GUARD_LENGTH);
            final ByteBuffer datagram = direct(plain).put(12, new byte[length]);
            sender.encrypt(direct(plain).position(12).limit(12 + length), datagram);
            final byte[] encrypted = expected(plain, length);
            assertArrayEquals(encrypted, array(datagram), context);

            final byte[] forged = encrypted.clone();
            forged[random.nextInt(length + DatagramLayout.OVERHEAD)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            final byte[] received = new byte[length + GUARD_LENGTH];
            Arrays.fill(received, length, received.length, (byte) 1);
            final ByteBuffer contents = direct(received);
            assertFalse(receiver.decrypt(direct(forged), length, contents), context);
            assertArrayEquals(received, array(contents), context);

            assertTrue(receiver.decrypt(datagram, length, contents), context);
            System.arraycopy(plain, 12, received, 0, length);
            assertArrayEquals(received, array(contents), context);
        }
    }

    @Test
    void shouldKeepTheNativeCodeInsideTheBuffer() {
        final AesGcm cipher = cipher(true);
        final ByteBuffer datagram = ByteBuffer.allocateDirect(100);
        final int tooLong = 100 - DatagramLayout.OVERHEAD + 1;
        final ByteBuffer contents = ByteBuffer.allocateDirect(tooLong);
        assertThrows(IndexOutOfBoundsException.class, () -> cipher.encrypt(contents, datagram));
        for (final int length : new int[] {-1, tooLong, Integer.MAX_VALUE}) {
            assertThrows(IndexOutOfBoundsException.class, () -> cipher.decrypt(datagram, length, contents));
        }
        assertThrows(IndexOutOfBoundsException.class, () -> cipher.decrypt(datagram, 2, contents.limit(1)));
        assertThrows(IllegalArgumentException.class, () -> cipher.encrypt(contents, ByteBuffer.allocate(100)));
        assertThrows(IllegalArgumentException.class, () -> cipher.encrypt(ByteBuffer.allocate(1), datagram));
        assertThrows(IllegalArgumentException.class, () -> cipher.decrypt(datagram, 1, ByteBuffer.allocate(1)));
        cipher.free();
        assertThrows(IllegalStateException.class, () -> cipher.decrypt(datagram, 1, contents));
    }

    @Test
    void shouldUseOpenSslIfDebianHasIt() {
        assumeTrue(
                NativeLibrary.isAvailable() && Files.exists(Path.of("/usr/share/doc/libssl3")),
                "skipped: no native kernels, or no package libssl3");
        assertEquals(OpenSslAesGcm.class, AesGcm.of(key).getClass());
    }

    @Test
    void shouldUseTheJdkOnRequest() {
        System.setProperty(AesGcm.JDK_PROPERTY, "true");
        try {
            assertInstanceOf(JdkAesGcm.class, AesGcm.of(key));
        } finally {
            System.clearProperty(AesGcm.JDK_PROPERTY);
        }
    }
}
