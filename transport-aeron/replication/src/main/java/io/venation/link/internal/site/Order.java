package io.venation.link.internal.site;

import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Names a step that a site takes only if its operator allows it. An option of the service allows it for all streams. A command allows it for
 * one stream by holding a lock, so a killed command leaves no permission behind.
 */
public enum Order {
    /** Create the stream, if no peer has it. */
    CREATE,
    /** Move the frames that a new original lacks to a tail. */
    REWIND,
    /** Continue after frames that no peer has any more. */
    RESTART,
    /** Remove the stream from the record of the arbiter, or from the {@link StreamList}. No option allows that. */
    DELETE;

    private final String lock = SiteLocks.RUN + "/" + command();

    /** Returns the name of the command, which is also that of the option. */
    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isGiven(final Path directory) throws IOException {
        return Files.exists(directory.resolve(lock)) && SiteLocks.isHeld(directory, lock);
    }

    StoreLock give(final Path directory) throws IOException {
        return SiteLocks.take(directory, lock);
    }
}
