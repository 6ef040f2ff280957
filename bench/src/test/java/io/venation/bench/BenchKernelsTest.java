package io.venation.bench;

import static io.venation.bench.BenchRuns.command;
import static io.venation.bench.BenchRuns.output;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.bench.internal.kernel.KernelPlot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Runs the benchmarks of the hash kernels. */
@Tag("nightly")
final class BenchKernelsTest {
    @TempDir
    private Path directory;

    @Test
    void shouldPrintAndPlotKernelRows() throws IOException, InterruptedException {
        final Path plot = directory.resolve("plot.svg");
        final String output = output(
                "bench", "kernels", "--json", "--algorithm", "r96,seal-chain", "--quick", "--plot", plot.toString());
        final List<Object> rows = JSON.std.listFrom(output);
        assertTrue(rows.size() >= 3, rows::toString);
        final Path results = Files.writeString(directory.resolve("results.json"), output);
        assertEquals(Files.readString(plot), KernelPlot.svg(results));
        for (final Object row : rows) {
            assertEquals(
                    Set.of(
                            "machine",
                            "algorithm",
                            "mechanism",
                            "isa",
                            "batch",
                            "gb_per_s",
                            "gb_per_s_min",
                            "gb_per_s_max",
                            "runs",
                            "ns_per_frame",
                            "bytes_allocated_per_frame"),
                    ((Map<?, ?>) row).keySet());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"blake3", "sha3"})
    void shouldNameTheFunctionThatAPeerLacks(final String peer) throws IOException, InterruptedException {
        final Path library = Path.of(System.getProperty("java.home"), "lib", System.mapLibraryName("nio"));
        final Process process =
                command("bench", "kernels", "--peer", peer + "=" + library).start();
        final String error = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertEquals(2, process.waitFor(), error);
        assertTrue(error.contains("--peer=" + peer + "=" + library + ": the library has no function "), error);
    }
}
