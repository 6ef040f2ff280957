package io.venation.cli.internal.process;

/** Ends the command with exit code 1. The message is one line with the problem and its remedy. */
public final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates a failure.
     *
     * @param message one line for standard error.
     */
    public CommandFailure(final String message) {
        super(message);
    }

    /**
     * Creates a failure with a cause, which {@code --verbose} prints.
     *
     * @param message one line for standard error.
     * @param cause   the original error.
     */
    public CommandFailure(final String message, final Throwable cause) {
        super(message, cause);
    }
}
