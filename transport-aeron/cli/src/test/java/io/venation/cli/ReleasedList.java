package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** Compares names that programs use with a list that was recorded from the release. */
public final class ReleasedList {
    private ReleasedList() {}

    /** Fails if a line of the list was not found. Writes the list for the next release to {@code target/released}. */
    public static void assertKept(final String list, final Collection<String> found) throws IOException {
        final Path current = Files.createDirectories(Path.of("target/released")).resolve(list + ".txt");
        Files.write(current, new TreeSet<>(found));
        try (InputStream released = ReleasedList.class.getResourceAsStream("/released/" + list + ".txt")) {
            assertNotNull(released, list);
            assertEquals(
                    List.of(),
                    new String(released.readAllBytes(), UTF_8)
                            .lines()
                            .filter(line -> !found.contains(line))
                            .toList(),
                    "released, but not in " + current + " (see docs/reference/stability.md)");
        }
    }
}
