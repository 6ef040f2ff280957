package io.venation.ledger.internal;

/** Reports that a member has another state than the majority. It must not apply its log again. */
public final class OtherStateException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    OtherStateException(final String message) {
        super(message);
    }
}
