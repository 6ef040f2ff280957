package io.venation.node;

import io.venation.frame.LatticeFrame;
import io.venation.internal.codec.overlay.CertificateDecoder;
import io.venation.internal.codec.overlay.CertificateEncoder;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves that several nodes have signed the same statement.
 *
 * @param statement  that they have signed.
 * @param signatures of distinct nodes.
 */
public record Certificate(Statement statement, List<Vote> signatures) {
    /** Most signatures of an encoded certificate. It fits into one frame. */
    public static final int ENCODED_LIMIT = 100;

    private static final String MAGIC = "PC";
    private static final int VERSION = 1;

    /**
     * The signature of one node.
     *
     * @param node      that has signed.
     * @param signature of the statement.
     */
    public record Vote(Digest node, Signature signature) {}

    /** Copies the list. */
    public Certificate {
        signatures = List.copyOf(signatures);
        if (signatures.stream().map(Vote::node).distinct().count() != signatures.size()) {
            throw new IllegalArgumentException("signatures: a node has signed twice");
        }
    }

    /** Returns whether the certificate names at least one node, and each of the nodes has signed the statement. */
    public boolean isValid() {
        return !signatures.isEmpty() && signatures.stream().allMatch(vote -> vote.signature.isOf(vote.node, statement));
    }

    /**
     * Encodes the certificate, for a file. If it has more than {@link #ENCODED_LIMIT} signatures, it gets the first ones.
     *
     * @return at most 12,288 bytes.
     */
    public byte[] toBytes() {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[LatticeFrame.LENGTH]);
        final CertificateEncoder encoder = new CertificateEncoder()
                .wrap(buffer, 0)
                .putMagic((byte) MAGIC.charAt(0), (byte) MAGIC.charAt(1))
                .version(VERSION);
        statement.write(encoder.statement());
        final List<Vote> first = signatures.subList(0, Math.min(signatures.size(), ENCODED_LIMIT));
        final CertificateEncoder.SignaturesEncoder group = encoder.signaturesCount(first.size());
        first.forEach(vote -> NodeTypes.put(group.next().signature(), vote.signature));
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Decodes a certificate. {@link #isValid} checks its signatures.
     *
     * @param bytes from anywhere.
     * @return the certificate.
     * @throws IllegalArgumentException if the bytes are not a certificate.
     */
    public static Certificate parse(final byte... bytes) {
        try {
            final CertificateDecoder decoder = new CertificateDecoder()
                    .wrap(
                            new UnsafeBuffer(bytes),
                            0,
                            CertificateDecoder.BLOCK_LENGTH,
                            CertificateDecoder.SCHEMA_VERSION);
            require(
                    decoder.magic(0) == MAGIC.charAt(0) && decoder.magic(1) == MAGIC.charAt(1),
                    "has other first letters");
            require(decoder.version() == VERSION, "has an unknown version");
            final Statement statement = Statement.read(decoder.statement());
            final CertificateDecoder.SignaturesDecoder group = decoder.signatures();
            require(group.count() <= ENCODED_LIMIT, "has too many signatures");
            final List<Vote> votes = new ArrayList<>();
            while (group.hasNext()) {
                votes.add(NodeTypes.vote(group.next().signature()));
            }
            final Certificate certificate = new Certificate(statement, votes);
            require(Arrays.equals(certificate.toBytes(), bytes), "is damaged"); // also the parts that nobody has signed
            return certificate;
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the certificate is cut off", e);
        }
    }

    private static void require(final boolean condition, final String failure) {
        if (!condition) {
            throw new IllegalArgumentException("the certificate " + failure);
        }
    }
}
