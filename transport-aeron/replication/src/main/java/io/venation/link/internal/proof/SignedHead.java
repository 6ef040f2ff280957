package io.venation.link.internal.proof;

import io.venation.internal.codec.link.SignedHeadDecoder;
import io.venation.internal.codec.link.SignedHeadEncoder;
import io.venation.journal.internal.SegmentHeader;
import io.venation.merkle.TreeHead;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * States that a node has the first frames of a segment on disk. The node has signed it.
 *
 * @param streamId      of the journal.
 * @param suite         hash functions of the frames and of the tree.
 * @param firstSequence of the segment.
 * @param chainHead     head of the receipt chain before the segment, so that the statement covers all earlier frames too.
 * @param tree          over the receipt ids of the frames.
 * @param timeMs        time of the signature by the clock of the node, in ms since 1970.
 * @param node          that has signed.
 * @param bytes         the encoded statement. {@link #isValid} checks its signature.
 */
public record SignedHead(
        UUID streamId,
        Suite suite,
        long firstSequence,
        Digest chainHead,
        TreeHead tree,
        long timeMs,
        NodeId node,
        byte[] bytes) {
    public static final int LENGTH = SignedHeadEncoder.BLOCK_LENGTH;

    /** Neither a certificate nor a TLS handshake starts with these bytes. */
    private static final byte[] MAGIC = "VENHEAD1".getBytes(StandardCharsets.US_ASCII);

    private static final short ED25519 = 1;
    private static final int SIGNED_LENGTH = SignedHeadEncoder.signatureEncodingOffset();
    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;

    /** Signs a statement about a segment. Its header contains the chain head before it. */
    public static SignedHead sign(
            final SegmentHeader segment, final TreeHead tree, final long timeMs, final NodeKey key) {
        final byte[] bytes = new byte[LENGTH];
        final byte[] chainHead = new byte[DIGEST_LENGTH];
        final byte[] root = new byte[DIGEST_LENGTH];
        segment.chainHead().write(chainHead, 0);
        tree.root().write(root, 0);
        final SignedHeadEncoder encoder = new SignedHeadEncoder()
                .wrap(new UnsafeBuffer(bytes), 0)
                .putMagic(MAGIC, 0, MAGIC.length)
                .algorithm(ED25519)
                .suite((short) segment.suite().toByte())
                .reserved(0)
                .size(tree.size())
                .putStreamId(SegmentHeader.bytes(segment.streamId()), 0, 2 * Long.BYTES)
                .firstSequence(segment.firstSequence())
                .timeMs(timeMs)
                .putChainHead(chainHead, 0, DIGEST_LENGTH)
                .putRoot(root, 0, DIGEST_LENGTH)
                .putPublicKey(key.publicKey(), 0, SignedHeadEncoder.publicKeyEncodingLength());
        encoder.putSignature(
                key.sign(Arrays.copyOf(bytes, SIGNED_LENGTH)), 0, SignedHeadEncoder.signatureEncodingLength());
        return decode(bytes);
    }

    /** Decodes a statement. Returns null if the bytes are none. Does not check the signature. */
    public static SignedHead decode(final byte[] bytes) {
        final SignedHeadDecoder decoder =
                new SignedHeadDecoder().wrap(new UnsafeBuffer(bytes), 0, LENGTH, SignedHeadDecoder.SCHEMA_VERSION);
        if (!Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
                || decoder.algorithm() != ED25519
                || !Suite.isByte(decoder.suite())
                || decoder.firstSequence() < 0) {
            return null;
        }
        final byte[] streamId = new byte[2 * Long.BYTES];
        decoder.getStreamId(streamId, 0, streamId.length);
        return new SignedHead(
                SegmentHeader.streamId(streamId),
                Suite.ofByte(decoder.suite()),
                decoder.firstSequence(),
                Digest.read(bytes, SignedHeadDecoder.chainHeadEncodingOffset()),
                new TreeHead(decoder.size(), Digest.read(bytes, SignedHeadDecoder.rootEncodingOffset())),
                decoder.timeMs(),
                NodeId.of(publicKey(bytes)),
                bytes);
    }

    private static byte[] publicKey(final byte[] bytes) {
        final int offset = SignedHeadDecoder.publicKeyEncodingOffset();
        return Arrays.copyOfRange(bytes, offset, offset + SignedHeadDecoder.publicKeyEncodingLength());
    }

    /** Returns whether the node has signed the statement. */
    public boolean isValid() {
        return NodeId.hasSigned(
                publicKey(bytes),
                Arrays.copyOf(bytes, SIGNED_LENGTH),
                Arrays.copyOfRange(bytes, SIGNED_LENGTH, LENGTH));
    }

    /** Returns the sequence after the last frame of the statement. */
    public long end() {
        return firstSequence + tree.size();
    }

    /** Returns whether both statements are about the same segment of the same history. */
    public boolean isOfSegment(final SignedHead other) {
        return streamId.equals(other.streamId)
                && suite.equals(other.suite)
                && firstSequence == other.firstSequence
                && chainHead.equals(other.chainHead);
    }
}
