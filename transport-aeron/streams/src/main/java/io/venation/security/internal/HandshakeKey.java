package io.venation.security.internal;

import io.venation.security.NodeKey;
import java.io.ByteArrayOutputStream;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.util.Map;

/**
 * Lets the JDK's TLS sign with BouncyCastle's Ed25519. The JDK's own signatures would take a third of the processor time of a
 * handshake, and any stranger can make a listener sign.
 *
 * <p>TLS selects the first provider that accepts the key. This class therefore adds a provider to the end of the JVM's list. The provider
 * accepts no other key, so it changes nothing for other code. No other provider accepts this key, because it has no encoding. Thread-safe.
 */
@SuppressWarnings("serial") // a PrivateKey is Serializable, but this one must not be written
final class HandshakeKey implements PrivateKey {
    static {
        Security.addProvider(new SignerProvider());
    }

    private final NodeKey key;

    HandshakeKey(final NodeKey key) {
        this.key = key;
    }

    @Override
    public String getAlgorithm() {
        return "EdDSA";
    }

    @Override
    public String getFormat() {
        return null;
    }

    @Override
    public byte[] getEncoded() {
        return null;
    }

    private static final class SignerProvider extends Provider {
        SignerProvider() {
            // Each class loader needs its own provider, and the JVM ignores a second one with the same name.
            super("Venation-" + System.identityHashCode(HandshakeKey.class), "1", "Ed25519 for the keys of nodes");
            final Map<String, String> attributes = Map.of("SupportedKeyClasses", HandshakeKey.class.getName());
            putService(new Service(this, "Signature", NodeKey.ALGORITHM, Signer.class.getName(), null, attributes) {
                @Override
                public Object newInstance(final Object parameter) {
                    return new Signer();
                }
            });
        }
    }

    /** Collects the data, because Ed25519 reads it twice. One thread. */
    private static final class Signer extends SignatureSpi {
        private static final String ONLY_SIGNS = "this provider only signs with the key of a node";

        private final ByteArrayOutputStream data = new ByteArrayOutputStream();
        private NodeKey key;

        @Override
        protected void engineInitSign(final PrivateKey privateKey) throws InvalidKeyException {
            if (!(privateKey instanceof final HandshakeKey handshakeKey)) {
                throw new InvalidKeyException(ONLY_SIGNS);
            }
            key = handshakeKey.key;
            data.reset();
        }

        @Override
        protected void engineUpdate(final byte value) {
            data.write(value);
        }

        @Override
        protected void engineUpdate(final byte[] bytes, final int offset, final int length) {
            data.write(bytes, offset, length);
        }

        @Override
        protected byte[] engineSign() {
            final byte[] signature = key.sign(data.toByteArray());
            data.reset();
            return signature;
        }

        @Override
        protected void engineInitVerify(final PublicKey publicKey) throws InvalidKeyException {
            throw new InvalidKeyException(ONLY_SIGNS);
        }

        @Override
        protected boolean engineVerify(final byte[] signature) throws SignatureException {
            throw new SignatureException(ONLY_SIGNS);
        }

        @Override
        @Deprecated
        protected void engineSetParameter(final String name, final Object value) {
            throw new InvalidParameterException(name);
        }

        @Override
        @Deprecated
        protected Object engineGetParameter(final String name) {
            throw new InvalidParameterException(name);
        }
    }
}
