package io.venation.security;

import static io.venation.security.DatagramLayout.NONCE_LENGTH;
import static io.venation.security.DatagramLayout.TAG_LENGTH;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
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
    public void encrypt(final ByteBuffer contents, final ByteBuffer datagram) {
        final Copies copies = COPIES.get();
        final int length = contents.remaining();
        datagram.get(0, copies.input, 0, NONCE_LENGTH);
        contents.get(contents.position(), copies.input, NONCE_LENGTH, length);
        try {
            datagram.put(NONCE_LENGTH, copies.output, 0, apply(Cipher.ENCRYPT_MODE, copies, length));
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt a datagram", e);
        }
    }

    @Override
    public boolean decrypt(final ByteBuffer datagram, final int length, final ByteBuffer contents) {
        final Copies copies = COPIES.get();
        datagram.get(0, copies.input, 0, length + DatagramLayout.OVERHEAD);
        try {
            contents.put(0, copies.output, 0, apply(Cipher.DECRYPT_MODE, copies, length + TAG_LENGTH));
            return true;
        } catch (final GeneralSecurityException _) {
            return false;
        }
    }

    /** Encrypts or decrypts the input, which follows its nonce. Returns the length of the output. */
    private int apply(final int mode, final Copies copies, final int inputLength) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_LENGTH, copies.input, 0, NONCE_LENGTH));
        return cipher.doFinal(copies.input, NONCE_LENGTH, inputLength, copies.output, 0);
    }
}
