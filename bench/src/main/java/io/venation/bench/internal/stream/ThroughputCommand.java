package io.venation.bench.internal.stream;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.Interruption;
import io.venation.cli.VenationCommand;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base class of the throughput commands. It measures all variants in each round and prints a table or a JSON array. */
public abstract class ThroughputCommand implements VenationCommand {
    public static final String RAW = "raw";
    static final String SEALED = "sealed";
    public static final String PEER = "peer:";
    public static final String ENCRYPTED = "-encrypted";

    private static final String SEAL = "seal";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Rounds (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--millis",
            paramLabel = "N",
            defaultValue = "2000",
            description = "Duration of each measurement (default ${DEFAULT-VALUE} ms).")
    private int millis;

    @Option(names = "--json", description = "Print a JSON array instead of a table.")
    private boolean json;

    private BenchOutput output;

    @Override
    public final Integer call() throws IOException, InterruptedException, ExecutionException {
        if (rounds < 1 || millis < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds and --millis must be at least 1");
        }
        output = new BenchOutput(spec, json);
        output.line("%s", Machine.describe());
        output.line("%-34s %8s %15s %12s %9s", "", "GB/s", "min..max", "frames/s", "B/frame");
        Interruption.defer();
        measure();
        output.finish();
        return 0;
    }

    abstract void measure() throws IOException, InterruptedException, ExecutionException;

    final BenchOutput output() {
        return output;
    }

    /** Measures the variants of one setting, and sealing alone for comparison, and prints the results. */
    final void measure(final String what, final String setting, final Throughput throughput)
            throws InterruptedException, ExecutionException {
        final Map<String, Throughput.Figure> figures = new LinkedHashMap<>();
        for (final Throughput.Figure figure :
                throughput.add(SEAL, SealWay::new).measure(rounds, TimeUnit.MILLISECONDS.toNanos(millis))) {
            final boolean isSeal = figure.variant().equals(SEAL);
            final double framesPerS = figure.median() * 1e9 / LatticeFrame.LENGTH;
            figures.put(figure.variant(), figure);
            final Map<String, Object> row =
                    output.row(isSeal ? SEAL : what, isSeal ? "one thread, in cache" : figure.variant());
            row.put("setting", setting);
            row.put("gb_per_s", figure.median());
            row.put("gb_per_s_min", figure.min());
            row.put("gb_per_s_max", figure.max());
            row.put("rounds", rounds);
            row.put("frames_per_s", framesPerS);
            row.put("bytes_allocated_per_frame", figure.bytesAllocatedPerFrame());
            output.line(
                    "%-34s %8.3f %7.3f..%-6.3f %,12.0f %9.2f",
                    (isSeal ? SEAL : what + ' ' + figure.variant()) + ' ' + setting,
                    figure.median(),
                    figure.min(),
                    figure.max(),
                    framesPerS,
                    figure.bytesAllocatedPerFrame());
        }
        output.line(
                "sealed: %.2f of raw, %.2f of sealing alone",
                figures.get(SEALED).median() / figures.get(RAW).median(),
                figures.get(SEALED).median() / figures.get(SEAL).median());
        for (final String open : List.of(RAW, SEALED)) {
            final Throughput.Figure encrypted = figures.get(open + ENCRYPTED);
            if (encrypted != null) {
                final double[] ratios = new double[rounds];
                Arrays.setAll(
                        ratios,
                        round -> encrypted.gbPerS()[round] / figures.get(open).gbPerS()[round]);
                output.line("%s of %s, round by round: %s", encrypted.variant(), open, Spread.of(ratios));
            }
        }
    }
}
