package io.venation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.receipt.Digest;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;

/**
 * Signatures that implementations of Ed25519 judge differently. "Taming the many EdDSAs" (Chalkias, Garillot, Nikolaenko, 2020) describes
 * them. If two nodes judged one differently, they could decide different blocks.
 */
final class SignatureTest {
    private static final BigInteger ONE = BigInteger.ONE;
    private static final BigInteger TWO = BigInteger.TWO;
    /** Field, curve constant and order of the base point: RFC 8032, section 5.1. */
    private static final BigInteger P = TWO.pow(255).subtract(BigInteger.valueOf(19));

    private static final BigInteger D = BigInteger.valueOf(-121_665)
            .multiply(BigInteger.valueOf(121_666).modInverse(P))
            .mod(P);
    private static final BigInteger L = TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));

    private static final Point NEUTRAL = new Point(BigInteger.ZERO, ONE);
    private static final byte[] SECRET_KEY = new byte[Ed25519.SECRET_KEY_SIZE];

    /** A point of the curve. */
    private record Point(BigInteger x, BigInteger y) {
        Point add(final Point other) {
            final BigInteger product =
                    D.multiply(x).multiply(other.x).multiply(y).multiply(other.y);
            return new Point(
                    quotient(x.multiply(other.y).add(y.multiply(other.x)), ONE.add(product)),
                    quotient(y.multiply(other.y).add(x.multiply(other.x)), ONE.subtract(product)));
        }

        private static BigInteger quotient(final BigInteger dividend, final BigInteger divisor) {
            return dividend.multiply(divisor.modInverse(P)).mod(P);
        }

        Point multiply(final BigInteger factor) {
            Point sum = NEUTRAL;
            for (int bit = factor.bitLength() - 1; bit >= 0; bit--) {
                sum = sum.add(sum);
                sum = factor.testBit(bit) ? sum.add(this) : sum;
            }
            return sum;
        }

        /** Returns a point with a y-coordinate, or null. */
        static Point withY(final BigInteger y) {
            final BigInteger square =
                    quotient(y.pow(2).subtract(ONE), D.multiply(y.pow(2)).add(ONE));
            final BigInteger root = square.modPow(P.add(BigInteger.valueOf(3)).shiftRight(3), P);
            final BigInteger other =
                    root.multiply(TWO.modPow(P.shiftRight(2), P)).mod(P);
            return root.modPow(TWO, P).equals(square)
                    ? new Point(root, y)
                    : other.modPow(TWO, P).equals(square) ? new Point(other, y) : null;
        }

        byte[] encode() {
            return SignatureTest.encode(x.testBit(0) ? y.setBit(255) : y);
        }
    }

    private static byte[] encode(final BigInteger number) {
        final byte[] bytes = new byte[32];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = number.shiftRight(Byte.SIZE * i).byteValue();
        }
        return bytes;
    }

    private static BigInteger decode(final byte... bytes) {
        final byte[] reversed = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            reversed[i] = bytes[bytes.length - 1 - i];
        }
        return new BigInteger(1, reversed);
    }

    /** Returns the eight points whose order is a factor of 8. */
    private static List<Point> smallPoints() {
        BigInteger y = TWO;
        Point generator = NEUTRAL;
        while (generator.multiply(BigInteger.valueOf(4)).equals(NEUTRAL)) {
            y = y.add(ONE);
            generator = Point.withY(y) == null ? NEUTRAL : Point.withY(y).multiply(L);
        }
        final List<Point> points = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            points.add(generator.multiply(BigInteger.valueOf(i)));
        }
        assertEquals(8, new HashSet<>(points).size());
        return points;
    }

    private static Statement statement(final long number) {
        final Digest digest = new Digest(number, 0, 0, 0);
        return new Statement(digest, number, Statement.Kind.VOTE, digest, digest);
    }

    private static boolean isValid(
            final byte[] key, final byte[] first, final byte[] second, final Statement statement) {
        final Signature signature = new Signature(Digest.read(key, 0), Digest.read(first, 0), Digest.read(second, 0));
        return signature.isOf(signature.node(), statement);
    }

    private static byte[] publicKey() {
        final byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(SECRET_KEY, 0, key, 0);
        return key;
    }

    private static byte[] sign(final Statement statement) {
        final byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        final byte[] signed = statement.toBytes();
        Ed25519.sign(SECRET_KEY, 0, signed, 0, signed.length, signature, 0);
        return signature;
    }

    /** Without a secret key, anyone could sign for such a node: 0 · B = R + k · A holds for at least every eighth statement. */
    @Test
    void shouldRefuseKeysOfASmallOrder() {
        final byte[] zero = new byte[32];
        for (final Point key : smallPoints()) {
            for (final Point first : smallPoints()) {
                for (int i = 0; i < 16; i++) {
                    assertFalse(isValid(key.encode(), first.encode(), zero, statement(i)), key + ", " + first);
                }
            }
        }
    }

    /** Otherwise anyone could change a signature, so that it is still valid. */
    @Test
    void shouldRefuseALargeScalar() {
        final Statement statement = statement(1);
        final byte[] signature = sign(statement);
        final byte[] first = Arrays.copyOf(signature, 32);
        final BigInteger scalar = decode(Arrays.copyOfRange(signature, 32, 64));
        assertTrue(isValid(publicKey(), first, encode(scalar), statement));
        for (int i = 1; i < 15; i++) {
            assertFalse(isValid(publicKey(), first, encode(scalar.add(L.multiply(BigInteger.valueOf(i)))), statement));
        }
    }

    /** Each point has one encoding. These have a y-coordinate of P or more, or the sign of x = 0. */
    @Test
    void shouldRefuseOtherEncodings() {
        final byte[] zero = new byte[32];
        final List<byte[]> encodings = new ArrayList<>();
        for (int i = 0; i < 19; i++) {
            encodings.add(encode(P.add(BigInteger.valueOf(i))));
            encodings.add(encode(P.add(BigInteger.valueOf(i)).setBit(255)));
        }
        encodings.add(encode(ONE.setBit(255)));
        encodings.add(encode(P.subtract(ONE).setBit(255)));
        for (final byte[] encoding : encodings) {
            for (final Point small : smallPoints()) {
                for (int i = 0; i < 16; i++) {
                    assertFalse(isValid(encoding, small.encode(), zero, statement(i)));
                    assertFalse(isValid(small.encode(), encoding, zero, statement(i)));
                }
            }
        }
    }

    /**
     * A liar can add a point of a small order to its key. Then the equation of RFC 8032 holds with the factor 8, but not always without it.
     * Nodes check it with this factor.
     */
    @Test
    void shouldAcceptAKeyWithAPartOfASmallOrder() throws NoSuchAlgorithmException {
        final BigInteger secret = BigInteger.valueOf(12_345);
        final Point upper = Point.withY(BigInteger.valueOf(4)
                .multiply(BigInteger.valueOf(5).modInverse(P))
                .mod(P));
        final Point base = upper.x.testBit(0) ? new Point(P.subtract(upper.x), upper.y) : upper;
        final byte[] first = base.multiply(TWO).encode();
        for (final Point small : smallPoints()) {
            final byte[] key = base.multiply(secret).add(small).encode();
            for (int i = 0; i < 32; i++) {
                final MessageDigest hash = MessageDigest.getInstance("SHA-512");
                hash.update(first);
                hash.update(key);
                final BigInteger factor = decode(hash.digest(statement(i).toBytes()));
                final BigInteger scalar = factor.multiply(secret).add(TWO).mod(L);
                assertTrue(isValid(key, first, encode(scalar), statement(i)));
                assertFalse(isValid(key, first, encode(scalar.add(ONE)), statement(i)));
            }
        }
    }
}
