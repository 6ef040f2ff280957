package io.venation.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import javax.crypto.spec.PBEParameterSpec;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Contains the Ed25519 key of this node and its certificates. Immutable.
 *
 * <p>The first certificate is that of the key. If the key replaced another one, the old key has signed it, and the
 * certificates of the old key follow. This key also signs other data. Such data must start with bytes with which
 * neither a certificate nor a TLS handshake can start.
 */
public final class NodeKey {
    private static final String ALIAS = "node";
    public static final String ALGORITHM = "Ed25519";
    private static final String STORE_TYPE = "PKCS12";
    /** The JDK's TLS accepts 8 certificates from a client. */
    private static final int CERTIFICATE_LIMIT = 8;

    /**
     * A PKCS#12 file with an empty password and an empty list of certificates. The list and the checksum take 1 iteration of
     * the key derivation. The default of 10,000 slows down attacks on a password, and this file has none. The JDK keeps both
     * numbers when it stores the file again.
     */
    private static final byte[] OPEN_STORE = HexFormat.of()
            .parseHex("3081eb0201033081a306092a864886f70d010701a0819504819230818f30818c06092a864886f70d010706a07f30"
                    + "7d020100307806092a864886f70d010701305906092a864886f70d01050d304c302b06092a864886f70d01050c30"
                    + "1e04080000000000000000020101020120300c06082a864886f70d02090500301d060960864801650304012a0410"
                    + "000000000000000000000000000000008010e09424fe78079e0453a285c8f69d13d430403031300d060960864801"
                    + "650304020105000420f6476d332524cfa62110164cfa96439455adf8570d63e1c3d439f5fa5124ba9e0408000000"
                    + "0000000000020101");

    private static final KeyStore.PasswordProtection OPEN_ENTRY = new KeyStore.PasswordProtection(
            new char[0], "PBEWithHmacSHA256AndAES_256", new PBEParameterSpec(new byte[20], 1));

    private final NodeId id;
    private final PrivateKey privateKey;
    private final X509Certificate[] certificates;

    private NodeKey(final PrivateKey privateKey, final X509Certificate[] certificates) {
        this.id = NodeId.of(certificates[0].getPublicKey());
        this.privateKey = privateKey;
        this.certificates = certificates;
    }

    /** Makes a new key, which signs its own certificate. */
    static NodeKey generate() throws IOException {
        final KeyPair pair = newPair();
        return certified(pair, pair.getPublic(), pair.getPrivate());
    }

    /** Makes a key that replaces this one. This key signs it. */
    NodeKey successor() throws IOException {
        return certified(newPair(), certificates[0].getPublicKey(), privateKey, certificates);
    }

    private static KeyPair newPair() throws IOException {
        try {
            return KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
        } catch (final GeneralSecurityException e) {
            throw new IOException("cannot make a key: " + e.getMessage(), e);
        }
    }

    private static NodeKey certified(
            final KeyPair pair,
            final PublicKey issuer,
            final PrivateKey issuerKey,
            final X509Certificate... issuerCertificates)
            throws IOException {
        try {
            final X509Certificate certificate = NodeCertificate.make(pair.getPublic(), issuer, issuerKey);
            return new NodeKey(
                    pair.getPrivate(),
                    Stream.concat(Stream.of(certificate), Arrays.stream(issuerCertificates))
                            .limit(CERTIFICATE_LIMIT)
                            .toArray(X509Certificate[]::new));
        } catch (final GeneralSecurityException e) {
            throw new IOException("cannot sign a certificate: " + e.getMessage(), e);
        }
    }

    /**
     * Reads a PKCS#12 file.
     *
     * @throws WrongPasswordException if the password is wrong.
     * @throws IOException            if the file is damaged.
     */
    static NodeKey read(final byte[] file, final char[] password) throws IOException {
        try {
            final KeyStore store = KeyStore.getInstance(STORE_TYPE);
            store.load(new ByteArrayInputStream(file), password);
            if (store.getKey(ALIAS, password) instanceof final PrivateKey key) {
                return new NodeKey(
                        key,
                        Arrays.stream(store.getCertificateChain(ALIAS))
                                .map(X509Certificate.class::cast)
                                .toArray(X509Certificate[]::new));
            }
            throw new IOException("contains no key of a node");
        } catch (final UnrecoverableKeyException e) {
            throw new WrongPasswordException(e);
        } catch (final IOException e) {
            throw e.getCause() instanceof UnrecoverableKeyException ? new WrongPasswordException(e) : e;
        } catch (final GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("contains no valid key: " + e.getMessage(), e);
        }
    }

    /** Returns the contents of a PKCS#12 file. */
    byte[] write(final char[] password) throws IOException {
        try {
            final KeyStore store = KeyStore.getInstance(STORE_TYPE);
            final boolean isOpen = password.length == 0;
            store.load(isOpen ? new ByteArrayInputStream(OPEN_STORE) : null, password);
            store.setEntry(
                    ALIAS,
                    new KeyStore.PrivateKeyEntry(privateKey, certificates),
                    isOpen ? OPEN_ENTRY : new KeyStore.PasswordProtection(password));
            final ByteArrayOutputStream file = new ByteArrayOutputStream();
            store.store(file, password);
            return file.toByteArray();
        } catch (final GeneralSecurityException e) {
            throw new IOException("cannot encrypt the key: " + e.getMessage(), e);
        }
    }

    /** Returns the id that other nodes trust. */
    public NodeId id() {
        return id;
    }

    /**
     * Returns the public key.
     *
     * @return 32 bytes.
     */
    public byte[] publicKey() {
        return NodeId.bytes(certificates[0].getPublicKey());
    }

    /**
     * Signs data.
     *
     * @param data to sign. No certificate and no TLS handshake may start with its first bytes. Otherwise an attacker could
     *             use the signature there.
     * @return an Ed25519 signature, 64 bytes.
     */
    public byte[] sign(final byte[] data) {
        final byte[] seed = ((EdECPrivateKey) privateKey).getBytes().orElseThrow();
        final byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(seed, 0, publicKey(), 0, data, 0, data.length, signature, 0);
        return signature;
    }

    PrivateKey privateKey() {
        return privateKey;
    }

    public X509Certificate[] certificates() {
        return certificates.clone();
    }

    /** Returns the id, not the key. */
    @Override
    public String toString() {
        return "node " + id;
    }
}
