package io.venation.journal.internal;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Has one monitor for each file system. All paths of a directory get the same one, and a disk that hangs blocks no thread that works on
 * another. Any thread.
 */
public final class DiskMonitors {
    private static final Object UNKNOWN = new Object();

    private final Map<Object, Object> monitors = new ConcurrentHashMap<>();

    public Object of(final Path directory) {
        return monitors.computeIfAbsent(diskOf(directory), _ -> new Object());
    }

    /** Returns a value that identifies the file system of a directory, which need not exist yet. */
    public static Object diskOf(final Path directory) {
        final boolean hasDevices = directory.getFileSystem().equals(FileSystems.getDefault())
                && directory.getFileSystem().supportedFileAttributeViews().contains("unix");
        for (Path path = directory.toAbsolutePath(); hasDevices && path != null; path = path.getParent()) {
            try {
                return Files.getAttribute(path, "unix:dev");
            } catch (final IOException _) {
                // it would be created on the file system of its parent
            }
        }
        return UNKNOWN;
    }
}
