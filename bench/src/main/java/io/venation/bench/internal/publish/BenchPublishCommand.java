package io.venation.bench.internal.publish;

import io.venation.bench.internal.commit.LoadPlot;
import io.venation.bench.internal.kernel.KernelPlot;
import io.venation.bench.internal.measure.Machine;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Measures the figures of the manual, and writes their tables and plots: {@code venation bench publish}. */
@Command(
        name = "publish",
        description = "Measure the figures of the manual, and write their tables and plots (about an hour).",
        footer = {
            "",
            "It replaces the marked tables of DIR/performance.md, or adds them, and draws commit.svg, delay.svg and kernels.svg."
                    + " The parts commit, failover, hosts, ethernet and wan need Linux and root, and failover needs etcd. `bench messages --help` tells how to get Kafka.",
            "",
            "To measure this machine, run: sudo ./venation bench publish figures --results figures/json"
        })
public final class BenchPublishCommand implements VenationCommand {
    private static final String KERNELS = "kernels";
    private static final String WAN = "wan";
    private static final String COMMIT = "commit";

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "Folder of the page and the plots.")
    private Path directory;

    @Option(
            names = "--parts",
            paramLabel = "PART",
            split = ",",
            description =
                    "Tables to measure: commit, failover, hosts, ethernet, wan, messages, streams, kernels, store (default: all).")
    private List<String> parts;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "Messages of commit, ethernet and wan, one in each line (default: generated JSON).")
    private Path input;

    @Option(names = "--blake3", paramLabel = "PATH.so", description = "The official C library of BLAKE3, as a peer.")
    private Path blake3;

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description =
                    "Keep the JSON of each benchmark here, and do not repeat those that it has. So a second call continues an"
                            + " interrupted one.")
    private Path kept;

    /** Called by picocli. */
    public BenchPublishCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        final List<Table> all = Table.all();
        final List<String> names = all.stream().map(Table::name).toList();
        require(parts == null || names.containsAll(parts), "--parts: must be some of " + String.join(", ", names));
        Stream.of(input, blake3)
                .forEach(file -> require(file == null || Files.isRegularFile(file), file + ": is not a file"));
        final Path page = Files.createDirectories(directory).resolve("performance.md");
        if (!Files.exists(page)) {
            Files.writeString(page, "# Performance\n");
        }
        if (!Files.isWritable(page)) {
            throw new AccessDeniedException(page.toString());
        }
        Interruption.defer();
        try (ProcessDirectory temporary = ProcessDirectory.create(Path.of(System.getProperty("java.io.tmpdir")))) {
            final Path results = kept == null ? temporary.path() : Files.createDirectories(kept);
            requireSameConditions(results.resolve("conditions.txt"));
            for (final Table table : all) {
                if (parts == null || parts.contains(table.name())) {
                    publish(table, page, results);
                }
            }
        }
        Console.of(spec).line(page.toString());
        return VenationMain.EXIT_OK;
    }

    private void require(final boolean holds, final String problem) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), problem);
        }
    }

    private void requireSameConditions(final Path file) throws IOException {
        final String conditions = Machine.describe() + "\n--input " + input + " --blake3 " + blake3 + "\n";
        require(
                !Files.exists(file) || Files.readString(file).equals(conditions),
                file + ": these results are of another machine, or of other options. Give another folder");
        Files.writeString(file, conditions);
    }

    private void publish(final Table table, final Path page, final Path results)
            throws IOException, InterruptedException {
        final Map<String, Rows> rows = new LinkedHashMap<>();
        for (final String benchmark : table.benchmarks()) {
            rows.put(benchmark, new Rows(measure(benchmark, results)));
        }
        final String cells = table.format(rows);
        if (cells.contains(Table.MISSING)) {
            Console.of(spec)
                    .error(table.name() + ": some figures are " + Table.MISSING
                            + ". They need root, Kafka, PostgreSQL or another library");
        }
        String plot = "";
        if (table.name().equals(WAN)) {
            final Rows delays = new Rows(measure(DelayPlot.BENCHMARK, results));
            rows.put(DelayPlot.BENCHMARK, delays);
            plot = draw("Delay against load", "delay.svg", DelayPlot.svg(delays));
        } else if (table.name().equals(COMMIT)) {
            plot = draw(
                    "Delay of a commit against load",
                    "commit.svg",
                    LoadPlot.svg(rows.get(COMMIT).as(LoadPlot.Row.class)));
        } else if (table.name().equals(KERNELS)) {
            plot = draw("GB/s by mechanism and library", "kernels.svg", KernelPlot.svg(measure(KERNELS, results)));
        }
        final String caption =
                rows.keySet().stream().map(each -> "`bench " + each + "`").collect(Collectors.joining(", "));
        final String content = cells + plot + "\nFrom " + caption + ", on " + Machine.describe() + ".";
        Files.writeString(page, Page.with(Files.readString(page), table.name(), content));
    }

    /** Writes a plot unless it is null, and returns the Markdown that shows it. */
    private String draw(final String title, final String name, final String svg) throws IOException {
        if (svg == null) {
            return "";
        }
        Files.writeString(directory.resolve(name), svg);
        return "\n![" + title + "](" + name + ")\n";
    }

    /** Runs a benchmark in a new JVM, unless its result exists. Returns the file of the result. */
    private Path measure(final String benchmark, final Path results) throws IOException, InterruptedException {
        final Path file = results.resolve(benchmark.replaceAll("[^a-z0-9.]+", "-") + ".json");
        if (Files.exists(file)) {
            return file;
        }
        Console.of(spec).error("measuring: bench " + benchmark);
        final List<String> command = new ArrayList<>(ChildJvm.command(VenationMain.class.getName(), "bench"));
        command.addAll(List.of((benchmark + " --json").split(" ", -1)));
        if (input != null && (benchmark.startsWith("messages ") || benchmark.startsWith(COMMIT))) {
            command.add("--input=" + input);
        } else if (blake3 != null && benchmark.equals(KERNELS)) {
            command.add("--peer=blake3=" + blake3);
        }
        final Path partial = file.resolveSibling("partial");
        Machine.run(new ProcessBuilder(command).redirectOutput(partial.toFile()), "bench " + benchmark);
        return Files.move(partial, file);
    }
}
