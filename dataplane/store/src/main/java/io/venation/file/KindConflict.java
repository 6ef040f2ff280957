package io.venation.file;

import java.io.IOException;

/** Reports an entry whose kind is in the way. The message is a sentence without its subject, the path. */
final class KindConflict extends IOException {
    private static final long serialVersionUID = 1L;

    KindConflict(final String predicate) {
        super(predicate);
    }
}
