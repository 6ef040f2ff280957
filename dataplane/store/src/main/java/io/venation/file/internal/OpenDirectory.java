package io.venation.file.internal;

import io.venation.file.internal.target.DirectoryHandle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Keeps a directory open and finds names relative to it, not along its path. If another process replaces a directory on
 * the path with a symbolic link, nothing is read or written elsewhere.
 *
 * <p>Pass the paths that {@link #place} returns to the methods of {@link Files}. They begin with {@code
 * /proc/self/fd}, which leads to the open directory.
 *
 * <p>Any thread; the paths are valid until {@link #close}.
 */
public final class OpenDirectory implements AutoCloseable {
    public final DirectoryHandle handle;

    private OpenDirectory(final DirectoryHandle handle) {
        this.handle = handle;
    }

    /**
     * Opens a directory by its path.
     *
     * @param path absolute; symbolic links are followed.
     * @return the directory.
     * @throws IOException if it is no directory, or cannot be opened.
     */
    public static OpenDirectory at(final Path path) throws IOException {
        return new OpenDirectory(DirectoryHandle.at(path));
    }

    /**
     * Returns this directory, for the methods of {@link Files}. The last part can be a symbolic link: do not add
     * NOFOLLOW_LINKS.
     */
    public Path place() {
        return handle.place();
    }

    /** Returns a name in this directory, for the methods of {@link Files} with {@link LinkOption#NOFOLLOW_LINKS}. */
    public Path place(final Path name) {
        return handle.place(name);
    }

    @Override
    public void close() {
        handle.close();
    }
}
