package io.venation.security.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.nativehash.internal.NativeLibrary;
import io.venation.nativehash.internal.SystemCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

/** Compares all implementations with BouncyCastle. */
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

    /** The library is null for the JDK's provider. */
    private AesGcm cipher(final SystemCipher library) {
        assumeTrue(library == null || library.isAvailable(), "skipped: this system lacks " + library);
        return library == null ? new JdkAesGcm(key) : new SystemAesGcm(library, key);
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
    @NullSource
    @EnumSource
    void shouldMatchBouncyCastle(final SystemCipher library) throws Exception {
        final AesGcm sender = cipher(library);
        final AesGcm receiver = cipher(library);
        for (final int length : IntStream.concat(IntStream.range(0, 600), IntStream.of(1_408, 1_440, 12_480, 65_472))
                .toArray()) {
            final String context = "seed=" + SEED + " length=" + length;
            final byte[] plain = bytes(length + DatagramLayout.OVERHEAD + GUARD_LENGTH);
            final ByteBuffer datagram = direct(plain).put(12, new byte[length]);
            sender.encrypt(direct(plain), 12, length, 1, datagram, 0);
            final byte[] encrypted = expected(plain, length);
            assertArrayEquals(encrypted, array(datagram), context);

            final byte[] forged = encrypted.clone();
            forged[random.nextInt(length + DatagramLayout.OVERHEAD)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            final byte[] received = new byte[length + GUARD_LENGTH];
            Arrays.fill(received, length, received.length, (byte) 1);
            final ByteBuffer contents = direct(received);
            assertEquals(0, receiver.decrypt(direct(forged), 0, length, 1, contents, 0), context);
            assertArrayEquals(received, array(contents), context);

            assertEquals(1, receiver.decrypt(datagram, 0, length, 1, contents, 0), context);
            System.arraycopy(plain, 12, received, 0, length);
            assertArrayEquals(received, array(contents), context);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheNativeCodeInsideTheBuffer(final SystemCipher library) {
        final AesGcm cipher = cipher(library);
        final ByteBuffer datagram = ByteBuffer.allocateDirect(100);
        final int tooLong = 100 - DatagramLayout.OVERHEAD + 1;
        final ByteBuffer contents = ByteBuffer.allocateDirect(tooLong);
        final int[][] offsetLengthCount = {
            {0, tooLong, 1},
            {0, -1, 1},
            {0, Integer.MAX_VALUE, 1},
            {0, 23, 2},
            {-1, 1, 1},
            {72, 1, 1},
            {0, 1, -1},
            {0, -29, -1}
        };
        for (final int[] run : offsetLengthCount) {
            assertThrows(
                    IndexOutOfBoundsException.class,
                    () -> cipher.encrypt(contents, 0, run[1], run[2], datagram, run[0]));
            assertThrows(
                    IndexOutOfBoundsException.class,
                    () -> cipher.decrypt(datagram, run[0], run[1], run[2], contents, 0));
        }
        assertThrows(IndexOutOfBoundsException.class, () -> cipher.decrypt(datagram, 0, 1, 2, contents.limit(1), 0));
        assertThrows(IndexOutOfBoundsException.class, () -> cipher.decrypt(datagram, 0, 1, 1, contents, 1));
        assertThrows(
                IllegalArgumentException.class, () -> cipher.encrypt(contents, 0, 1, 1, ByteBuffer.allocate(100), 0));
        assertThrows(
                IllegalArgumentException.class, () -> cipher.encrypt(ByteBuffer.allocate(1), 0, 1, 1, datagram, 0));
        assertThrows(
                IllegalArgumentException.class, () -> cipher.decrypt(datagram, 0, 1, 1, ByteBuffer.allocate(1), 0));
        cipher.free();
        assertThrows(IllegalStateException.class, () -> cipher.decrypt(datagram, 0, 1, 1, contents, 0));
    }

    /** The counter carries into its third byte within the run. */
    @ParameterizedTest
    @NullSource
    @EnumSource
    void shouldEncryptARunAsSingleDatagrams(final SystemCipher library) throws Exception {
        final int length = 100;
        final int stride = length + DatagramLayout.OVERHEAD;
        final int count = 5;
        final long counter = 0xfffe;
        final AesGcm cipher = cipher(library);
        final byte[] plain = bytes(count * length);
        final ByteBuffer run = DatagramCipher.newBuffer().putInt(3, 7).putLong(3 + 4, counter);
        cipher.encrypt(direct(plain), 0, length, count, run, 3);
        for (int i = 0; i < count; i++) {
            final ByteBuffer single = ByteBuffer.allocate(stride).order(ByteOrder.LITTLE_ENDIAN);
            single.putInt(7).putLong(counter + i).put(plain, i * length, length);
            assertArrayEquals(expected(single.array(), length), array(run.slice(3 + i * stride, stride)));
        }
        final ByteBuffer contents = ByteBuffer.allocateDirect(plain.length);
        assertEquals(count, cipher.decrypt(run, 3, length, count, contents, 0));
        assertArrayEquals(plain, array(contents));

        run.put(3 + 3 * stride, run, 3 + 4 * stride, stride); // genuine, but not the next one
        assertEquals(3, cipher.decrypt(run, 3, length, count, contents, 0));
        run.put(3 + stride + 20, (byte) ~run.get(3 + stride + 20));
        final ByteBuffer cut = ByteBuffer.allocateDirect(plain.length);
        assertEquals(1, cipher.decrypt(run, 3, length, count, cut, 0));
        assertArrayEquals(Arrays.copyOf(Arrays.copyOf(plain, length), plain.length), array(cut));
    }

    @ParameterizedTest
    @CsvSource({"OPENSSL,libssl3", "LIBGCRYPT,libgcrypt20"})
    void shouldUseALibraryIfDebianHasIt(final SystemCipher library, final String name) throws IOException {
        final Path release = Path.of("/etc/debian_version");
        assumeTrue(
                NativeLibrary.isAvailable()
                        && Files.exists(Path.of("/usr/share/doc", name))
                        && Files.readString(release).matches("(?s)1[2-9][.].*"),
                "skipped: no native kernels, or no package " + name + " of Debian 12 or newer");
        assertTrue(library.isAvailable());
        assertInstanceOf(SystemAesGcm.class, AesGcm.of(key));
        System.setProperty(AesGcm.PROPERTY, library.name().toLowerCase(Locale.ROOT));
        assertEquals(library, AesGcm.library());
    }

    @Test
    void shouldUseTheJdkOnRequest() {
        System.setProperty(AesGcm.PROPERTY, "jdk");
        assertInstanceOf(JdkAesGcm.class, AesGcm.of(key));
    }

    @Test
    void shouldRefuseAnUnknownLibrary() {
        System.setProperty(AesGcm.PROPERTY, "nettle");
        assertEquals(
                "-Dvenation.cipher=nettle: must be jdk, or openssl or libgcrypt if that library and the native kernels are installed",
                assertThrows(IllegalArgumentException.class, DatagramKeys::new).getMessage());
    }

    @AfterEach
    void clearProperty() {
        System.clearProperty(AesGcm.PROPERTY);
    }
}
