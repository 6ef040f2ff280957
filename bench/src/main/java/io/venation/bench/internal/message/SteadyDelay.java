package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.process.Console;
import io.venation.link.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import org.HdrHistogram.Histogram;

/**
 * Measures the time until a second site has a message, at fixed rates on a WAN with and without loss. It counts from the planned time of each
 * message, so a writer that falls behind cannot hide that.
 *
 * @param input see {@link Lines#of}.
 * @param rates messages per second.
 * @param loss  share of the packets that the lossy WAN loses in each direction.
 */
record SteadyDelay(BridgePath path, String input, List<Integer> rates, double loss) {
    private static final List<String> PERCENTILES = List.of("50", "99", "99.9");

    void measure(final Plan shared, final BenchOutput output, final Console console)
            throws IOException, InterruptedException, ExecutionException {
        final Path emulator = path.prepare(shared.folder(), null, console);
        if (emulator == null) {
            return;
        }
        final Plan plan = shared.longer(10, 5);
        final Lines lines = Lines.of(input);
        final Path lossyFolder = Files.createDirectory(plan.folder().resolve("lossy"));
        final Path cleanFolder = Files.createDirectory(plan.folder().resolve("clean"));
        try (EmulatedLine lossyLine = path.withLoss(loss).open(emulator, lossyFolder, 1);
                EmulatedLine cleanLine = path.withLoss(0).open(emulator, cleanFolder, 1)) {
            final LineSites lossy = new LineSites(lossyLine, lossyFolder, plan.byteLimit());
            final LineSites clean = new LineSites(cleanLine, cleanFolder, plan.byteLimit());
            try (LinkLog lossyLog = lossy.openLog(Compression.NONE);
                    LinkLog cleanLog = clean.openLog(Compression.NONE)) {
                plan.repeat(figures -> {
                            for (final int rate : rates) {
                                turn(figures, "loss", lossy, lossyLog, lines, rate, plan.turnNs());
                                turn(figures, "no-loss", clean, cleanLog, lines, rate, plan.turnNs());
                            }
                        })
                        .print(
                                output,
                                path.withLoss(loss) + ", and without loss. Until replicated=1, with the defaults");
            }
        }
    }

    private static void turn(
            final RatioTable figures,
            final String variant,
            final LineSites sites,
            final LinkLog log,
            final Lines lines,
            final int rate,
            final long turnNs)
            throws IOException, InterruptedException, ExecutionException {
        final long sentBytes = sites.sentBytes();
        final Histogram delays = log.delays(lines, rate, turnNs);
        final String what = String.format(Locale.ROOT, "delay-%d/s-", rate);
        for (final String percentile : PERCENTILES) {
            final double ms = delays.getValueAtPercentile(Double.parseDouble(percentile)) / 1e6;
            figures.add(what + "p" + percentile, lines.meanLength(), variant, ms, "ms");
        }
        final double bytes = (double) (sites.sentBytes() - sentBytes) / delays.getTotalCount();
        figures.add(what + "bytes", lines.meanLength(), variant, bytes, "B/message");
    }
}
