package io.venation.journal.internal;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Has one monitor for each directory. All paths of a directory get the same one, and a thread that waits for the disk blocks no thread that
 * works on another journal. Any thread.
 */
public final class DirectoryMonitors {
    private final WeakTable<Monitor> monitors = new WeakTable<>(Monitor::new);

    /** The key is null if the directory is missing. */
    private record Monitor(Object fileKey) {}

    public Object of(final Path directory) throws IOException {
        return monitors.of(keyOf(directory));
    }

    private static Object keyOf(final Path directory) throws IOException {
        try {
            return StoreFiles.fileKey(directory);
        } catch (final NoSuchFileException _) {
            return null;
        }
    }
}
