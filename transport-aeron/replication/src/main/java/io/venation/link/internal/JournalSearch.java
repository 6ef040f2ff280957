package io.venation.link.internal;

import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.control.ControlMap;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds streams in a directory that can also contain other files. */
public final class JournalSearch {
    private JournalSearch() {}

    /** Returns whether a directory has a journal, even one that cannot be opened. */
    public static boolean isJournal(final Path directory) {
        try {
            return JournalDirectory.hasJournal(directory);
        } catch (final IOException _) {
            return Files.exists(directory.resolve(ControlMap.NAME));
        }
    }

    /** Returns whether {@code --all-in} takes a subdirectory with this name for a stream. */
    public static boolean isStreamName(final String name) {
        return !name.isEmpty() && !name.startsWith(".") && !name.contains("/") && !name.equals("lost+found");
    }

    /** Returns the journals in a parent, or else the directory itself. A stream that has lost its journal is no parent of its tails. */
    public static List<Path> journalsAt(final Path directory) throws IOException {
        final List<Path> children = isJournal(directory)
                        || !Files.isDirectory(directory)
                        || Files.exists(directory.resolve(StoreLock.NAME))
                ? List.of()
                : allIn(directory).stream().filter(JournalSearch::isJournal).toList();
        return children.isEmpty() ? List.of(directory) : children;
    }

    /** Returns the subdirectories that {@code --all-in} runs, in the order of their names. */
    public static List<Path> allIn(final Path parent) throws IOException {
        try (Stream<Path> paths = Files.list(parent)) {
            return paths.filter(path -> isStreamName(path.getFileName().toString()) && Files.isDirectory(path))
                    .sorted()
                    .toList();
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
