package io.venation.store;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Reports that a store cannot be opened, or that one of its files is invalid. The message contains the path and the
 * problem.
 */
public final class StoreException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param path   the file or directory.
     * @param reason the problem and, if possible, the remedy.
     */
    public StoreException(final Path path, final String reason) {
        super(path + ": " + reason);
    }

    /** Creates the exception for a problem that recovery by a writer solves. The message contains the command. */
    static StoreException unrecovered(final Path directory, final String problem) {
        return new StoreException(
                directory, problem + ". Recover the store: venation store verify --store " + directory);
    }
}
