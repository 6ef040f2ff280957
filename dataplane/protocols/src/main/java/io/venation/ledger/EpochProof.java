package io.venation.ledger;

import io.venation.node.Certificate;
import io.venation.receipt.Digest;

/**
 * Proves with which state and members an epoch begins. The members before have ended their epoch with the command of a {@link
 * CommitReceipt}, or one of them has signed a {@link Recovery}.
 *
 * <p>{@link EpochHistory#with} checks a proof. Immutable.
 */
public sealed interface EpochProof permits CommitReceipt, Recovery {
    /** Returns the state with which the epoch begins. */
    LedgerState state();

    /** Returns the signatures of the members that have signed the state. */
    Certificate certificate();

    /** Returns the epoch that begins, or null if a command did not end the epoch before. */
    Epoch next();

    /** Returns the encoded proof, for {@link #parse}. */
    byte[] toBytes();

    /**
     * Decodes a proof without checking it.
     *
     * @param bytes from anywhere.
     * @return the proof.
     * @throws IllegalArgumentException if the bytes are not a proof.
     */
    static EpochProof parse(final byte... bytes) {
        return Recovery.isRecovery(bytes) ? Recovery.parse(bytes) : CommitReceipt.parse(bytes);
    }

    /** Returns the id of the network to which the proof belongs. */
    default Digest network() {
        return certificate().statement().network();
    }
}
