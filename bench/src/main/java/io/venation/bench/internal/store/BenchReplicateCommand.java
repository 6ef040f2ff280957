package io.venation.bench.internal.store;

import io.venation.bench.internal.lan.Build;
import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.ClassCaches;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.VenationCommand;
import io.venation.nativehash.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares verified copies with {@code cp} and {@code rsync}: {@code venation bench replicate}. */
@Command(
        name = "replicate",
        description = "Compare `venation replicate` over IPC with cp and rsync, for cached files.",
        footer = {
            "",
            "Parts:",
            "  file        time for one large file, and that of cp + sync",
            "  first-copy  time for small files, and that of rsync -a + sync",
            "  unchanged   time of --incremental without changes, and that of rsync -a",
            "  insertion   bytes sent after one byte is inserted, and those of rsync",
            "  store-size  disk space of small files in a store, and at their source",
            "",
            "The part `file` uses the time that replicate reports, without the start of the JVM. The other times are those of "
                    + "whole commands."
        })
public final class BenchReplicateCommand implements VenationCommand {
    private enum Part {
        FILE,
        FIRST_COPY,
        UNCHANGED,
        INSERTION,
        STORE_SIZE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--parts",
            paramLabel = "PART",
            split = ",",
            defaultValue = "file",
            description = "Parts to run (default: ${DEFAULT-VALUE}).")
    private List<Part> parts;

    @Option(
            names = "--files",
            paramLabel = "N",
            defaultValue = "100000",
            description = "Small files, of " + SmallFiles.FILE_LENGTH + " bytes each (default ${DEFAULT-VALUE}).")
    private int fileCount;

    @Option(
            names = "--insertion-mb",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Size of the file in the part `insertion` (default ${DEFAULT-VALUE} MB).")
    private int insertionMegabytes;

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the files (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--mib",
            paramLabel = "N",
            defaultValue = "4096",
            description = "Size of the file in the part `file` (default ${DEFAULT-VALUE} MiB).")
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
        if (rounds < 1 || mebibytes < 1 || fileCount < 1 || insertionMegabytes < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--rounds, --mib, --files and --insertion-mb must be at least 1");
        }
        if (parts.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--parts must name at least one part");
        }
        final BenchOutput output = new BenchOutput(spec, json);
        Interruption.defer();
        try (ProcessDirectory folder = ProcessDirectory.create(directory)) {
            output.line("%s", Machine.describe());
            final RsyncComparison comparison =
                    new RsyncComparison(folder.path(), fileCount, rounds, findRsync(), output);
            final Path launcher = Build.current().launcher();
            if (launcher != null && timesWholeCommands()) {
                ClassCaches.await(Console.of(spec), List.of(launcher));
            }
            for (final Part part : EnumSet.copyOf(parts)) {
                switch (part) {
                    case FILE -> copyFile(folder.path(), output);
                    case FIRST_COPY -> comparison.firstCopy();
                    case UNCHANGED -> comparison.unchanged();
                    case INSERTION -> comparison.insertion(insertionMegabytes * 1_000_000L);
                    case STORE_SIZE -> comparison.storeSize();
                }
            }
            output.finish();
        }
        return 0;
    }

    private boolean timesWholeCommands() {
        return parts.contains(Part.FIRST_COPY) || parts.contains(Part.UNCHANGED);
    }

    /** Returns whether rsync is installed. Prints a note if a part runs without it. */
    private boolean findRsync() {
        final boolean hasRsync = EmulatedLine.isCommand("rsync");
        if (!hasRsync && (timesWholeCommands() || parts.contains(Part.INSERTION))) {
            Console.of(spec).error("skipped rsync: it is not installed (Debian: apt install rsync)");
        }
        return hasRsync;
    }

    private void copyFile(final Path folder, final BenchOutput output) throws IOException, InterruptedException {
        final Path source = folder.resolve("source");
        final Path target = folder.resolve("target");
        Machine.writeRandom(source, mebibytes, new SplittableRandom(12_288));
        final double[] copySeconds = new double[rounds];
        final double[] replicateSeconds = new double[rounds];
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
        Files.delete(source);
        Files.delete(target);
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
    }

    private static void putTimes(final Map<String, Object> row, final double bytes, final double[] seconds) {
        RsyncComparison.putTimes(row, seconds);
        row.put("gb_per_s", bytes / Spread.of(seconds).median() / 1e9);
    }
}
