package io.venation.file.internal.source;

import java.io.IOException;

/** Reports that a file has changed in a way that can tear its copy. */
public final class FileChanged extends IOException {
    private static final long serialVersionUID = 1L;

    public FileChanged() {
        super("changed while it was read");
    }
}
