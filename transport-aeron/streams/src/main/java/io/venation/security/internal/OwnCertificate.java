package io.venation.security.internal;

import io.venation.security.NodeKey;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/** Presents the certificates of this node in TLS handshakes. Thread-safe. */
public final class OwnCertificate extends X509ExtendedKeyManager {
    private static final String ALIAS = "node";

    private final NodeKey key;

    public OwnCertificate(final NodeKey key) {
        this.key = key;
    }

    @Override
    public String chooseClientAlias(final String[] types, final Principal[] issuers, final Socket socket) {
        return ALIAS;
    }

    @Override
    public String chooseServerAlias(final String type, final Principal[] issuers, final Socket socket) {
        return ALIAS;
    }

    @Override
    public String chooseEngineClientAlias(final String[] types, final Principal[] issuers, final SSLEngine engine) {
        return ALIAS;
    }

    @Override
    public String chooseEngineServerAlias(final String type, final Principal[] issuers, final SSLEngine engine) {
        return ALIAS;
    }

    @Override
    public String[] getClientAliases(final String type, final Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(final String type, final Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(final String alias) {
        return key.certificates();
    }

    @Override
    public PrivateKey getPrivateKey(final String alias) {
        return new HandshakeKey(key);
    }
}
