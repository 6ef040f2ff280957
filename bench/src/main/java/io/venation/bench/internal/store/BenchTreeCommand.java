package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.receipt.Digest;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures operations on an ordered map in memory: {@code venation bench tree}. */
@Command(
        name = "tree",
        description = "Measure ordered maps (prolly trees) in memory: lookups, scans, updates, diffs and merges.",
        footer = {"", "Each round builds a new map. Keys and values have 16 bytes. Keys are inserted in random order."})
public final class BenchTreeCommand extends RoundsCommand {
    private static final int CHANGES = 100;
    private static final int DIFFS = 20;
    private static final int SMALL_BATCH = 1_000;
    private static final int LARGE_BATCH = 10_000;

    @Option(
            names = "--entries",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Number of entries in the map (default ${DEFAULT-VALUE}).")
    private int entries;

    private final Figures<Operation> figures = new Figures<>();
    /** Of the map of the last round. */
    private long frames;

    /** Called by picocli. */
    public BenchTreeCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (entries < CHANGES * CHANGES || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--entries must be at least " + CHANGES * CHANGES + ", --rounds at least 1");
        }
        figures.measure(1, rounds, this::measure);
        report();
    }

    /** Runs one round on a new map. */
    private void measure(final int round) {
        try (TreeWork work = new TreeWork(entries, round)) {
            time("build", entries, work::build);
            frames = work.frameCount();
            time("get", entries, () -> work.get(entries));
            time("scan forward", entries, () -> work.scan(true));
            time("scan backward", entries, () -> work.scan(false));
            final Digest ours = work.differing(CHANGES);
            final Digest theirs = work.differing(CHANGES);
            time("diff of " + CHANGES, DIFFS, () -> repeat(DIFFS, () -> work.diff(ours, CHANGES)));
            time("merge of " + CHANGES, 1, () -> work.merge(ours, theirs, CHANGES));
            time("set, batches of 1", SMALL_BATCH, () -> repeat(SMALL_BATCH, () -> work.set(1, false)));
            time(
                    "set, batches of 1000",
                    LARGE_BATCH,
                    () -> repeat(LARGE_BATCH / SMALL_BATCH, () -> work.set(SMALL_BATCH, false)));
            time("set, batches of 10000", LARGE_BATCH, () -> work.set(LARGE_BATCH, false));
            time("insert, batches of 10000", LARGE_BATCH, () -> work.set(LARGE_BATCH, true));
        }
    }

    private static void repeat(final int times, final Runnable work) {
        for (int i = 0; i < times; i++) {
            work.run();
        }
    }

    private void time(final String variant, final int count, final Runnable work) {
        new Operation("tree", variant, count, 0).time(figures, work);
    }

    private void report() {
        output.line("%s", Machine.describe());
        output.line("%,d entries in %,d frames of 12,288 bytes, %d rounds", entries, frames, rounds);
        output.line("%-26s %12s %25s %12s %8s", "", "per second", "min..max", "µs each", "B each");
        figures.forEach((operation, ns) -> {
            record Row(long entries, long frames, int rounds, double usEach, double bytesAllocatedEach) {}
            final Row row = new Row(entries, frames, rounds, ns.median() / 1e3, operation.allocated(figures));
            final Figure.Range rate = ns.rate(1e9);
            output.row(operation.what(), operation.variant(), row, rate.named("per_s"));
            output.line(
                    "%-26s %,12.0f %,12.0f..%-,11.0f %12.3f %8.1f",
                    operation.variant(), rate.median(), rate.min(), rate.max(), row.usEach, row.bytesAllocatedEach);
        });
    }
}
