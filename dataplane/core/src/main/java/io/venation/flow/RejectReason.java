package io.venation.flow;

/**
 * Names the first rule that a sealed frame breaks. Each constant has the code of its successor.
 *
 * @deprecated use {@link io.venation.seal.RejectReason}.
 */
@Deprecated
public enum RejectReason {
    NONE(0),
    LENGTH(1),
    ENVELOPE_VERSION(2),
    ENVELOPE_KIND(3),
    ENVELOPE_FLAGS(4),
    KEY_EPOCH(5),
    TAG(6),
    RECEIPT_MAGIC(7),
    RECEIPT_VERSION(8),
    SUITE(9),
    RECEIPT_FLAGS(10),
    PHI(11),
    BUDGET_RANGE(12),
    BUDGET_UNLAWFUL(13),
    SEQUENCE(14),
    PHASE(15),
    CYCLE(16),
    LINK_SEQUENCE(17),
    FAIRNESS_SPREAD(18),
    LONGEST_WAIT(19),
    PAYLOAD_LENGTH(20),
    WITNESS_HEAD(21),
    CONTENT_ADDRESS(22),
    R96_DIGEST(23),
    TAIL(24);

    private static final RejectReason[] REASONS = values();

    private final io.venation.seal.RejectReason successor;

    RejectReason(final int code) {
        successor = io.venation.seal.RejectReason.ofCode(code);
    }

    /**
     * Returns the reason with a code.
     *
     * @throws IllegalArgumentException if no reason has this code.
     */
    public static RejectReason ofCode(final int code) {
        return REASONS[io.venation.seal.RejectReason.ofCode(code).code()];
    }

    /** Calls {@link io.venation.seal.RejectReason#code}. */
    public byte code() {
        return successor.code();
    }

    /** Calls {@link io.venation.seal.RejectReason#sentence}. */
    public String sentence() {
        return successor.sentence();
    }
}
