package io.venation.security.internal;

import io.venation.tuning.internal.TypedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** Reads the certificates and keys for TLS with other programs. */
public final class PemFiles {
    private static final int LENGTH_LIMIT = 1 << 20;

    /**
     * Contains what the files had at one time.
     *
     * @param context      for either end of a connection.
     * @param certificates whose expiry matters, by file.
     * @param keys         of this end, or null.
     * @param issuers      that this end trusts, or null for those of the JDK.
     */
    public record Tls(
            SSLContext context,
            Map<Path, List<X509Certificate>> certificates,
            KeyManagerFactory keys,
            List<X509Certificate> issuers) {
        /** Returns the warnings of {@link CertificateExpiry}. They stop nothing, because the clock can be wrong. */
        public List<String> warnings(final Instant now) {
            return certificates.entrySet().stream()
                    .flatMap(
                            file -> CertificateExpiry.warnings(file.getKey().toString(), file.getValue(), now).stream())
                    .toList();
        }
    }

    private PemFiles() {}

    /**
     * Reads the files, and lets the caller poll them for changes.
     *
     * @param chainFile   the certificate, then those of its issuers; null for a client without a certificate.
     * @param keyFile     its key in PKCS #8, without a password; null if it is in the first file.
     * @param issuersFile the certificates that this end trusts, or null for those of the JDK.
     */
    public static WatchedFiles<Tls> watch(final Path chainFile, final Path keyFile, final Path issuersFile)
            throws IOException {
        final boolean watchesIssuers = issuersFile != null && Files.isRegularFile(issuersFile);
        return new WatchedFiles<>(
                Stream.of(chainFile, keyFile, issuersFile)
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList(),
                () -> read(chainFile, keyFile == null ? chainFile : keyFile, issuersFile),
                (last, lines) -> watchesIssuers ? retain(last, lines.apply(issuersFile)) : last,
                Tls::warnings);
    }

    private static Tls read(final Path chainFile, final Path keyFile, final Path issuersFile) throws IOException {
        final Map<Path, List<X509Certificate>> certificates = new LinkedHashMap<>();
        final List<X509Certificate> issuers = issuersFile == null ? null : chain(issuersFile);
        if (issuers != null) {
            // The file can still list an issuer that a newer one has replaced.
            certificates.put(
                    issuersFile, List.of(Collections.max(issuers, Comparator.comparing(X509Certificate::getNotAfter))));
        }
        KeyManagerFactory keys = null;
        if (chainFile != null) {
            certificates.put(chainFile, chain(chainFile));
            keys = keyManagers(certificates.get(chainFile).toArray(Certificate[]::new), chainFile, keyFile);
        }
        try {
            return new Tls(context(keys, issuers), certificates, keys, issuers);
        } catch (final GeneralSecurityException e) {
            throw new IOException("TLS: " + e.getMessage(), e);
        }
    }

    /** Trusts only the issuers whose blocks are still in the lines. A new context makes a client open new connections. */
    private static Tls retain(final Tls tls, final List<TypedText.Line> lines) {
        final String text = lines.stream().map(TypedText.Line::text).collect(Collectors.joining());
        try {
            final List<X509Certificate> issuers = new ArrayList<>();
            for (final X509Certificate issuer : tls.issuers) {
                final String content = Base64.getEncoder().encodeToString(issuer.getEncoded());
                if (text.contains("-----BEGIN CERTIFICATE-----" + content + "-----END CERTIFICATE-----")) {
                    issuers.add(issuer);
                }
            }
            return issuers.equals(tls.issuers)
                    ? tls
                    : new Tls(context(tls.keys, issuers), tls.certificates, tls.keys, issuers);
        } catch (final IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e); // these certificates have made a context before
        }
    }

    private static SSLContext context(final KeyManagerFactory keys, final List<X509Certificate> issuers)
            throws IOException, GeneralSecurityException {
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                keys == null ? null : keys.getKeyManagers(), issuers == null ? null : trustManagers(issuers), null);
        return context;
    }

    private static TrustManager[] trustManagers(final List<X509Certificate> issuers)
            throws IOException, GeneralSecurityException {
        final KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (final Certificate issuer : issuers) {
            store.setCertificateEntry("issuer-" + store.size(), issuer);
        }
        final TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(store);
        return managers.getTrustManagers();
    }

    private static KeyManagerFactory keyManagers(final Certificate[] chain, final Path chainFile, final Path keyFile)
            throws IOException {
        final List<byte[]> keys = read(keyFile, "PRIVATE KEY");
        if (keys.isEmpty()) {
            throw new IOException(keyFile + ": has no key in PKCS #8 without a password. Convert it: openssl pkey -in "
                    + keyFile + " -out NEW");
        }
        try {
            final PrivateKey key = KeyFactory.getInstance(
                            chain[0].getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(keys.getFirst()));
            requirePair(key, chain[0]);
            final KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            try {
                store.setKeyEntry("server", key, new char[0], chain);
            } catch (final KeyStoreException e) {
                throw new IOException(chainFile + ": each certificate must be followed by that of its issuer", e);
            }
            final KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(store, new char[0]);
            return managers;
        } catch (final GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(keyFile + ": is not the key of the first certificate in " + chainFile, e);
        }
    }

    /** Returns the content of each block with this label. */
    private static List<byte[]> read(final Path file, final String label) throws IOException {
        final String text = TypedText.read(file, LENGTH_LIMIT).stream()
                .map(TypedText.Line::text)
                .collect(Collectors.joining("\n"))
                .replace("-----BEGIN ", "\n-----BEGIN "); // joined files can lack a line end, which would hide a block
        final List<byte[]> contents = new ArrayList<>();
        try (PemReader reader = new PemReader(new StringReader(text))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                if (block.getType().equals(label)) {
                    contents.add(block.getContent());
                }
            }
        } catch (final IOException | DecoderException e) {
            throw new IOException(file + ": is not valid PEM (" + e.getMessage() + "). Copy the file again", e);
        }
        return contents;
    }

    private static List<X509Certificate> chain(final Path file) throws IOException {
        final Set<X509Certificate> chain = new LinkedHashSet<>(); // a full chain can repeat the certificate
        try {
            for (final byte[] content : read(file, "CERTIFICATE")) {
                chain.add((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(content)));
            }
        } catch (final CertificateException e) {
            throw new IOException(
                    file + ": certificate " + (chain.size() + 1) + " is malformed. Copy the file again", e);
        }
        if (chain.isEmpty()) {
            throw new IOException(
                    file + ": has no line -----BEGIN CERTIFICATE-----. Give a certificate in the format PEM");
        }
        return List.copyOf(chain);
    }

    private static void requirePair(final PrivateKey key, final Certificate certificate)
            throws GeneralSecurityException {
        final Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        if (key instanceof final RSAKey rsa && key.getAlgorithm().equals("RSASSA-PSS")) {
            signature.setParameter(Objects.requireNonNullElse(
                    rsa.getParams(), new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1)));
        }
        signature.initSign(key);
        final byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("the key belongs to another certificate");
        }
    }
}
