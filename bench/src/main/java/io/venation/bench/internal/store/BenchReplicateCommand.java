package io.venation.bench.internal.store;

import io.venation.bench.internal.lan.Build;
import io.venation.bench.internal.measure.ClassCaches;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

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
public final class BenchReplicateCommand extends RoundsCommand {
    private static final String CP = "peer:cp+sync";
    private static final String REPLICATE = "replicate";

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

    /** Called by picocli. */
    public BenchReplicateCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        if (rounds < 1 || mebibytes < 1 || fileCount < 1 || insertionMegabytes < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--rounds, --mib, --files and --insertion-mb must be at least 1");
        }
        if (parts.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--parts must name at least one part");
        }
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
                    case FILE -> copyFile(folder.path());
                    case FIRST_COPY -> comparison.firstCopy();
                    case UNCHANGED -> comparison.unchanged();
                    case INSERTION -> comparison.insertion(insertionMegabytes * 1_000_000L);
                    case STORE_SIZE -> comparison.storeSize();
                }
            }
        }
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

    private void copyFile(final Path folder) throws IOException, InterruptedException {
        final Path source = folder.resolve("source");
        final Path target = folder.resolve("target");
        Machine.writeRandom(source, mebibytes, new SplittableRandom(12_288));
        final Figures<String> seconds = new Figures<>();
        seconds.measure(0, rounds, round -> {
            clear(target);
            final long startNs = System.nanoTime();
            Machine.run("cp", source.toString(), target.toString());
            Machine.run("sync", target.toString());
            final double copySeconds = (System.nanoTime() - startNs) / 1e9;
            seconds.add(CP, copySeconds);
            clear(target);
            seconds.add(REPLICATE, replicate(source, target));
            print("round " + (round + 1), copySeconds, seconds.get(REPLICATE).last());
        });
        seconds.forEach((variant, figure) -> {
            final double gbPerS = mebibytes * 1048576.0 / figure.median() / 1e9;
            output.row(REPLICATE, variant, figure.range().named("seconds"), Map.of("gb_per_s", gbPerS));
        });
        print(
                "median of " + rounds,
                seconds.get(CP).median(),
                seconds.get(REPLICATE).median());
        Files.delete(source);
        Files.delete(target);
    }

    private static void clear(final Path target) throws IOException, InterruptedException {
        Files.deleteIfExists(target);
        Machine.settle();
    }

    private static double replicate(final Path source, final Path target) throws IOException, InterruptedException {
        return Machine.venation("replicate", source.toString(), target.toString())
                .seconds();
    }

    private void print(final String label, final double cp, final double replicate) {
        output.line("%s: cp + sync %.3f s, replicate %.3f s, ratio %.3f", label, cp, replicate, replicate / cp);
    }
}
