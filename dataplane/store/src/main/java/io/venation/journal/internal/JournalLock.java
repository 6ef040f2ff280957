package io.venation.journal.internal;

import io.venation.store.StoreLock;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Reads the lock file of a journal, which shows its writer and its owner. */
public final class JournalLock {
    private JournalLock() {}

    public static boolean hasWriter(final Path directory) throws IOException {
        try {
            return StoreLock.isHeld(directory);
        } catch (final NoSuchFileException | AccessDeniedException _) {
            return false;
        }
    }

    /** Gives a new file the owner of the lock file, so that a command of root does not shut the service out. */
    public static void keepOwner(final Path file) throws IOException {
        keepOwner(file, file.resolveSibling(StoreLock.NAME));
    }

    /** Gives a new file or directory the owner of another one. */
    public static void keepOwner(final Path file, final Path model) throws IOException {
        if (file.getFileSystem().equals(FileSystems.getDefault())) {
            try {
                for (final String attribute : List.of("unix:uid", "unix:gid")) {
                    Files.setAttribute(
                            file, attribute, Files.getAttribute(model, attribute), LinkOption.NOFOLLOW_LINKS);
                }
            } catch (final FileSystemException _) {
                // only root may do that
            }
        }
    }
}
