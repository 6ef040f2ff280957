package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.venation.security.internal.OwnCertificate;
import java.security.PrivateKey;
import java.security.Signature;
import org.junit.jupiter.api.Test;

/** Compares the signatures of handshakes with those of the JDK. */
final class HandshakeKeyTest {
    private static Signature signer(final PrivateKey key) throws Exception {
        final Signature signer = Signature.getInstance("Ed25519");
        signer.initSign(key);
        return signer;
    }

    @Test
    void shouldSignLikeTheJdkAndLeaveOtherKeysToIt() throws Exception {
        final NodeKey key = NodeKey.generate();
        final Signature handshake = signer(new OwnCertificate(key).getPrivateKey("node"));
        final Signature jdk = signer(key.privateKey());

        assertEquals("SunEC", jdk.getProvider().getName());
        assertNotEquals(jdk.getProvider(), handshake.getProvider());
        for (byte round = 0; round < 3; round++) {
            for (final Signature signer : new Signature[] {handshake, jdk}) {
                signer.update(round);
                signer.update(new byte[] {1, 2, 3, 4}, 1, round);
            }
            assertArrayEquals(jdk.sign(), handshake.sign());
        }
    }
}
