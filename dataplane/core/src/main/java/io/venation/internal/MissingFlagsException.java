package io.venation.internal;

import java.util.List;

/** Reports that the JVM was started without flags that a library needs. The message is one line for the user. */
public final class MissingFlagsException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    /** Names the flags to add. */
    public MissingFlagsException(final List<String> flags) {
        super("JVM flags are missing, start java with: " + String.join(" ", flags));
    }
}
