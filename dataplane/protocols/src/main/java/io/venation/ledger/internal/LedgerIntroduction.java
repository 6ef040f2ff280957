package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.LedgerIntroductionDecoder;
import io.venation.internal.codec.ledger.LedgerIntroductionEncoder;
import io.venation.internal.codec.ledger.TransactionStep;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A command that tells a ledger the members of another one.
 *
 * @param first   epoch of the other ledger.
 * @param nonce   of the other ledger. Its id is a hash of the epoch and the nonce.
 * @param proof   that has changed its members, as an encoded {@link CommitReceipt}. Empty for the first members.
 */
public record LedgerIntroduction(Epoch first, Digest nonce, byte[] proof) {
    /** Returns whether a command is an introduction. */
    public static boolean isIntroduction(final byte first) {
        return first == TransactionStep.INTRODUCE.value();
    }

    public byte[] toBytes() {
        final byte[] bytes = new byte
                [LedgerIntroductionEncoder.BLOCK_LENGTH + LedgerIntroductionEncoder.proofHeaderLength() + proof.length];
        final LedgerIntroductionEncoder encoder =
                new LedgerIntroductionEncoder().wrap(new UnsafeBuffer(bytes), 0).step(TransactionStep.INTRODUCE);
        NodeTypes.put(encoder.founder(), first.founder());
        NodeTypes.put(encoder.nonce(), nonce);
        encoder.putProof(proof, 0, proof.length);
        return first.appendTo(bytes);
    }

    /**
     * Decodes a command.
     *
     * @throws IndexOutOfBoundsException if it is cut off.
     * @throws IllegalArgumentException if the first epoch is malformed.
     */
    static LedgerIntroduction parse(final DirectBuffer bytes) {
        final LedgerIntroductionDecoder decoder = new LedgerIntroductionDecoder()
                .wrap(bytes, 0, LedgerIntroductionDecoder.BLOCK_LENGTH, LedgerIntroductionDecoder.SCHEMA_VERSION);
        final Digest founder = NodeTypes.digest(decoder.founder());
        final Digest nonce = NodeTypes.digest(decoder.nonce());
        final byte[] proof = new byte[decoder.proofLength()];
        decoder.getProof(proof, 0, proof.length);
        return new LedgerIntroduction(Epoch.parseAppended(founder, bytes, decoder.limit()), nonce, proof);
    }
}
