package io.venation.store;

import io.venation.internal.PrivateFiles;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether a directory contains a store, can become one, or contains other files. */
final class StoreDirectory {
    /** The files that remain if a process is killed while it creates a store. */
    private static final Set<String> BEGINNING = Set.of(StoreLock.NAME, "journal-00000000.new");

    /** The directory that an empty file system contains. */
    private static final String LOST_AND_FOUND = "lost+found";

    private StoreDirectory() {}

    /**
     * Makes the directory of a new store private and durable. An existing store does not change.
     *
     * @throws StoreException if the directory contains files but no store.
     */
    static void prepare(final Path directory, final StoreFiles files) throws IOException {
        if (Files.isDirectory(directory)) {
            if (header(directory).isPresent()) {
                return;
            }
            requireEmpty(directory);
        }
        try {
            PrivateFiles.claim(directory, files::forceDirectory);
        } catch (final FileAlreadyExistsException e) {
            throw new StoreException(Path.of(e.getFile()), "is not a directory. Choose another one for the store");
        }
        StoreLock.createPrivate(directory);
    }

    /**
     * Checks that a new store in a directory would not mix with existing files.
     *
     * @throws StoreException if it contains anything except the files of an interrupted creation.
     */
    static void requireEmpty(final Path directory) throws IOException {
        for (final Path path : list(directory)) {
            final String name = path.getFileName().toString();
            if (!BEGINNING.contains(name)
                    && !(name.equals(LOST_AND_FOUND) && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))) {
                throw new StoreException(
                        directory,
                        "is not empty, and holds no store. Choose a new or an empty directory for the store");
            }
        }
    }

    /** Returns the first undamaged header among the files of a store, or empty if the directory contains no store. */
    static Optional<StoreHeader> header(final Path directory) throws IOException {
        for (final Path path : list(directory)) {
            for (final FileKind kind : FileKind.values()) {
                if (kind.isOf(path) && Files.isRegularFile(path)) {
                    try (FileChannel channel = FileChannel.open(path)) {
                        return Optional.of(StoreHeader.read(path, channel, 0, kind));
                    } catch (final DamagedHeaderException _) {
                        // the other files of the store contain the same data
                    }
                }
            }
        }
        return Optional.empty();
    }

    static List<Path> list(final Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.sorted().toList();
        }
    }
}
