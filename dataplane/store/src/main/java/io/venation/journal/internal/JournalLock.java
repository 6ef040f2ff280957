package io.venation.journal.internal;

import io.venation.internal.PrivateFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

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

    /** Creates a directory below a journal, with a lock file of its own, unless they exist. They get the mode and the owner of the journal. */
    public static Path createBelow(final Path directory, final Path own) throws IOException {
        final Path model = directory.resolve(StoreLock.NAME);
        final Path lock = Files.createDirectories(own).resolve(StoreLock.NAME);
        try {
            Files.createFile(lock, PrivateFiles.modeOfNew(model));
        } catch (final FileAlreadyExistsException _) {
            // from an earlier process
        }
        Path path = directory;
        for (final Path name : directory.relativize(lock)) {
            path = path.resolve(name);
            if (Files.isSymbolicLink(path)) { // it can lead to files of other users
                break;
            }
            PrivateFiles.keepOwner(path, model);
        }
        return own;
    }
}
