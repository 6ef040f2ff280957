package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs Venation's driver as the driver of an application. */
@SmallProfile
final class NamedDriverTest {
    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private Path directory;

    @BeforeEach
    void name() throws IOException {
        directory = folder.toRealPath().resolve("aeron");
    }

    @AfterEach
    void clear() {
        System.clearProperty("aeron.dir");
    }

    private LatticePlane launch() throws IOException {
        return LatticePlane.launch(new PlaneContext().aeronDirectoryName(directory.toString()));
    }

    private String mode() throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
    }

    private void assertRefused(final String cause) {
        final String message = assertThrows(IOException.class, this::launch).getMessage();
        assertTrue(message.startsWith(directory + ": " + cause), message);
    }

    private static Path directoryOf(final LatticePlane plane) {
        return plane.aeron().context().aeronDirectory().toPath();
    }

    @Test
    void shouldServeStockClientsAndAeronStat() throws Exception {
        try (LatticePlane plane = launch();
                Aeron aeron = Aeron.connect(StockAeron.client(directory))) {
            final String udp = "aeron:udp?term-length=64k|so-rcvbuf=128k|endpoint=" + FreePort.findAddress();
            for (final String channel : List.of("aeron:ipc?term-length=64k", udp)) {
                StockAeron.exchangePlain(aeron.addPublication(channel, 1), aeron.addSubscription(channel, 1), 300);
            }
            plane.addMessageSubscription("aeron:ipc", 4711);
            final String counters = StockAeron.run(TestJvm.shortLived(
                    "-cp",
                    StockAeron.jar("1.49.3"),
                    "-Daeron.dir=" + directory,
                    "io.aeron.samples.AeronStat",
                    "watch=false"));
            assertTrue(counters.contains("Bytes sent") && counters.contains("stream 4711"), counters);
            assertEquals("rwx------", mode());
        }
        assertArrayEquals(new String[0], folder.toFile().list());
    }

    @ParameterizedTest
    @CsvSource({"rwxrwx---, rwxrwx---", "rwxr-xr-x, rwx------"})
    void shouldKeepAnExistingDirectoryFromOtherUsers(final String before, final String after) throws Exception {
        Files.setPosixFilePermissions(Files.createDirectory(directory), PosixFilePermissions.fromString(before));
        launch().close();
        assertEquals(after, mode());
        assertArrayEquals(new String[0], directory.toFile().list());
    }

    @ParameterizedTest
    @ValueSource(strings = {"notes.txt", "images/cat.png"})
    void shouldNotDeleteOtherFiles(final String name) throws Exception {
        final Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "mine");
        assertRefused("contains " + name);
        assertEquals("mine", Files.readString(file));
    }

    @Test
    void shouldNotReplaceARunningDriver() throws Exception {
        for (final Callable<AutoCloseable> first : List.<Callable<AutoCloseable>>of(
                this::launch, () -> MediaDriver.launch(StockAeron.driver(directory)))) {
            try (var _ = first.call()) {
                assertRefused("another media driver runs there");
                Aeron.connect(StockAeron.client(directory)).close();
            }
        }
    }

    @Test
    void shouldTakeTheDirectoryOfAeronsPropertyOnlyOnRequest() throws Exception {
        System.setProperty("aeron.dir", directory.toString());
        try (LatticePlane unnamed = LatticePlane.launch();
                LatticePlane shared = LatticePlane.launch(new PlaneContext().sharesDriver(true))) {
            assertNotEquals(directory, directoryOf(unnamed));
            assertEquals(directory, directoryOf(shared));
        }
    }
}
