package io.venation.seal.internal;

import static io.venation.seal.RejectReason.BUDGET_RANGE;
import static io.venation.seal.RejectReason.BUDGET_UNLAWFUL;
import static io.venation.seal.RejectReason.CYCLE;
import static io.venation.seal.RejectReason.FAIRNESS_SPREAD;
import static io.venation.seal.RejectReason.LONGEST_WAIT;
import static io.venation.seal.RejectReason.NONE;
import static io.venation.seal.RejectReason.PAYLOAD_LENGTH;
import static io.venation.seal.RejectReason.PHASE;
import static io.venation.seal.RejectReason.PHI;
import static io.venation.seal.RejectReason.RECEIPT_FLAGS;
import static io.venation.seal.RejectReason.RECEIPT_MAGIC;
import static io.venation.seal.RejectReason.RECEIPT_VERSION;
import static io.venation.seal.RejectReason.SEQUENCE;
import static io.venation.seal.RejectReason.SUITE;
import static io.venation.seal.RejectReason.WITNESS_HEAD;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.C768Schedule;
import io.venation.frame.internal.OffHeap;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.RejectReason;

/**
 * Writes and checks the receipt fields that do not depend on the bytes of the frame (lattice model §6). Any thread;
 * allocates nothing.
 */
public final class ReceiptRules {
    /** Accepts any sequence. */
    public static final long ANY_SEQUENCE = -1;

    private ReceiptRules() {}

    /**
     * Writes every field except the digest and the R96 digest.
     *
     * @param receipt       wraps 128 writable bytes.
     * @param suite         the suite byte.
     * @param sequence      0..{@link C768Schedule#MAX_COUNTER}.
     * @param payloadLength payload bytes of the frame, 0..12,288.
     */
    public static void write(
            final ReceiptFlyweight receipt, final int suite, final long sequence, final long payloadLength) {
        receipt.magic(ReceiptLayout.MAGIC)
                .version(ReceiptLayout.VERSION)
                .suite(suite)
                .flags(ReceiptLayout.FLAG_PHI)
                .budget(0)
                .phase(C768Schedule.phase(sequence))
                .cycle(C768Schedule.cycle(sequence))
                .fairnessSpread(C768Schedule.FAIRNESS_SPREAD)
                .longestWait(C768Schedule.LONGEST_WAIT)
                .payloadLength(payloadLength)
                .sequence(sequence);
        OffHeap.zero(receipt.witnessHead(), ReceiptLayout.DIGEST_LENGTH);
    }

    /**
     * Checks every field except the digest and the R96 digest, in the order of the {@link RejectReason} codes.
     *
     * @param receipt          wraps memory that no other thread or process writes to.
     * @param suite            the suite byte agreed for the stream.
     * @param expectedSequence the sequence that the receipt must have, or {@link #ANY_SEQUENCE}. In both cases phase
     *                         and cycle must match the sequence in the receipt.
     * @return the first broken rule, or {@link RejectReason#NONE}.
     */
    public static RejectReason check(final ReceiptFlyweight receipt, final int suite, final long expectedSequence) {
        if (receipt.magic() != ReceiptLayout.MAGIC) {
            return RECEIPT_MAGIC;
        }
        if (receipt.version() != ReceiptLayout.VERSION) {
            return RECEIPT_VERSION;
        }
        if (receipt.suite() != suite) {
            return SUITE;
        }
        if ((receipt.flags() & ~ReceiptLayout.FLAG_PHI) != 0) {
            return RECEIPT_FLAGS;
        }
        if (!receipt.phi()) {
            return PHI;
        }
        if (receipt.budget() > ReceiptLayout.MAX_BUDGET) {
            return BUDGET_RANGE;
        }
        if (receipt.budget() != 0) {
            return BUDGET_UNLAWFUL;
        }
        final long sequence = receipt.sequence();
        if (sequence < 0 || sequence > C768Schedule.MAX_COUNTER) {
            return SEQUENCE;
        }
        if (expectedSequence != ANY_SEQUENCE && expectedSequence != sequence) {
            return SEQUENCE;
        }
        if (receipt.phase() != C768Schedule.phase(sequence)) {
            return PHASE;
        }
        if (receipt.cycle() != C768Schedule.cycle(sequence)) {
            return CYCLE;
        }
        if (receipt.fairnessSpread() != C768Schedule.FAIRNESS_SPREAD) {
            return FAIRNESS_SPREAD;
        }
        if (receipt.longestWait() != C768Schedule.LONGEST_WAIT) {
            return LONGEST_WAIT;
        }
        if (Long.compareUnsigned(receipt.payloadLength(), LatticeFrame.LENGTH) > 0) {
            return PAYLOAD_LENGTH;
        }
        if (!OffHeap.isZero(receipt.witnessHead(), ReceiptLayout.DIGEST_LENGTH)) {
            return WITNESS_HEAD;
        }
        return NONE;
    }
}
