package io.venation.journal.internal;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryMonitorsTest {
    @Test
    void shouldHaveOneMonitorForAllPathsOfADirectoryAndAnotherForItsNeighbour(@TempDir final Path folder)
            throws IOException {
        final DirectoryMonitors monitors = new DirectoryMonitors();
        final Object monitor = monitors.of(folder.resolve("."));
        assertSame(monitor, monitors.of(folder));
        assertSame(monitor, monitors.of(Files.createSymbolicLink(folder.resolve("link"), folder)));
        assertNotSame(monitor, monitors.of(Files.createDirectory(folder.resolve("other"))));
    }
}
