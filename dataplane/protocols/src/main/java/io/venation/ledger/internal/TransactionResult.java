package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.TransactionResultDecoder;
import io.venation.internal.codec.ledger.TransactionResultEncoder;
import io.venation.internal.codec.ledger.TransactionStatus;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The result of a {@link TransactionCommand} or a {@link LedgerIntroduction}.
 *
 * @param status     what the ledger knows about the transaction now.
 * @param logTimeMs  time of the ledger.
 * @param earliestMs no transaction with an earlier deadline has a lock in this ledger, or will get one.
 * @param epoch      for an introduction: the first epoch with the members that this ledger knows of the other one.
 */
public record TransactionResult(TransactionStatus status, long logTimeMs, long earliestMs, long epoch) {
    int write(final MutableDirectBuffer to) {
        new TransactionResultEncoder()
                .wrap(to, 0)
                .status(status)
                .logTimeMs(logTimeMs)
                .earliestMs(earliestMs)
                .epoch(epoch);
        return TransactionResultEncoder.BLOCK_LENGTH;
    }

    /** Decodes a result. Returns null if it is none: the outcome of the command is unknown, or the ledger has another state machine. */
    public static TransactionResult parse(final byte... bytes) {
        if (bytes.length != TransactionResultDecoder.BLOCK_LENGTH) {
            return null;
        }
        final TransactionResultDecoder decoder = new TransactionResultDecoder()
                .wrap(
                        new UnsafeBuffer(bytes),
                        0,
                        TransactionResultDecoder.BLOCK_LENGTH,
                        TransactionResultDecoder.SCHEMA_VERSION);
        return new TransactionResult(decoder.status(), decoder.logTimeMs(), decoder.earliestMs(), decoder.epoch());
    }
}
