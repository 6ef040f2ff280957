package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Forces nothing to disk, for tests without a loss of power. They open and close so many stores that they would mostly
 * wait for the disk.
 */
final class UnforcedFiles extends StoreFiles {
    static final StoreFiles INSTANCE = new UnforcedFiles();

    private UnforcedFiles() {}

    @Override
    public void force(final Path path, final FileChannel channel) {
        // the data stays in the page cache
    }

    @Override
    public void forceDirectory(final Path directory) {
        // as above
    }
}
