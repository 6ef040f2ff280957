package io.venation.log;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Reports that an append was accepted, but not acknowledged. Its message can still reach the cursors, or a failover can remove it. If the
 * application appends it again, the log can have it twice.
 */
public final class InDoubtException extends IOException {
    private static final long serialVersionUID = 1;

    private final byte[] position;

    InDoubtException(final Path directory, final Position position, final String reason, final Throwable cause) {
        super(directory + ": message " + position.number() + " is in doubt, because " + reason, cause);
        this.position = position.toBytes();
    }

    /** Returns the position at which a cursor delivers the message if it survives. Otherwise another message can get its number. */
    public Position position() {
        return Position.of(position);
    }
}
