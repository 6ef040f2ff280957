package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeCertificateTest {
    private static final String PRIVATE_KEY = "MC4CAQAwBQYDK2VwBCIEINTuctv5E1hK1bbY8fdp+K06/nwoy/HU++CXqI9EdVhC";
    private static final String PUBLIC_KEY = "MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=";
    /** As release 0.3.0 stores it for that key. */
    private static final String CERTIFICATE = """
            MIIBSTCB/AIBATAFBgMrZXAwUDFOMEwGA1UEAwxFcHk3cC1wZHZnLXhicGUtc2FyOS04azB0LXNya20tanZtMS0zaHY3LWphdG4t
            MTEwdi04aDEyLTl6czQtd3c1MS13OTI3MCAXDTcwMDEwMTAwMDAwMFoYDzk5OTkxMjMxMjM1OTU5WjBQMU4wTAYDVQQDDEVweTdw
            LXBkdmcteGJwZS1zYXI5LThrMHQtc3JrbS1qdm0xLTNodjctamF0bi0xMTB2LThoMTItOXpzNC13dzUxLXc5MjcwKjAFBgMrZXAD
            IQAZv0QJaYTN/oVBusFn3DuWyFCGqjC2tssMXDitcDFm4TAFBgMrZXADQQAQHpg0kSD6xLqfp2UflVrmRFZHllIR84WUmm4okXMu
            iEhNGmEXQ9gmpDf2jvcao1K32XdNeP81S5Ne07YtAhQG
            """;

    @Test
    void shouldMakeTheCertificateOfTheStoredFormat() throws Exception {
        final Base64.Decoder base64 = Base64.getMimeDecoder();
        final KeyFactory factory = KeyFactory.getInstance(NodeKey.ALGORITHM);
        final PublicKey key = factory.generatePublic(new X509EncodedKeySpec(base64.decode(PUBLIC_KEY)));
        final PrivateKey signer = factory.generatePrivate(new PKCS8EncodedKeySpec(base64.decode(PRIVATE_KEY)));
        assertArrayEquals(
                base64.decode(CERTIFICATE),
                NodeCertificate.make(key, key, signer).getEncoded());
    }

    @ParameterizedTest
    @ValueSource(strings = {"X25519", "Ed448", "EC"})
    void shouldGiveNoIdToAKeyOfAnotherAlgorithm(final String algorithm) throws Exception {
        final PublicKey key =
                KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPublic();
        assertThrows(IllegalArgumentException.class, () -> NodeId.of(key));
    }
}
