package io.venation.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DriverDirectoriesTest {
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path memory;

    private static Path place(final DriverDirectories directories, final Path preferred) throws IOException {
        try (ProcessDirectory directory = directories.create(preferred)) {
            return directory.path().getParent();
        }
    }

    @Test
    void shouldUseSharedMemoryWithoutAWarning() throws IOException {
        assertEquals(memory, place(new DriverDirectories(1, warnings::add), memory));
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldWarnOnceIfSharedMemoryIsTooSmall() throws IOException {
        final DriverDirectories directories = new DriverDirectories(1L << 60, warnings::add);
        assertEquals(TEMPORARY, place(directories, memory));
        assertEquals(TEMPORARY, place(directories, memory));
        assertLinesMatch(
                List.of("\\Q" + memory + "\\E has .*B free of .*B, but 1.0 EiB are needed. .* in \\Q" + TEMPORARY
                        + "\\E .*docker run --shm-size=\\d+g.*"),
                warnings);
    }

    @Test
    void shouldWarnIfSharedMemoryIsMissing() throws IOException {
        assertEquals(TEMPORARY, place(new DriverDirectories(1, warnings::add), memory.resolve("shm")));
        assertLinesMatch(List.of(".*/shm does not exist\\. .*tmpfs.*"), warnings);
    }
}
