package io.venation.journal.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the consumers of a journal. */
public final class Consumers {
    public static final String DIRECTORY = "consumers";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /** The link's own shared positions: its settings and its conflicts. */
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
}
