package io.venation.journal.internal;

import io.venation.internal.PrivateFiles;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.StateFiles;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/** Decides whether a directory contains a journal, can become one, or contains other files. */
public final class JournalDirectory {
    private static final String LOST_AND_FOUND = "lost+found";

    /** Directories with the positions of consumers, and with the locks of the service and of a promotion. */
    private static final List<String> SUBDIRECTORIES = List.of("consumers", "run", "promote");

    private JournalDirectory() {}

    /**
     * Returns whether a directory contains a journal.
     *
     * @param directory any path.
     * @return false if it is missing or empty.
     * @throws StoreException if it contains other files.
     * @throws IOException    if the directory cannot be read.
     */
    public static boolean hasJournal(final Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return false;
        }
        if (!Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()) { // reports a dead disk too
            throw new StoreException(directory, "is not a directory. Choose another one for the journal");
        }
        if (SegmentFiles.list(directory).length > 0 || hasOnlyState(directory)) {
            return true;
        }
        final List<Path> paths;
        try (Stream<Path> listed = Files.list(directory)) {
            paths = listed.toList();
        }
        final Path control = directory.resolve(ControlMap.NAME);
        // The file can belong to another program. A journal creates its lock file before the control file.
        final boolean hasControl = paths.contains(directory.resolve(StoreLock.NAME)) && Files.isRegularFile(control);
        if (hasControl && ControlMap.hasHeader(directory)) {
            return true;
        }
        if (paths.stream().allMatch(path -> isOfEmptyDirectory(path) || hasControl && path.equals(control))) {
            return false;
        }
        throw new StoreException(
                directory, "is not empty, and contains no journal. Choose a new or an empty directory for the journal");
    }

    /** A journal that is being created has its state before its control file. */
    private static boolean hasOnlyState(final Path directory) throws IOException {
        return StateFiles.exist(directory) && !JournalLock.hasWriter(directory);
    }

    private static boolean isOfEmptyDirectory(final Path path) {
        return path.endsWith(StoreLock.NAME)
                || StateFiles.NAMES.stream().anyMatch(path::endsWith) // their first write was torn
                || ((path.endsWith(LOST_AND_FOUND) || SUBDIRECTORIES.stream().anyMatch(path::endsWith))
                        && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS));
    }

    /** Throws if a directory contains a journal or other files. */
    public static void requireNoJournal(final Path directory) throws IOException {
        if (hasJournal(directory)) {
            throw new StoreException(directory, "contains a journal already");
        }
    }

    /** Makes the directory of a new journal private and durable. Throws if it contains a journal or other files. */
    public static void prepare(final Path directory, final StoreFiles files) throws IOException {
        requireNoJournal(directory);
        try {
            PrivateFiles.claim(directory, files::forceDirectory);
            StoreLock.createPrivate(directory);
        } catch (final FileAlreadyExistsException e) {
            throw new StoreException(Path.of(e.getFile()), "is not a directory. Choose another one for the journal");
        }
    }
}
