package io.venation.consensus.internal;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The content of a vote. It names the block that it decides, so a certificate alone proves a decision.
 *
 * @param round       of the block.
 * @param block       id of the block.
 * @param parentRound round of its parent.
 * @param decided     the parent, if its round is the one before. Otherwise {@link #NONE}.
 */
public record Ballot(long round, Digest block, long parentRound, Digest decided) {
    /** Stands for no block. */
    static final Digest NONE = new Digest(0, 0, 0, 0);

    /** Stands for the last vote of a member that has not voted yet. */
    static final Ballot FIRST = new Ballot(0, NONE, 0, NONE);

    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;

    /** Returns the only correct vote for a block. */
    public static Ballot of(final Block block, final Digest id) {
        final Ballot parent = block.parent().ballot();
        final boolean isNext = block.round() == parent.round() + 1;
        return new Ballot(block.round(), id, parent.round(), isNext ? parent.block() : NONE);
    }

    /** Returns BLAKE3 of the block, the decided block and the round of the parent (little-endian). */
    public Digest hash() {
        final byte[] signed = new byte[2 * DIGEST_LENGTH + Long.BYTES];
        block.write(signed, 0);
        decided.write(signed, DIGEST_LENGTH);
        new UnsafeBuffer(signed).putLong(2 * DIGEST_LENGTH, parentRound, ByteOrder.LITTLE_ENDIAN);
        return Digest.of(signed);
    }
}
