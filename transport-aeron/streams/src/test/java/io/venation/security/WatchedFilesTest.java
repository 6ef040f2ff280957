package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.internal.WatchedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the layout of a Kubernetes Secret: each file is a link into a linked directory, which an update replaces. */
final class WatchedFilesTest {
    private final List<String> log = new ArrayList<>();

    @TempDir
    private Path folder;

    private Path file;
    private WatchedFiles<Integer> number;

    @BeforeEach
    void watch() throws IOException {
        update("1");
        file = Files.createSymbolicLink(folder.resolve("number"), Path.of("..data/number"));
        number = new WatchedFiles<>(List.of(file), () -> Integer.valueOf(Files.readString(file)));
    }

    private void update(final String text) throws IOException {
        final Path version = Files.createTempDirectory(folder, "..");
        Files.writeString(version.resolve("number"), text);
        Files.move(
                Files.createSymbolicLink(folder.resolve("..new"), version),
                folder.resolve("..data"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private List<String> poll(final int count) {
        for (int i = 1; i < count; i++) {
            number.poll(Instant.EPOCH, log::add);
        }
        return number.poll(Instant.EPOCH, log::add);
    }

    @Test
    void shouldUseOnlyContentsThatHaveStoppedChanging() throws IOException {
        update("2");
        poll(1);
        Files.writeString(file, "23");
        poll(1);
        assertEquals(1, number.get());
        poll(3);
        assertEquals(23, number.get());
        assertEquals(List.of("read again: " + file), log);
    }

    @Test
    void shouldKeepTheLastValueAndWarnWhileTheFileIsInvalidOrMissing() throws IOException {
        update("two");
        assertTrue(poll(3).getFirst().contains("two"));
        Files.delete(file.toRealPath());
        assertTrue(poll(2).getFirst().contains(file + ": is missing"));
        assertEquals(1, number.get());
        update("1");
        assertEquals(List.of(), poll(2));
    }
}
