package io.venation.file.internal.target;

import java.io.IOException;

/** Reports an entry whose kind is in the way. The message is a sentence without its subject, the path. */
public final class KindConflict extends IOException {
    private static final long serialVersionUID = 1L;

    public KindConflict(final String predicate) {
        super(predicate);
    }
}
