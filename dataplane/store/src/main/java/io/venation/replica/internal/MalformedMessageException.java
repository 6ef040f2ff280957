package io.venation.replica.internal;

/**
 * Reports that a message of the peer violates the rules of {@link SetReconciler}. The rest of the message is ignored.
 */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedMessageException(final String message) {
        super(message);
    }
}
