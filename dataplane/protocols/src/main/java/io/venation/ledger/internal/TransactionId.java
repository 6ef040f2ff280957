package io.venation.ledger.internal;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteBuffer;
import java.util.Comparator;

/**
 * Identifies a transaction in one of its ledgers.
 *
 * @param deadlineMs by the time of this ledger. After it, the ledger neither prepares nor commits the transaction.
 * @param plan       hash of its {@link TransactionPlan}.
 */
public record TransactionId(long deadlineMs, Digest plan) implements Comparable<TransactionId> {
    private static final Comparator<TransactionId> ORDER =
            Comparator.comparingLong(TransactionId::deadlineMs).thenComparing(TransactionId::plan);

    /** Returns the key of the transaction's entry in the map, after a prefix. */
    byte[] toBytes() {
        final byte[] bytes = ByteBuffer.allocate(Long.BYTES + ReceiptLayout.DIGEST_LENGTH)
                .putLong(deadlineMs)
                .array();
        plan.write(bytes, Long.BYTES);
        return bytes;
    }

    /** Decodes a result of {@link #toBytes}. */
    static TransactionId parse(final byte... bytes) {
        return new TransactionId(ByteBuffer.wrap(bytes).getLong(), Digest.read(bytes, Long.BYTES));
    }

    @Override
    public int compareTo(final TransactionId other) {
        return ORDER.compare(this, other);
    }
}
