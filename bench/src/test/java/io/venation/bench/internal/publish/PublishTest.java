package io.venation.bench.internal.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.bench.internal.BenchCommand;
import io.venation.cli.internal.process.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Writes tables and plots from given results. */
final class PublishTest {
    @TempDir
    private Path folder;

    private Rows rows(final String json) throws IOException {
        return new Rows(Files.writeString(folder.resolve("rows.json"), json.replace('\'', '"')));
    }

    @Test
    void shouldCompareRoundByRound() throws IOException {
        final Rows rows = rows("""
                [{'what': 'ipc', 'message_bytes': 1000, 'variant': 'venation', 'median': 1, 'values': [1]},
                 {'what': 'ipc', 'message_bytes': 100, 'variant': 'venation', 'median': 4000, 'values': [2000, 4000, 9000]},
                 {'what': 'ipc', 'message_bytes': 100, 'variant': 'raw', 'median': 3000, 'values': [8000, 1000, 3000]},
                 {'variant': 'sealed', 'gb': 1.5, 'gb_min': 1.25, 'gb_max': 2.5}, {'variant': 'raw', 'gb': 6}]""");
        final Table table = new Table(
                "t",
                List.of(
                        new Table.Row("b", "rate", "median", "what=ipc,message_bytes=100", "Aeron", "variant=raw"),
                        new Table.Row("b", "GB/s", "gb", "variant=sealed", "Aeron", "variant=raw"),
                        new Table.Row("b", "alone", "gb", "variant=raw", "", ""),
                        new Table.Row("b", "skipped", "gb", "variant=raw", "Kafka", "variant=kafka")));
        assertEquals(
                List.of(
                        "| rate | 4,000 (2,000–9,000) | Aeron | 3,000 (1,000–8,000) | 3 (0.25–4) |",
                        "| GB/s | 1.5 (1.25–2.5) | Aeron | 6 | 0.25 |",
                        "| alone | 6 |  |  |  |",
                        "| skipped | 6 | Kafka | not measured | not measured |"),
                table.format(Map.of("b", rows)).lines().skip(2).toList());
        assertThrows(CommandFailure.class, () -> rows("[{'cut"));
        assertThrows(CommandFailure.class, () -> rows("[1]"));
    }

    @Test
    void shouldSelectAValueWithAComma() throws IOException {
        final Rows rows = rows("[{'variant': 'set, 1', 'rate': 1}, {'variant': 'set, 10', 'rate': 7}]");
        assertEquals(7, rows.find("rate", "variant=set, 10").spread().median());
    }

    @Test
    void shouldReplaceOnlyItsPartOfAPage() {
        final String page = Page.with(Page.with("# Title\n", "a", "old") + "own text\n", "b", "other");
        assertEquals(page.replace("old", "$1 new"), Page.with(page, "a", "$1 new"));
        assertThrows(CommandFailure.class, () -> Page.with(page.replaceFirst("<!-- end -->", ""), "a", "new"));
    }

    @Test
    void shouldPlotOnlyCompleteResults() throws IOException {
        assertNull(DelayPlot.svg(rows("[]")));
        final List<String> rows = new ArrayList<>();
        for (final int rate : List.of(100, 1_000, 10_000, 30_000, 60_000)) {
            for (final String curve : List.of(
                    "p50', 'variant': 'loss",
                    "p50', 'variant': 'no-loss",
                    "p99', 'variant': 'loss",
                    "p99', 'variant': 'no-loss")) {
                rows.add("{'what': 'delay-%d/s-%s', 'median': %d}".formatted(rate, curve, rate == 60_000 ? 320 : 80));
            }
        }
        assertTrue(DelayPlot.svg(rows(rows.toString())).matches("(?s).*points=\"60,280 ([0-9.]+,280 ){3}610,50\".*"));
    }

    @Test
    void shouldShowEachFigureInTheManual() throws IOException {
        final String page = Files.readString(Path.of(System.getProperty("venation.root"), "docs/performance.md"));
        assertFalse(page.contains(Table.MISSING + " |"));
        for (final Table table : Table.all()) {
            for (final Table.Row row : table.rows()) {
                assertTrue(page.contains("| " + row.label() + " |"), row::label);
                assertTrue(page.contains("`bench " + row.benchmark() + "`"), row::benchmark);
                new CommandLine(new BenchCommand())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .parseArgs(row.benchmark().split(" "));
            }
        }
    }
}
