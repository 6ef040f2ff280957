package io.venation.bench.internal.stream;

import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.internal.process.Interruption;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Base class of the throughput commands. It measures all variants in each round and prints a table or a JSON array. */
public abstract class ThroughputCommand extends RoundsCommand {
    public static final String RAW = "raw";
    static final String SEALED = "sealed";
    public static final String PEER = "peer:";
    public static final String ENCRYPTED = "-encrypted";

    private static final String SEAL = "seal";

    @Option(
            names = "--millis",
            paramLabel = "N",
            defaultValue = "2000",
            description = "Duration of each measurement (default ${DEFAULT-VALUE} ms).")
    private int millis;

    ThroughputCommand() {
        super(5);
    }

    @Override
    protected final void run() throws IOException, InterruptedException, ExecutionException {
        if (rounds < 1 || millis < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds and --millis must be at least 1");
        }
        output.line("%s", Machine.describe());
        output.line("%-34s %8s %15s %12s %9s", "", "GB/s", "min..max", "frames/s", "B/frame");
        Interruption.defer();
        measure();
    }

    abstract void measure() throws IOException, InterruptedException, ExecutionException;

    /** Measures the variants of one setting, and sealing alone for comparison, and prints the results. */
    final void measure(final String what, final String setting, final Throughput throughput)
            throws IOException, InterruptedException, ExecutionException {
        final Figures<String> figures =
                throughput.add(SEAL, SealWay::new).measure(rounds, TimeUnit.MILLISECONDS.toNanos(millis));
        figures.forEach((variant, figure) -> {
            final boolean isSeal = variant.equals(SEAL);
            final double framesPerS = figure.median() * 1e9 / LatticeFrame.LENGTH;
            final double allocated =
                    figures.row(variant).get(Throughput.ALLOCATED).min();
            record Row(String setting, int rounds, double framesPerS, double bytesAllocatedPerFrame) {}
            output.row(
                    isSeal ? SEAL : what,
                    isSeal ? "one thread, in cache" : variant,
                    figure.range().named("gb_per_s"),
                    new Row(setting, rounds, framesPerS, allocated));
            output.line(
                    "%-34s %8.3f %7.3f..%-6.3f %,12.0f %9.2f",
                    (isSeal ? SEAL : what + ' ' + variant) + ' ' + setting,
                    figure.median(),
                    figure.min(),
                    figure.max(),
                    framesPerS,
                    allocated);
        });
        output.line(
                "sealed: %.2f of raw, %.2f of sealing alone",
                figures.get(SEALED).median() / figures.get(RAW).median(),
                figures.get(SEALED).median() / figures.get(SEAL).median());
        for (final String open : List.of(RAW, SEALED)) {
            final Figure encrypted = figures.get(open + ENCRYPTED);
            if (encrypted != null) {
                final Spread ratio = encrypted.over(figures.get(open)).spread();
                output.line("%s of %s, round by round: %s", open + ENCRYPTED, open, ratio);
            }
        }
    }
}
