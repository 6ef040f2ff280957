package io.venation.log;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Reports that a failover has removed messages before a position. Other messages can have their numbers now. The application must undo
 * their effects and continue at the {@link #fork()}, or build its state again from an earlier position.
 */
public final class RewoundException extends IOException {
    private static final long serialVersionUID = 1;

    private final byte[] fork;

    RewoundException(final Path directory, final String problem, final Position fork) {
        super(directory + ": " + problem + ". Undo the effects of the messages from " + fork.number()
                + " on, and read them again");
        this.fork = fork.toBytes();
    }

    /** Returns the position of the first message that can differ. It is the start if this site cannot tell where the histories part. */
    public Position fork() {
        return Position.of(fork);
    }
}
