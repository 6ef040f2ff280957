package io.venation.seal;

/**
 * Names the first rule that a sealed frame breaks.
 *
 * <p>{@link FrameVerifier} checks in this order: the envelope (codes 2 to 6), the fields of the receipt (7 to 16, then
 * 18 to 21), the link sequence (17), the two hashes (22 and 23), the bytes after the payload (24). The reader of a
 * stream reports {@link #LENGTH} before it calls the verifier.
 *
 * <p>Codes appear in counters and control messages and therefore never change. Append new reasons at the end.
 */
public enum RejectReason {
    /** The frame is valid. */
    NONE(0, "good"),
    /**
     * The message is not 12,448 bytes long, for example a fragment, another kind of message, or the end of a truncated
     * file.
     */
    LENGTH(1, "not 12,448 bytes long"),
    /** Envelope version is not 1. */
    ENVELOPE_VERSION(2, "envelope version is not 1"),
    /** Envelope kind is not 1. */
    ENVELOPE_KIND(3, "envelope kind is not 1 (lattice frame)"),
    /** A reserved envelope flag is set. */
    ENVELOPE_FLAGS(4, "reserved envelope flags are set"),
    /** The reserved bytes 4 to 7 of the envelope are not zero. */
    ENVELOPE_RESERVED1(5, "bytes 4 to 7 of the envelope are not zero"),
    /** The reserved bytes 16 to 31 of the envelope are not zero. */
    ENVELOPE_RESERVED2(6, "bytes 16 to 31 of the envelope are not zero"),
    /** Receipt does not start with {@code HR}. */
    RECEIPT_MAGIC(7, "receipt does not start with HR"),
    /** Receipt version is not 1. */
    RECEIPT_VERSION(8, "receipt version is not 1"),
    /** The suite is not the one agreed for the stream. */
    SUITE(9, "suite is not the agreed one"),
    /** A reserved receipt flag is set. */
    RECEIPT_FLAGS(10, "reserved receipt flags are set"),
    /** Flag φ is not set. */
    PHI(11, "phi is not set"),
    /** Budget is above 47. */
    BUDGET_RANGE(12, "budget is above 47"),
    /** Budget is 1..47. The field allows these values, but only 0 is lawful. */
    BUDGET_UNLAWFUL(13, "budget is not 0"),
    /** Sequence is not the expected one, or is above the largest allowed sequence. */
    SEQUENCE(14, "sequence is not the expected one"),
    /** Phase is not sequence mod 768. */
    PHASE(15, "phase is not sequence mod 768"),
    /** Cycle is not ⌊sequence / 768⌋. */
    CYCLE(16, "cycle is not sequence / 768"),
    /** Link sequence differs from the sequence (on a link), or is not zero (elsewhere). */
    LINK_SEQUENCE(17, "link sequence is not the expected one"),
    /** Fairness spread is not 0. */
    FAIRNESS_SPREAD(18, "fairness spread is not 0"),
    /** Longest wait is not 768. */
    LONGEST_WAIT(19, "longest wait is not 768"),
    /** Payload length is above 12,288. */
    PAYLOAD_LENGTH(20, "payload length is above 12,288"),
    /** Witness head is not zero. It must be zero in transit. */
    WITNESS_HEAD(21, "witness head is not zero"),
    /** The digest in the receipt does not match the frame. */
    DIGEST(22, "digest does not match the frame"),
    /** The R96 digest in the receipt does not match the frame. */
    R96_DIGEST(23, "R96 digest does not match the frame"),
    /** A byte after the payload is not zero. */
    TAIL(24, "bytes after the payload are not zero");

    private static final RejectReason[] REASONS = values();

    private final byte code;
    private final String sentence;

    RejectReason(final int code, final String sentence) {
        this.code = (byte) code;
        this.sentence = sentence;
    }

    /**
     * Returns the reason with a code.
     *
     * @param code 0..24.
     * @return the reason.
     * @throws IllegalArgumentException if no reason has this code.
     */
    public static RejectReason ofCode(final int code) {
        if (code < 0 || code >= REASONS.length) {
            throw new IllegalArgumentException("code=" + code + " not in 0.." + (REASONS.length - 1));
        }
        return REASONS[code];
    }

    /**
     * Returns the code for counters and control messages.
     *
     * @return 0..127; 0 is {@link #NONE}.
     */
    public byte code() {
        return code;
    }

    /**
     * Returns a description for users.
     *
     * @return a clause such as {@code suite is not the agreed one}.
     */
    public String sentence() {
        return sentence;
    }
}
