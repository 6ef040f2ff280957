package io.venation.session;

import io.venation.internal.codec.session.FailureCode;
import io.venation.store.FrameSourceException;

/** Reports that a session has failed. The message is one line that tells the user what to do. */
public final class SessionException extends FrameSourceException {
    private static final long serialVersionUID = 1L;

    private final FailureCode code;
    private final String peerMessage;

    /**
     * Creates an exception with the code {@link FailureCode#FAILED}.
     *
     * @param message one line.
     */
    public SessionException(final String message) {
        this(FailureCode.FAILED, message);
    }

    /**
     * Creates an exception.
     *
     * @param code    tells the peer the kind of failure.
     * @param message one line.
     */
    public SessionException(final FailureCode code, final String message) {
        this(code, message, message);
    }

    /** Creates an exception with another message for the peer, which must not learn the details. */
    public SessionException(final FailureCode code, final String message, final String peerMessage) {
        super(message);
        this.code = code;
        this.peerMessage = peerMessage;
    }

    /**
     * Creates an exception with a cause.
     *
     * @param message one line.
     * @param cause   the original error.
     */
    public SessionException(final String message, final Throwable cause) {
        super(message, cause);
        code = FailureCode.FAILED;
        peerMessage = message;
    }

    /**
     * Returns the kind of failure.
     *
     * @return the code that the failing end has sent or will send.
     */
    public FailureCode code() {
        return code;
    }

    /** Returns the message for the peer. */
    public String peerMessage() {
        return peerMessage;
    }

    /**
     * Returns whether the same request can succeed later: the peer is gone, was interrupted or has no room for a session.
     *
     * @return false if the user must change something first.
     */
    public boolean isTemporary() {
        return code == FailureCode.INTERRUPTED || code == FailureCode.BUSY;
    }
}
