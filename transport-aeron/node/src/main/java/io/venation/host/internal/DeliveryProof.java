package io.venation.host.internal;

import io.venation.frame.LatticeFrame;
import io.venation.internal.codec.node.DeliveryProofDecoder;
import io.venation.internal.codec.node.DeliveryProofEncoder;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.node.internal.Payload;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves that nodes have received a broadcast. Anyone can check it offline: it contains the data and the signatures.
 *
 * @param certificate signatures of the nodes.
 * @param data        that they have received.
 */
public record DeliveryProof(Certificate certificate, byte[] data) {
    /** Longest encoded proof. */
    public static final int LENGTH_LIMIT = 2 * LatticeFrame.LENGTH + 64;

    private static final String MAGIC = "PD";
    private static final int VERSION = 1;

    /**
     * Returns whether a file starts like a proof.
     *
     * @param firstBytes the first bytes of the file, at least 2.
     * @return true if these bytes are those of a proof.
     */
    public static boolean isProof(final byte... firstBytes) {
        return firstBytes[0] == MAGIC.charAt(0) && firstBytes[1] == MAGIC.charAt(1);
    }

    /** Returns the contents of a file with the proof. */
    public byte[] toBytes() {
        final byte[] signatures = certificate.toBytes();
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(LENGTH_LIMIT);
        final DeliveryProofEncoder encoder = new DeliveryProofEncoder()
                .wrap(buffer, 0)
                .putMagic((byte) MAGIC.charAt(0), (byte) MAGIC.charAt(1))
                .version(VERSION)
                .putCertificate(signatures, 0, signatures.length)
                .putData(data, 0, data.length);
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Checks a proof.
     *
     * @param bytes from anywhere.
     * @return what it proves.
     * @throws IllegalArgumentException if it proves nothing. The message is one line for the user.
     */
    public static DeliveryProof check(final byte... bytes) {
        try {
            final DeliveryProofDecoder decoder = new DeliveryProofDecoder()
                    .wrap(
                            new UnsafeBuffer(bytes),
                            0,
                            DeliveryProofDecoder.BLOCK_LENGTH,
                            DeliveryProofDecoder.SCHEMA_VERSION);
            require(isProof((byte) decoder.magic(0), (byte) decoder.magic(1)), "the file is no proof");
            require(decoder.version() == VERSION, "the proof has an unknown version");
            final Certificate certificate = Certificate.parse(
                    ControlText.bytes(decoder.certificateLength(), LatticeFrame.LENGTH, decoder::getCertificate));
            final byte[] data = ControlText.bytes(decoder.dataLength(), Payload.LENGTH_LIMIT, decoder::getData);
            require(decoder.limit() == bytes.length, "the proof is damaged");
            require(
                    certificate.statement().kind() == Statement.Kind.DELIVERY
                            && certificate
                                    .statement()
                                    .value()
                                    .equals(Payload.of(data).receiptId()),
                    "the nodes have signed something else");
            require(!certificate.signatures().isEmpty(), "no node has signed it");
            require(certificate.isValid(), "a signature is not valid");
            return new DeliveryProof(certificate, data);
        } catch (final IndexOutOfBoundsException | SessionException e) {
            throw new IllegalArgumentException("the proof is cut off or damaged", e);
        }
    }

    private static void require(final boolean condition, final String failure) {
        if (!condition) {
            throw new IllegalArgumentException(failure);
        }
    }
}
