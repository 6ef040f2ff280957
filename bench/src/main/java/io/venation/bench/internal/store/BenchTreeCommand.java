package io.venation.bench.internal.store;

import com.sun.management.ThreadMXBean;
import io.venation.bench.internal.measure.Machine;
import io.venation.cli.Console;
import io.venation.cli.Json;
import io.venation.cli.VenationCommand;
import io.venation.receipt.Digest;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures operations on an ordered map in memory: {@code venation bench tree}. */
@Command(
        name = "tree",
        description = "Measure ordered maps (prolly trees) in memory: lookups, scans, updates, diffs and merges.",
        footer = {"", "Each round builds a new map. Keys and values have 16 bytes. Keys are inserted in random order."})
public final class BenchTreeCommand implements VenationCommand {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int CHANGES = 100;
    private static final int DIFFS = 20;
    private static final int SMALL_BATCH = 1_000;
    private static final int LARGE_BATCH = 10_000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--entries",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Number of entries in the map (default ${DEFAULT-VALUE}).")
    private int entries;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Rounds (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--json", description = "Print a JSON array instead of a table.")
    private boolean json;

    private final Map<String, StoreFigure> figures = new LinkedHashMap<>();

    /** Called by picocli. */
    public BenchTreeCommand() {}

    @Override
    public Integer call() {
        if (entries < CHANGES * CHANGES || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--entries must be at least " + CHANGES * CHANGES + ", --rounds at least 1");
        }
        long frames = 0;
        for (int round = -1; round < rounds; round++) {
            frames = measure(round);
        }
        report(Console.of(spec), frames);
        return 0;
    }

    /** Runs one round on a new map and returns the number of its frames. Round −1 only warms up. */
    private long measure(final int round) {
        try (TreeWork work = new TreeWork(entries, round)) {
            time(round, "build", entries, work::build);
            final long frames = work.frameCount();
            time(round, "get", entries, () -> work.get(entries));
            time(round, "scan forward", entries, () -> work.scan(true));
            time(round, "scan backward", entries, () -> work.scan(false));
            final Digest ours = work.differing(CHANGES);
            final Digest theirs = work.differing(CHANGES);
            time(round, "diff of " + CHANGES, DIFFS, () -> repeat(DIFFS, () -> work.diff(ours, CHANGES)));
            time(round, "merge of " + CHANGES, 1, () -> work.merge(ours, theirs, CHANGES));
            time(round, "set, batches of 1", SMALL_BATCH, () -> repeat(SMALL_BATCH, () -> work.set(1, false)));
            time(
                    round,
                    "set, batches of 1000",
                    LARGE_BATCH,
                    () -> repeat(LARGE_BATCH / SMALL_BATCH, () -> work.set(SMALL_BATCH, false)));
            time(round, "set, batches of 10000", LARGE_BATCH, () -> work.set(LARGE_BATCH, false));
            time(round, "insert, batches of 10000", LARGE_BATCH, () -> work.set(LARGE_BATCH, true));
            return frames;
        }
    }

    private static void repeat(final int times, final Runnable work) {
        for (int i = 0; i < times; i++) {
            work.run();
        }
    }

    private void time(final int round, final String variant, final int count, final Runnable work) {
        final long allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
        final long startNs = System.nanoTime();
        work.run();
        final long elapsedNs = System.nanoTime() - startNs;
        if (round >= 0) {
            figures.computeIfAbsent(variant, v -> new StoreFigure("tree", variant, count, 0, rounds))
                    .set(round, elapsedNs, THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore);
        }
    }

    private void report(final Console console, final long frames) {
        if (json) {
            final List<Map<String, Object>> rows = new ArrayList<>();
            figures.forEach((variant, figure) -> rows.add(row(variant, figure, frames)));
            console.line(Json.of(rows));
            return;
        }
        console.line(Machine.describe());
        console.line(String.format(
                Locale.ROOT, "%,d entries in %,d frames of 12,288 bytes, %d rounds", entries, frames, rounds));
        console.line(String.format(
                Locale.ROOT, "%-26s %12s %25s %12s %8s", "", "per second", "min..max", "µs each", "B each"));
        figures.forEach((variant, figure) -> console.line(String.format(
                Locale.ROOT,
                "%-26s %,12.0f %,12.0f..%-,11.0f %12.3f %8.1f",
                variant,
                1e9 / figure.medianNs(),
                1e9 / figure.slowestNs(),
                1e9 / figure.fastestNs(),
                figure.medianNs() / 1e3,
                figure.bytesAllocatedEach())));
    }

    private Map<String, Object> row(final String variant, final StoreFigure figure, final long frames) {
        final Map<String, Object> row = new LinkedHashMap<>();
        row.put("what", "tree");
        row.put("variant", variant);
        row.put("entries", entries);
        row.put("frames", frames);
        row.put("rounds", rounds);
        row.put("per_s", 1e9 / figure.medianNs());
        row.put("per_s_min", 1e9 / figure.slowestNs());
        row.put("per_s_max", 1e9 / figure.fastestNs());
        row.put("us_each", figure.medianNs() / 1e3);
        row.put("bytes_allocated_each", figure.bytesAllocatedEach());
        return row;
    }
}
