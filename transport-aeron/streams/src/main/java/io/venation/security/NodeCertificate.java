package io.venation.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V1TBSCertificateGenerator;

/**
 * Makes the X.509 certificates that TLS needs (RFC 5280, version 1, and RFC 8410), because the JDK has no public class
 * for this. The names are node ids. The JDK uses them to put the certificates of a key file in order.
 */
final class NodeCertificate {
    private NodeCertificate() {}

    /** Returns the certificate of a key, which the same or another node signs. */
    static X509Certificate make(final PublicKey key, final PublicKey issuer, final PrivateKey issuerKey)
            throws GeneralSecurityException, IOException {
        final SubjectPublicKeyInfo keyInfo = SubjectPublicKeyInfo.getInstance(key.getEncoded());
        final V1TBSCertificateGenerator fields = new V1TBSCertificateGenerator();
        fields.setSerialNumber(new ASN1Integer(1));
        fields.setSignature(keyInfo.getAlgorithm()); // Ed25519 has one identifier for keys and signatures
        fields.setIssuer(name(issuer));
        fields.setStartDate(new Time(new DERUTCTime("700101000000Z")));
        fields.setEndDate(new Time(new DERGeneralizedTime("99991231235959Z"))); // means that it does not expire
        fields.setSubject(name(key));
        fields.setSubjectPublicKeyInfo(keyInfo);
        final TBSCertificate contents = fields.generateTBSCertificate();
        final Signature signature = Signature.getInstance(NodeKey.ALGORITHM);
        signature.initSign(issuerKey);
        signature.update(contents.getEncoded());
        final Certificate certificate =
                new Certificate(contents, keyInfo.getAlgorithm(), new DERBitString(signature.sign()));
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(certificate.getEncoded()));
    }

    private static X500Name name(final PublicKey key) {
        return new X500Name(
                new RDN[] {new RDN(BCStyle.CN, new DERUTF8String(NodeId.of(key).toString()))});
    }
}
