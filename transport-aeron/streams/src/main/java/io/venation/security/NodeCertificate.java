package io.venation.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/**
 * Makes the X.509 certificates that TLS needs, because the JDK has no public class for this. All parts have a fixed
 * length (RFC 5280, version 1, and RFC 8410):
 *
 * <pre>
 *   offset  length
 *        0       4  start of the certificate
 *        4     255  signed contents: 13 bytes, issuer 82, dates 34, subject 82, key 44
 *      259      10  algorithm and start of the signature
 *      269      64  Ed25519 signature of the contents
 * </pre>
 *
 * <p>The names are node ids. The JDK uses them to put the certificates of a key file in order.
 */
final class NodeCertificate {
    private static final String ED25519 = "300506032b6570";
    private static final byte[] START = HexFormat.of().parseHex("30820149" + "3081fc" + "020101" + ED25519);
    private static final byte[] NAME = HexFormat.of().parseHex("3050" + "314e" + "304c" + "0603550403" + "0c45");
    /** From 1970 to the end of 9999, which means that the certificate does not expire. */
    private static final byte[] DATES =
            HexFormat.of().parseHex("3020" + "170d3730303130313030303030305a" + "180f39393939313233313233353935395a");

    private static final byte[] SIGNATURE = HexFormat.of().parseHex(ED25519 + "034100");
    private static final int CONTENTS_OFFSET = 4;
    private static final int CONTENTS_LENGTH = 255;
    private static final int LENGTH = 333;

    private NodeCertificate() {}

    /** Returns the certificate of a key, which the same or another node signs. */
    static X509Certificate make(final PublicKey key, final PublicKey issuer, final PrivateKey issuerKey)
            throws GeneralSecurityException {
        final ByteBuffer certificate = ByteBuffer.allocate(LENGTH)
                .put(START)
                .put(NAME)
                .put(NodeId.of(issuer).toString().getBytes(US_ASCII))
                .put(DATES)
                .put(NAME)
                .put(NodeId.of(key).toString().getBytes(US_ASCII))
                .put(key.getEncoded());
        final Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(issuerKey);
        signature.update(certificate.array(), CONTENTS_OFFSET, CONTENTS_LENGTH);
        certificate.put(SIGNATURE).put(signature.sign());
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate.array()));
    }
}
