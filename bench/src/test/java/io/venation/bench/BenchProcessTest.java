package io.venation.bench;

import static io.venation.bench.BenchRuns.command;
import static io.venation.bench.BenchRuns.output;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.bench.internal.wan.EmulatedLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Runs the benchmarks that start other processes. */
@Tag("nightly")
final class BenchProcessTest {
    @TempDir
    private Path directory;

    @Test
    @Tag("long")
    void shouldCompareALinkWithTcp() throws IOException, InterruptedException {
        final String cause = EmulatedLine.unavailabilityCause();
        assumeTrue(cause == null, cause);
        final List<Object> rows = JSON.std.listFrom(output(
                "bench",
                "link",
                "--rate",
                "200m",
                "--rtt",
                "10ms",
                "--loss",
                "0.1%",
                "--outage",
                "20ms",
                "--outage-every",
                "1s",
                "--mb",
                "3",
                "--variants",
                "cubic,send,open,buffer,sync,share",
                "--delay",
                "5m",
                "--seconds",
                "1",
                "--json"));
        assertEquals(
                List.of(
                        "peer:tcp-bbr",
                        "peer:tcp-cubic",
                        "send",
                        "send --open",
                        "small socket buffer",
                        "sync",
                        "send beside TCP",
                        "TCP BBR beside send",
                        "parity 0",
                        "parity 10"),
                rows.stream().map(row -> ((Map<?, ?>) row).get("variant")).toList());
        for (final Object row : rows) {
            assertEquals(20.0, ((Map<?, ?>) row).get("outage_ms"));
            assertEquals(1_000.0, ((Map<?, ?>) row).get("outage_every_ms"));
        }
    }

    @Test
    @Tag("long")
    void shouldMeasureAutomaticFailovers() throws IOException, InterruptedException {
        assumeTrue(
                EmulatedLine.unavailabilityCause() == null && EmulatedLine.isCommand("etcd"),
                "skipped: needs root and etcd");
        final Map<?, ?> row = (Map<?, ?>) JSON.std
                .listFrom(output("bench", "link", "--switchovers=2", "--kill", "--json"))
                .getFirst();
        assertEquals("killed", row.get("variant"));
        assertEquals(2, ((List<?>) row.get("each_ms")).size());
    }

    /** Interrupts a benchmark when it, or a command that it has started, runs a media driver. */
    @ParameterizedTest
    @ValueSource(strings = {"ipc", "link --mb 5 --variants send"})
    void shouldLeaveNothingAfterAnInterruption(final String command) throws Exception {
        final String cause = EmulatedLine.unavailabilityCause();
        assumeTrue(!command.startsWith("link") || cause == null, cause);
        final Path err = directory.resolve("err");
        final Process process = command(("bench " + command).split(" "))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(err.toFile())
                .start();
        final Set<Long> pids = new HashSet<>(Set.of(process.pid()));
        while (memoryOf(pids).stream().noneMatch(path -> Files.exists(path.resolve("aeron")))) {
            assertTrue(process.isAlive(), () -> "ended too early: " + err);
            process.descendants().map(ProcessHandle::pid).forEach(pids::add);
            Thread.sleep(50);
        }
        new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();
        assertEquals(130, process.waitFor(), Files.readString(err));
        assertEquals(List.of(), memoryOf(pids));
    }

    /** Lists the directories of processes in shared memory. */
    private static List<Path> memoryOf(final Set<Long> pids) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/dev/shm"))) {
            return entries.filter(entry ->
                            pids.stream().anyMatch(pid -> entry.toString().contains("/venation-" + pid + "-")))
                    .toList();
        }
    }
}
