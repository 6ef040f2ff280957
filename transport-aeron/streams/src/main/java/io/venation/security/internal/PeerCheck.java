package io.venation.security.internal;

import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts the key of a trusted node, or a key that such a node has signed to replace its own. Names and dates in
 * certificates do not count. One handshake, one thread.
 *
 * <p>In a network, a new key is a new node. Otherwise a removed member could return with its next key.
 */
public final class PeerCheck extends X509ExtendedTrustManager {
    private final TrustedNodes trusted;
    private final String expectedName;
    private final boolean admitsStrangers;
    private NodeId id;
    private TrustedNode node;

    /**
     * Creates a check.
     *
     * @param trusted         all trusted nodes.
     * @param expectedName    of the only node to accept, or null for all.
     * @param admitsStrangers whether to accept unknown nodes too, so that they can ask to join a network.
     */
    public PeerCheck(final TrustedNodes trusted, final String expectedName, final boolean admitsStrangers) {
        this.trusted = trusted;
        this.expectedName = expectedName;
        this.admitsStrangers = admitsStrangers;
    }

    /** Returns the id of the peer's key, or null if the peer has not presented one. */
    public NodeId id() {
        return id;
    }

    /** Returns the accepted node, or null. Its id is that of an old key if the peer has replaced it. */
    public TrustedNode node() {
        return node;
    }

    private void check(final X509Certificate[] certificates) throws CertificateException {
        try {
            id = NodeId.of(certificates[0].getPublicKey());
            TrustedNode found = trusted.find(id);
            for (int i = 1; found == null && i < certificates.length; i++) {
                certificates[i - 1].verify(certificates[i].getPublicKey());
                final NodeId earlier = NodeId.of(certificates[i].getPublicKey());
                found = trusted.find(earlier);
                if (trusted.isRefused(earlier) || trusted.isMember(earlier)) {
                    found = null;
                    break;
                }
            }
            if (found == null && admitsStrangers) {
                found = TrustedNode.unnamed(id, List.of(), "");
            }
            if (found != null
                    && !trusted.isRefused(id)
                    && (expectedName == null || expectedName.equals(found.name()))) {
                node = found;
                return;
            }
        } catch (final GeneralSecurityException | IllegalArgumentException e) {
            throw new CertificateException("invalid certificate of node " + id, e);
        }
        throw new CertificateException("untrusted node " + id);
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] certificates, final String type, final Socket socket)
            throws CertificateException {
        check(certificates);
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] certificates, final String type, final Socket socket)
            throws CertificateException {
        check(certificates);
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] certificates, final String type, final SSLEngine engine)
            throws CertificateException {
        check(certificates);
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] certificates, final String type, final SSLEngine engine)
            throws CertificateException {
        check(certificates);
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] certificates, final String type)
            throws CertificateException {
        check(certificates);
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] certificates, final String type)
            throws CertificateException {
        check(certificates);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
