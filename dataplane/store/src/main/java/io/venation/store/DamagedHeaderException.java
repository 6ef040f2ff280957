package io.venation.store;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Reports a damaged file: its header fails its checksum, or its length is wrong. A file of another kind or version is a
 * {@link StoreException}.
 */
final class DamagedHeaderException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedHeaderException(final Path path, final String reason) {
        super(path + ": " + reason);
    }
}
