package io.venation.ledger;

/**
 * The outcome of a {@link DistributedTransaction}.
 *
 * @param kind    what has happened.
 * @param receipt of the decision, or of the refusal by one ledger. It proves the outcome to anyone, except if the kind is {@link Kind#UNKNOWN}.
 *                Null after a timeout.
 * @param id      of the last attempt, for {@link DistributedTransaction#ask}; null if no attempt has begun.
 * @param attemptCount 1, or more if other transactions had locked the keys, or after {@link DistributedTransaction#retry};
 *                     0 from {@link DistributedTransaction#ask}, or if no attempt has begun.
 */
public record TransactionOutcome(Kind kind, CommitReceipt receipt, byte[] id, int attemptCount) {
    /** Kinds of outcomes. */
    public enum Kind {
        /** All changes have happened. */
        COMMITTED,
        /** Nothing has changed, because an entry did not have the expected value. Read the values again. */
        CHANGED,
        /** Nothing has changed, because other transactions used the same keys in all attempts, or because the attempt was aborted. */
        BUSY,
        /** Nothing has changed. The transaction did not end within 20 s, for example because a ledger has no majority. */
        UNAVAILABLE,
        /**
         * All changes happen, or none of them. Without a receipt, the ledger that decides has not answered in time: {@linkplain
         * DistributedTransaction#ask ask} again with the id. With a receipt, that ledger has deleted its record: read the values.
         */
        UNKNOWN
    }
}
