package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.Interruption;
import io.venation.cli.VenationCommand;
import io.venation.nativehash.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares a verified copy of a file with {@code cp} and {@code sync}: {@code venation bench replicate}. */
@Command(
        name = "replicate",
        description = "Compare `venation replicate` over IPC with cp + sync, for one cached file.",
        footer = {
            "",
            "Each round runs both and prints their times and the ratio. The time of replicate is the time that it reports, "
                    + "without the start of the JVM."
        })
public final class BenchReplicateCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the files (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--mib",
            paramLabel = "N",
            defaultValue = "4096",
            description = "Size of the file (default ${DEFAULT-VALUE} MiB).")
    private int mebibytes;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Rounds (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--json", description = "Print a JSON array instead of a table.")
    private boolean json;

    /** Called by picocli. */
    public BenchReplicateCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || mebibytes < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds and --mib must be at least 1");
        }
        final BenchOutput output = new BenchOutput(spec, json);
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory)) {
            final Path source = folder.path().resolve("source");
            final Path target = folder.path().resolve("target");
            Machine.writeRandom(source, mebibytes, new SplittableRandom(12_288));
            final double[] copySeconds = new double[rounds];
            final double[] replicateSeconds = new double[rounds];
            output.line("%s", Machine.describe());
            for (int round = 0; round < rounds; round++) {
                clear(target);
                final long startNs = System.nanoTime();
                Machine.run("cp", source.toString(), target.toString());
                Machine.run("sync", target.toString());
                copySeconds[round] = (System.nanoTime() - startNs) / 1e9;
                clear(target);
                replicateSeconds[round] = replicate(source, target);
                output.line(
                        "round %d: cp + sync %.3f s, replicate %.3f s, ratio %.3f",
                        round + 1,
                        copySeconds[round],
                        replicateSeconds[round],
                        replicateSeconds[round] / copySeconds[round]);
            }
            report(output, copySeconds, replicateSeconds);
        }
        return 0;
    }

    private static void clear(final Path target) throws IOException, InterruptedException {
        Files.deleteIfExists(target);
        Machine.settle();
    }

    private static double replicate(final Path source, final Path target) throws IOException, InterruptedException {
        final Map<String, Object> summary = Machine.venation("replicate", source.toString(), target.toString());
        return ((Number) summary.get("seconds")).doubleValue();
    }

    private void report(final BenchOutput output, final double[] copySeconds, final double[] replicateSeconds) {
        final double ratio =
                Spread.of(replicateSeconds).median() / Spread.of(copySeconds).median();
        final double bytes = mebibytes * 1048576.0;
        putTimes(output.row("replicate", "peer:cp+sync"), bytes, copySeconds);
        putTimes(output.row("replicate", "replicate"), bytes, replicateSeconds);
        output.line(
                "median of %d: cp + sync %.3f s, replicate %.3f s, ratio %.3f",
                rounds,
                Spread.of(copySeconds).median(),
                Spread.of(replicateSeconds).median(),
                ratio);
        output.finish();
    }

    private static void putTimes(final Map<String, Object> row, final double bytes, final double[] seconds) {
        row.put("seconds", Spread.of(seconds).median());
        row.put("seconds_min", Arrays.stream(seconds).min().orElseThrow());
        row.put("seconds_max", Arrays.stream(seconds).max().orElseThrow());
        row.put("gb_per_s", bytes / Spread.of(seconds).median() / 1e9);
    }
}
