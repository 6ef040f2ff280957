package io.venation.consensus.internal;

import io.venation.internal.codec.consensus.BallotFieldsDecoder;
import io.venation.internal.codec.consensus.BallotFieldsEncoder;
import io.venation.internal.codec.consensus.BlockCertificateDecoder;
import io.venation.internal.codec.consensus.BlockCertificateEncoder;
import io.venation.internal.codec.consensus.BlockDecoder;
import io.venation.internal.codec.consensus.BlockEncoder;
import io.venation.internal.codec.consensus.TimeoutCertificateDecoder;
import io.venation.internal.codec.consensus.TimeoutCertificateEncoder;
import io.venation.node.Signature;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.util.Arrays;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes blocks and certificates, which several messages contain. Any thread. */
public final class ConsensusTypes {
    /** Most votes of a certificate. */
    static final int VOTE_LIMIT = 13;

    private ConsensusTypes() {}

    /** Returns BLAKE3 of a digest and some bytes. */
    public static Digest hash(final Digest first, final byte... rest) {
        final byte[] bytes = new byte[ReceiptLayout.DIGEST_LENGTH + rest.length];
        first.write(bytes, 0);
        System.arraycopy(rest, 0, bytes, ReceiptLayout.DIGEST_LENGTH, rest.length);
        return Digest.of(bytes);
    }

    /** Returns ids one after the other. */
    static byte[] toBytes(final List<Digest> ids) {
        final byte[] bytes = new byte[ids.size() * ReceiptLayout.DIGEST_LENGTH];
        for (int i = 0; i < ids.size(); i++) {
            ids.get(i).write(bytes, i * ReceiptLayout.DIGEST_LENGTH);
        }
        return bytes;
    }

    /** Decodes successive ids. */
    static List<Digest> ids(final byte[] bytes, final int offset, final int count) {
        final Digest[] ids = new Digest[count];
        Arrays.setAll(ids, i -> Digest.read(bytes, offset + i * ReceiptLayout.DIGEST_LENGTH));
        return List.of(ids);
    }

    static void write(final Ballot ballot, final BallotFieldsEncoder to) {
        to.round(ballot.round()).parentRound(ballot.parentRound());
        NodeTypes.put(to.block(), ballot.block());
        NodeTypes.put(to.decided(), ballot.decided());
    }

    static Ballot read(final BallotFieldsDecoder from) {
        return new Ballot(
                from.round(), NodeTypes.digest(from.block()), from.parentRound(), NodeTypes.digest(from.decided()));
    }

    static byte[] toBytes(final BlockCertificate certificate) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final BlockCertificateEncoder encoder = new BlockCertificateEncoder().wrap(buffer, 0);
        write(certificate.ballot(), encoder.ballot());
        final BlockCertificateEncoder.VotesEncoder group =
                encoder.votesCount(certificate.votes().size());
        certificate.votes().forEach(vote -> NodeTypes.put(group.next().signature(), vote.signature()));
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    static BlockCertificate blockCertificate(final byte... bytes) {
        final BlockCertificateDecoder decoder = new BlockCertificateDecoder()
                .wrap(
                        new UnsafeBuffer(bytes),
                        0,
                        BlockCertificateDecoder.BLOCK_LENGTH,
                        BlockCertificateDecoder.SCHEMA_VERSION);
        final Ballot ballot = read(decoder.ballot());
        final BlockCertificateDecoder.VotesDecoder group = decoder.votes();
        return new BlockCertificate(
                ballot, NodeTypes.list(group, group.count(), VOTE_LIMIT, entry -> NodeTypes.vote(entry.signature())));
    }

    /** Encodes a certificate. Null becomes an empty array. */
    static byte[] toBytes(final TimeoutCertificate certificate) {
        if (certificate == null) {
            return new byte[0];
        }
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final TimeoutCertificateEncoder encoder =
                new TimeoutCertificateEncoder().wrap(buffer, 0).round(certificate.round());
        final TimeoutCertificateEncoder.VotesEncoder group =
                encoder.votesCount(certificate.timeouts().size());
        for (final TimeoutCertificate.Timeout timeout : certificate.timeouts()) {
            NodeTypes.put(group.next().certifiedRound(timeout.certifiedRound()).signature(), timeout.signature());
        }
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    static TimeoutCertificate timeoutCertificate(final byte... bytes) {
        if (bytes.length == 0) {
            return null;
        }
        final TimeoutCertificateDecoder decoder = new TimeoutCertificateDecoder()
                .wrap(
                        new UnsafeBuffer(bytes),
                        0,
                        TimeoutCertificateDecoder.BLOCK_LENGTH,
                        TimeoutCertificateDecoder.SCHEMA_VERSION);
        final long round = decoder.round();
        final TimeoutCertificateDecoder.VotesDecoder group = decoder.votes();
        return new TimeoutCertificate(round, NodeTypes.list(group, group.count(), VOTE_LIMIT, entry -> {
            final Signature signature = NodeTypes.signature(entry.signature());
            return new TimeoutCertificate.Timeout(signature.node(), entry.certifiedRound(), signature);
        }));
    }

    public static byte[] toBytes(final Block block) {
        final byte[] parent = toBytes(block.parent());
        final byte[] timeouts = toBytes(block.timeouts());
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final BlockEncoder encoder =
                new BlockEncoder().wrap(buffer, 0).round(block.round()).timeMs(block.timeMs());
        final BlockEncoder.FramesEncoder group =
                encoder.framesCount(block.frames().size());
        block.frames().forEach(frame -> NodeTypes.put(group.next().digest(), frame));
        encoder.putParent(parent, 0, parent.length).putTimeouts(timeouts, 0, timeouts.length);
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Decodes a block.
     *
     * @throws IllegalArgumentException if the bytes are no block.
     * @throws IndexOutOfBoundsException if they are cut off.
     */
    static Block block(final byte... bytes) {
        final BlockDecoder decoder = new BlockDecoder()
                .wrap(new UnsafeBuffer(bytes), 0, BlockDecoder.BLOCK_LENGTH, BlockDecoder.SCHEMA_VERSION);
        final long round = decoder.round();
        final long timeMs = decoder.timeMs();
        final BlockDecoder.FramesDecoder group = decoder.frames();
        final List<Digest> frames =
                NodeTypes.list(group, group.count(), Block.FRAME_LIMIT, entry -> NodeTypes.digest(entry.digest()));
        final byte[] parent = new byte[length(decoder.parentLength(), bytes)];
        decoder.getParent(parent, 0, parent.length);
        final byte[] timeouts = new byte[length(decoder.timeoutsLength(), bytes)];
        decoder.getTimeouts(timeouts, 0, timeouts.length);
        return new Block(round, timeMs, blockCertificate(parent), timeoutCertificate(timeouts), frames);
    }

    /** Checks a length that a message contains, before it takes memory. */
    static int length(final int length, final byte... message) {
        return length(length, message.length);
    }

    static int length(final int length, final int limit) {
        if (length < 0 || length > limit) {
            throw new IllegalArgumentException("length=" + length + " not in 0.." + limit);
        }
        return length;
    }
}
