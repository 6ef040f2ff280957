package io.venation.host.internal.runtime;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Makes and checks the secrets of join lines. {@code Invitation} describes their layout. */
public final class InvitationSecrets {
    public static final int SECRET_LENGTH = 20;

    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final String ALGORITHM = "HmacSHA256";

    private InvitationSecrets() {}

    public static byte[] secret(final byte[] key, final long endMs) {
        final int hour = (int) Math.ceilDiv(endMs, HOUR_MS);
        try {
            final Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            final ByteBuffer secret = ByteBuffer.allocate(SECRET_LENGTH).putInt(hour);
            mac.update(secret.array(), 0, Integer.BYTES);
            return secret.put(mac.doFinal(), 0, SECRET_LENGTH - Integer.BYTES).array();
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether a secret was made with a key and has not ended. */
    public static boolean isValid(final byte[] secret, final byte[] key, final long nowMs) {
        final long endMs = TimeUnit.HOURS.toMillis(ByteBuffer.wrap(secret).getInt());
        return nowMs <= endMs && MessageDigest.isEqual(secret, secret(key, endMs));
    }
}
