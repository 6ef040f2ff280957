package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests that each benchmark runs and prints rows in the documented form. It does not check the measured values. */
final class BenchCommandTest {
    @TempDir
    private Path directory;

    @Test
    void shouldHaveHelpTextsThatCanBeFormatted() {
        for (final CommandLine command :
                new CommandLine(new BenchCommand()).getSubcommands().values()) {
            final CommandLine.Model.UsageMessageSpec usage =
                    command.getCommandSpec().usageMessage();
            Stream.of(usage.description(), usage.footer())
                    .flatMap(Stream::of)
                    .forEach(text -> assertDoesNotThrow(() -> String.format(text), text));
        }
    }

    @Test
    void shouldPrintAndPlotKernelRows() throws IOException, InterruptedException {
        final Path plot = directory.resolve("plot.svg");
        final String output = output(
                "bench", "kernels", "--json", "--algorithm", "r96,seal-chain", "--quick", "--plot", plot.toString());
        final List<Object> rows = JSON.std.listFrom(output);
        assertTrue(rows.size() >= 3, rows::toString);
        final Path results = Files.writeString(directory.resolve("results.json"), output);
        final Path plotAgain = directory.resolve("again.svg");
        output("bench", "plot", results.toString(), plotAgain.toString());
        assertEquals(-1, Files.mismatch(plot, plotAgain));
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
        final String error = new String(process.getErrorStream().readAllBytes());
        assertEquals(2, process.waitFor(), error);
        assertTrue(error.contains("--peer=" + peer + "=" + library + ": the library has no function "), error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicate --rounds 0", "cut --writes 50001", "monitoring --rounds 0"})
    void shouldRefuseCountsOutOfRange(final String arguments) {
        final CommandLine command = new CommandLine(new BenchCommand()).setErr(new PrintWriter(Writer.nullWriter()));
        assertEquals(2, command.execute(arguments.split(" ")));
    }

    @Test
    void shouldRefuseToPlotAnythingElse() throws IOException, InterruptedException {
        final Path results = Files.writeString(directory.resolve("results.json"), "[{\"machine\": 1}]");
        final Path plot = directory.resolve("plot.svg");
        final Process process =
                command("bench", "plot", results.toString(), plot.toString()).start();
        final String error = new String(process.getErrorStream().readAllBytes());
        assertEquals(1, process.waitFor(), error);
        assertTrue(error.contains(results + ": not the output of"), error);
        assertTrue(Files.notExists(plot));
    }

    @ParameterizedTest
    @CsvSource({
        "scaling --rounds 1 --threads 2, 2",
        "latency --seconds 1 --rate 1000 --rounds 1, 4",
        "handshake --seconds 1 --strangers 100 --rounds 1, 4",
        "nodes --messages 5 --warm-up 0 --rounds 1 --idle 1, 6",
        "monitoring --rounds 1 --warm-up 0, 3",
        "work --rounds 1 --millis 10, 2",
        "tree --rounds 1 --entries 20000, 10",
        "transactions --seconds 0.1 --warm-up 0 --rounds 1, 12",
        "cut --entries 1000 --writes 100 --rounds 1, 1",
        "ipc --rounds 1 --millis 50 --workers 1, 5",
        "ipc --rounds 1 --millis 5 --sweep, 21",
        "store --mib 4 --file-mib 2 --index-entries 5000 --rounds 1 --dir, 55",
        "sync --frames 500 --differing 10 --rounds 2 --dir, 1",
        "replicate --mib 8 --rounds 1 --dir, 2"
    })
    void shouldPrintRows(final String command, final int rowCount) throws IOException, InterruptedException {
        final List<String> words = new ArrayList<>(List.of("bench"));
        words.addAll(List.of(command.split(" ")));
        if (command.endsWith("--dir")) {
            words.add(directory.toString());
        }
        words.add("--json");
        final List<Object> rows = JSON.std.listFrom(output(words.toArray(String[]::new)));
        assertEquals(rowCount, rows.size(), rows::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "ring, raw sealed peer:one-to-one peer:disruptor",
        "ipc, raw sealed peer:chronicle-queue",
        "udp, raw sealed raw-encrypted sealed-encrypted peer:tcp-commons-codec"
    })
    void shouldMeasurePeersInTheSameRun(final String what, final String variants)
            throws IOException, InterruptedException {
        final List<Object> rows = JSON.std.listFrom(output("bench", what, "--rounds", "1", "--millis", "50", "--json"));
        final List<?> measured = rows.stream()
                .map(row -> (Map<?, ?>) row)
                .filter(row -> row.get("what").equals(what))
                .map(row -> row.get("variant"))
                .toList();
        assertEquals(List.of(variants.split(" ")), measured);
    }

    @Test
    void shouldWriteHistogramsAndPlotThem() throws IOException {
        final Path hdr = directory.resolve("hdr");
        assertDoesNotThrow(() -> output(
                "bench",
                "latency",
                "--seconds",
                "1",
                "--rate",
                "500",
                "--rounds",
                "1",
                "--transport",
                "ipc",
                "--hdr",
                hdr.toString()));
        for (final String variant : List.of("raw", "sealed")) {
            final HistogramLogReader log = new HistogramLogReader(
                    hdr.resolve("ipc-" + variant + ".hdr").toFile());
            assertEquals(500, ((Histogram) log.nextIntervalHistogram()).getTotalCount());
            assertTrue(Files.readString(hdr.resolve("ipc.svg")).contains("ipc-" + variant));
        }
    }

    /**
     * Some libraries unpack native code to {@code ~/.cache}. Some systems mount that folder with {@code noexec}, so
     * loading the code fails and prints two stack traces.
     */
    @Test
    void shouldUnpackNoNativeLibraryInTheHomeDirectoryForAStore() throws IOException, InterruptedException {
        final Path home = Files.createDirectory(directory.resolve("home"));
        final Path file = Files.writeString(directory.resolve("file"), "text");
        final ProcessBuilder put = command(
                "store",
                "put",
                file.toString(),
                "--store",
                directory.resolve("store").toString());
        put.command().add(1, "-Duser.home=" + home);
        final Process process = put.redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), output);
        try (Stream<Path> unpacked = Files.walk(home)) {
            assertEquals(List.of(home), unpacked.toList());
        }
    }

    static String output(final String... words) throws IOException, InterruptedException {
        final Process process =
                command(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        final String output = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    static ProcessBuilder command(final String... words) throws IOException, InterruptedException {
        final List<String> command =
                new ArrayList<>(TestLauncher.command(List.of(words).contains("kernels")));
        command.addAll(List.of(words));
        return new ProcessBuilder(command);
    }
}
