package io.venation.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.exceptions.StorageSpaceException;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.aeron.internal.AgentGate;
import io.venation.aeron.internal.TermMemory;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class DriverWatchTest {
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final NanoClock running = new AtomicLong()::incrementAndGet;

    @TempDir
    private Path directory;

    private DriverWatch watch(final NanoClock secondThread, final long wantedBytes) throws IOException {
        Files.createFile(directory.resolve("cnc.dat"));
        Files.createDirectory(directory.resolve(TermMemory.IMAGES));
        Files.createDirectory(directory.resolve(TermMemory.PUBLICATIONS));
        return new DriverWatch(
                directory, List.of(running, secondThread), wantedBytes, (cause, _) -> failures.add(cause.getMessage()));
    }

    private static void check(final DriverWatch watch, final int count) {
        for (int i = 0; i < count; i++) {
            watch.check();
        }
    }

    private void assertFailure(final String part) {
        assertEquals(1, failures.size(), failures::toString);
        assertTrue(failures.getFirst().contains(part), failures::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cnc.dat", TermMemory.IMAGES, TermMemory.PUBLICATIONS})
    void shouldReportARemovedFileOnce(final String name) throws IOException {
        final DriverWatch watch = watch(running, 0);
        check(watch, 2 * DriverWatch.PATIENCE_CHECKS);
        assertEquals(List.of(), failures);
        Files.delete(directory.resolve(name));
        check(watch, 2);
        assertFailure(directory + ": the files of the media driver were removed");
    }

    @Test
    void shouldReportAThreadThatTakesNoTurns() throws IOException {
        final DriverWatch watch = watch(() -> 7, 0);
        check(watch, DriverWatch.PATIENCE_CHECKS);
        assertEquals(List.of(), failures);
        watch.check();
        assertFailure("has not run for 30 s");
        assertTrue(watch.isStalled());
    }

    @Test
    void shouldReportAFullFileSystemOnlyIfItKeepsRefusingStreams() throws IOException {
        final DriverWatch watch = watch(running, Long.MAX_VALUE);
        check(watch, 2 * DriverWatch.PATIENCE_CHECKS);
        TermMemory.onError(new StorageSpaceException("full"));
        check(watch, 2 * DriverWatch.PATIENCE_CHECKS);
        assertEquals(List.of(), failures);
        TermMemory.onError(new StorageSpaceException("full"));
        watch.check();
        assertFailure("its file system is full");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldStopAPlaneAndItsAgentsWithoutTheirFiles(final boolean usesInvoker) throws Exception {
        try (LatticePlane plane = LatticePlane.launch(
                new PlaneContext().usesInvoker(usesInvoker).errorHandler(error -> failures.add(error.getMessage())))) {
            final AgentGate gate = new AgentGate(plane.aeron(), () -> {});
            assertNull(plane.driver().failure());
            IoUtil.delete(plane.aeron().context().aeronDirectory().getParentFile(), false);
            Turns.until(() -> !failures.isEmpty() && (usesInvoker || plane.isClosed()), Turns.of(plane::doWork));
            assertFailure("were removed");
            assertEquals(failures.getFirst(), plane.driver().failure());
            assertTrue(assertThrows(AgentTerminationException.class, gate::enter)
                    .getMessage()
                    .contains("were removed"));
        }
    }
}
