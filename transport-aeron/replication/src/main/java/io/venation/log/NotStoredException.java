package io.venation.log;

import java.io.IOException;
import java.nio.file.Path;

/** Reports that no site has the message of an append, and that none will get it. It is safe to append it again, here or at another site. */
public final class NotStoredException extends IOException {
    private static final long serialVersionUID = 1;

    NotStoredException(final Path directory, final String reason, final Throwable cause) {
        super(directory + ": the message was not stored, because " + reason, cause);
    }
}
