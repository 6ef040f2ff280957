package io.venation.security.internal;

import static io.venation.security.internal.DatagramLayout.NONCE_LENGTH;
import static io.venation.security.internal.DatagramLayout.TAG_LENGTH;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts with the JDK's provider, on systems without OpenSSL and libgcrypt. It copies each datagram into an array, because the JDK is faster
 * there than in a direct buffer. The JDK allocates about 900 bytes for each datagram.
 */
final class JdkAesGcm implements AesGcm {
    private static final ThreadLocal<Copies> COPIES = ThreadLocal.withInitial(
            () -> new Copies(new byte[DatagramLayout.DATAGRAM_LIMIT], new byte[DatagramLayout.DATAGRAM_LIMIT]));

    private final SecretKey key;
    private final Cipher cipher;
    /** Of the next datagram of a run. */
    private final byte[] nonce = new byte[NONCE_LENGTH];

    private record Copies(byte[] input, byte[] output) {}

    JdkAesGcm(final byte[] bytes) {
        key = new SecretKeySpec(bytes, "AES");
        try {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    @Override
    public void encrypt(
            final ByteBuffer contents,
            final int contentsOffset,
            final int length,
            final int count,
            final ByteBuffer datagrams,
            final int offset) {
        final Copies copies = COPIES.get();
        datagrams.get(offset, copies.input, 0, NONCE_LENGTH);
        for (int i = 0; i < count; i++) {
            final int datagramOffset = offset + i * (length + DatagramLayout.OVERHEAD);
            contents.get(contentsOffset + i * length, copies.input, NONCE_LENGTH, length);
            datagrams.put(datagramOffset, copies.input, 0, NONCE_LENGTH);
            try {
                datagrams.put(
                        datagramOffset + NONCE_LENGTH, copies.output, 0, apply(Cipher.ENCRYPT_MODE, copies, length));
            } catch (final GeneralSecurityException e) {
                throw new IllegalStateException("cannot encrypt a datagram", e);
            }
            incrementCounter(copies.input);
        }
    }

    @Override
    public int decrypt(
            final ByteBuffer datagrams,
            final int offset,
            final int length,
            final int count,
            final ByteBuffer contents,
            final int contentsOffset) {
        final Copies copies = COPIES.get();
        final int datagramLength = length + DatagramLayout.OVERHEAD;
        datagrams.get(offset, nonce);
        for (int i = 0; i < count; i++) {
            datagrams.get(offset + i * datagramLength, copies.input, 0, datagramLength);
            if (!Arrays.equals(nonce, 0, NONCE_LENGTH, copies.input, 0, NONCE_LENGTH)) {
                return i;
            }
            try {
                contents.put(
                        contentsOffset + i * length,
                        copies.output,
                        0,
                        apply(Cipher.DECRYPT_MODE, copies, length + TAG_LENGTH));
            } catch (final GeneralSecurityException _) {
                return i;
            }
            incrementCounter(nonce);
        }
        return count;
    }

    private static void incrementCounter(final byte[] nonce) {
        int index = DatagramLayout.COUNTER_OFFSET;
        while (index < NONCE_LENGTH && ++nonce[index] == 0) {
            index++;
        }
    }

    /** Encrypts or decrypts the input, which follows its nonce. Returns the length of the output. */
    private int apply(final int mode, final Copies copies, final int inputLength) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_LENGTH, copies.input, 0, NONCE_LENGTH));
        return cipher.doFinal(copies.input, NONCE_LENGTH, inputLength, copies.output, 0);
    }
}
