package io.venation.file;

/** Reports that a file tree cannot be read or written. The message is one line for the user. */
public final class FileTreeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message one line.
     */
    public FileTreeException(final String message) {
        super(message);
    }

    /**
     * Creates an exception with a cause.
     *
     * @param message one line.
     * @param cause   the original error.
     */
    public FileTreeException(final String message, final Throwable cause) {
        super(message, cause);
    }
}
