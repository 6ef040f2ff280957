package io.venation.ledger;

/**
 * The outcome of a {@link DistributedTransaction}.
 *
 * @param kind    what has happened.
 * @param receipt of the decision, or of the refusal by one ledger. It proves the outcome to anyone, except if the kind is {@link Kind#UNKNOWN}.
 * @param attemptCount 1, or more if other transactions had locked the keys, or after {@link DistributedTransaction#retry};
 *                     0 from {@link DistributedTransaction#ask}.
 */
public record TransactionOutcome(Kind kind, CommitReceipt receipt, int attemptCount) {
    /** Kinds of outcomes. */
    public enum Kind {
        /** All changes have happened. */
        COMMITTED,
        /** Nothing has changed, because an entry did not have the expected value. Read the values again. */
        CHANGED,
        /** Nothing has changed, because other transactions used the same keys in all attempts, or because the attempt was aborted. */
        BUSY,
        /** All changes have happened, or none of them. The ledgers no longer know it. Read the values. */
        UNKNOWN
    }
}
