package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.security.internal.PeerCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Presents certificates. TLS proves only that the peer has the key of the first one. */
final class PeerCheckTest {
    private final NodeKey key = NodeKey.generate();

    PeerCheckTest() throws IOException {}

    private static PeerCheck trusting(final NodeKey trusted) {
        final TrustedNode node = new TrustedNode("site-a", trusted.id(), List.of(), "");
        return new PeerCheck(TrustedNodes.parse("").with(node), null, false);
    }

    private static void assertAccepted(final PeerCheck check, final X509Certificate... chain) throws Exception {
        check.checkClientTrusted(chain, "");
        assertEquals("site-a", check.node().name());
    }

    private static void assertRefused(final PeerCheck check, final X509Certificate... chain) {
        assertThrows(CertificateException.class, () -> check.checkClientTrusted(chain, ""));
        assertThrows(CertificateException.class, () -> check.checkServerTrusted(chain, ""));
        assertNull(check.node());
    }

    /** The certificate of a trusted node is public, so anyone can append it to another one. */
    @Test
    void shouldRefuseAKeyThatTheTrustedOneHasNotSigned() throws Exception {
        final NodeKey stranger = NodeKey.generate();
        final X509Certificate trusted = key.certificates()[0];
        final X509Certificate forged = NodeCertificate.make(
                stranger.certificates()[0].getPublicKey(), trusted.getPublicKey(), stranger.privateKey());
        assertRefused(trusting(key), stranger.certificates()[0], trusted);
        assertRefused(trusting(key), forged, trusted);
        assertRefused(trusting(key), forged, key.successor().certificates()[0], trusted);
        assertAccepted(trusting(key), key.successor().successor().certificates());
    }

    @Test
    void shouldRefuseTheOldKeyAfterTheNewOneIsRecorded() throws Exception {
        final NodeKey next = key.successor();
        assertRefused(trusting(next), key.certificates());
        assertRefused(trusting(next), key.successor().certificates()); // a thief of the old key has signed another one
        assertAccepted(trusting(next), next.certificates());
    }

    @Test
    void shouldRefuseARemovedKeyThatTheTrustedOneHasSigned() throws Exception {
        final NodeKey next = key.successor();
        final TrustedNodes trusted = TrustedNodes.parse("")
                .with(new TrustedNode("site-a", key.id(), List.of(), ""))
                .and(List.of(), Set.of(next.id()));
        assertRefused(new PeerCheck(trusted, null, true), next.certificates());
        assertRefused(new PeerCheck(trusted, null, false), next.successor().certificates());
    }

    @Test
    void shouldIgnoreNamesAndDates() throws Exception {
        final String text = new String(key.certificates()[0].getEncoded(), StandardCharsets.ISO_8859_1)
                .replace("99991231", "19991231")
                .replace(key.id().toString(), NodeKey.generate().id().toString());
        final X509Certificate expired = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1)));
        assertThrows(CertificateExpiredException.class, expired::checkValidity);
        assertAccepted(trusting(key), expired);
    }
}
