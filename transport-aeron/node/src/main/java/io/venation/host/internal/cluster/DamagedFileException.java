package io.venation.host.internal.cluster;

import java.io.IOException;
import java.nio.file.Path;

/** Reports that a file of a log has other contents than the node has written. */
final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedFileException(final Path file, final String problem) {
        super(file + ": " + problem);
    }
}
