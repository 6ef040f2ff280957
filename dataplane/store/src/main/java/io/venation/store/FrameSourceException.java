package io.venation.store;

/**
 * Reports that a source cannot provide any more frames: it has disconnected, does not respond or violates its protocol.
 */
public class FrameSourceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message one line with the source and the problem.
     */
    public FrameSourceException(final String message) {
        super(message);
    }

    /**
     * Creates the exception.
     *
     * @param message one line with the source and the problem.
     * @param cause   the original exception.
     */
    public FrameSourceException(final String message, final Throwable cause) {
        super(message, cause);
    }
}
