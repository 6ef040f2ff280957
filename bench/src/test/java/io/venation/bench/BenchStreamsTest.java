package io.venation.bench;

import static io.venation.bench.BenchRuns.assertRows;
import static io.venation.bench.BenchRuns.output;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.jr.ob.JSON;

/** Runs the benchmarks of streams. */
final class BenchStreamsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"latency --seconds 1 --rate 1000 --rounds 1, 4"})
    @Tag("long")
    void shouldPrintRowsOfLongerRuns(final String benchmark, final int rowCount)
            throws IOException, InterruptedException {
        assertRows(rowCount, benchmark);
    }

    @ParameterizedTest
    @CsvSource({"ipc --rounds 1 --millis 50 --workers 1, 5"})
    @Tag("nightly")
    void shouldPrintRows(final String benchmark, final int rowCount) throws IOException, InterruptedException {
        assertRows(rowCount, benchmark);
    }

    @ParameterizedTest
    @CsvSource({
        "ring, raw sealed peer:one-to-one peer:disruptor",
        "ipc, raw sealed peer:chronicle-queue",
        "udp, raw sealed raw-encrypted sealed-encrypted peer:tcp-commons-codec"
    })
    @Tag("nightly")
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
    void shouldWriteHistogramsAndPlotThem() throws IOException, InterruptedException {
        final Path hdr = directory.resolve("hdr");
        final String text = output(
                "bench",
                "latency",
                "--seconds",
                "1",
                "--rate",
                "500",
                "--rounds",
                "1",
                "--transport",
                "udp",
                "--hdr",
                hdr.toString());
        assertTrue(text.contains("UDP, MTU 62,400 bytes, not encrypted"), text);
        for (final String variant : List.of("raw", "sealed")) {
            final HistogramLogReader log = new HistogramLogReader(
                    hdr.resolve("udp-" + variant + ".hdr").toFile());
            assertEquals(500, ((Histogram) log.nextIntervalHistogram()).getTotalCount());
            assertTrue(Files.readString(hdr.resolve("udp.svg")).contains("udp-" + variant));
        }
    }

    @Test
    @Tag("long")
    void shouldPublishATableOnce(@TempDir final Path folder) throws Exception {
        final String[] words = {
            "bench", "publish", folder.toString(), "--parts=streams", "--results=" + folder.resolve("json")
        };
        final Path page = Path.of(BenchRuns.output(words).strip());
        final String text = Files.readString(page);
        assertTrue(text.contains("| IPC, GB/s |") && !text.contains("not measured"), text);
        BenchRuns.output(words);
        assertEquals(text, Files.readString(page));
    }
}
