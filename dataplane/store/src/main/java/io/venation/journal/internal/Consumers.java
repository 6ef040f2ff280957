package io.venation.journal.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the consumers of a journal. A consumer with a local position stays local, even if another site shares its name. */
public final class Consumers {
    public static final String DIRECTORY = "consumers";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /** The link's own shared positions: {@link StreamSettings} and {@link Conflict}s. */
    private static final Pattern RESERVED = Pattern.compile("\\.(settings|conflict-[0-9a-f-]{36})");

    private Consumers() {}

    public static boolean isReserved(final String name) {
        return RESERVED.matcher(name).matches();
    }

    public static boolean isName(final String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns a name, or throws {@link IllegalArgumentException}. */
    public static String requireName(final String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("consumer='" + name
                    + "': must have 1 to 64 of the characters A-Z a-z 0-9 . _ - and start with a letter or digit");
        }
        return name;
    }

    public static Path directoryOf(final Path directory, final String name) {
        return directory.resolve(DIRECTORY).resolve(name);
    }

    /** Returns the names that have a directory, in order. Some can be without a position. */
    public static List<String> names(final Path directory) throws IOException {
        return names(directory, Consumers::isName);
    }

    /** Does the same for the names that pass a test. */
    public static List<String> names(final Path directory, final Predicate<String> isWanted) throws IOException {
        final Path parent = directory.resolve(DIRECTORY);
        if (!Files.isDirectory(parent) || !Files.isReadable(parent)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.list(parent)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(isWanted)
                    .sorted()
                    .toList();
        }
    }

    public static boolean isLocal(final Path directory, final String name) {
        return Files.exists(directoryOf(directory, name).resolve(ConsumerFile.NAME));
    }

    /** Returns whether a consumer is shared at this site. Its position can be damaged. */
    public static boolean isShared(final Path directory, final JournalView control, final String name)
            throws IOException {
        final SharedFile file = new SharedFile(directory, control, name);
        if (isLocal(directory, name) || !file.exists()) {
            return false;
        }
        final SharedPosition position = file.read();
        return position == null || !position.isRemoved();
    }

    /** Returns whether a local consumer hides one that another site shares. */
    public static boolean hidesShared(final Path directory, final JournalView control, final String name)
            throws IOException {
        final boolean hasBoth = isLocal(directory, name)
                && Files.isReadable(directoryOf(directory, name).resolve(SharedFile.NAME));
        final SharedPosition shared = hasBoth ? new SharedFile(directory, control, name).read() : null;
        return shared != null && !shared.isRemoved();
    }

    /** Returns the position of a consumer, or null if it is missing or damaged. A local one can lie beyond a fork. */
    public static ReadPosition position(final Path directory, final JournalView control, final String name)
            throws IOException {
        if (isLocal(directory, name)) {
            return new ConsumerFile(
                            directoryOf(directory, name), control.header().streamId())
                    .position();
        }
        final SharedPosition shared = new SharedFile(directory, control, name).read();
        return shared == null || shared.isRemoved() ? null : new ReadPosition(shared.next(), shared.generation());
    }
}
