package io.venation.bench.internal.survey;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.survey.Series.Topic;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the main benchmarks and writes a report: {@code venation bench all}. */
@Command(
        name = "all",
        description = "Measure throughput, latency, scaling and the stages of a frame, in turns with other libraries.",
        footer = {
            "",
            "Each figure has the median of all JVMs, its 95 %% interval, and its ratio to a figure of the same rounds."
                    + " For throughput, the ratio compares peaks. A peak is the 95th percentile of the rounds of one JVM."
                    + " The last line tells whether the machine was too noisy.",
            "",
            "Example:",
            "  venation bench all --quick --out before"
        })
public final class BenchAllCommand implements VenationCommand {
    private static final List<String> OTHERS =
            List.of("kernels", "replicate", "store", "tree", "sync", "link", "ledger");

    /** A heap that grows touches new pages, which is slow in a virtual machine. That would slow down the libraries that allocate. */
    private static final List<String> SURVEY_OPTIONS = List.of("-Xmn32m");

    private static final int QUICK_JVMS = 12;
    private static final int QUICK_MILLIS = 20;
    private static final int JVMS = 15;
    private static final int MILLIS = 40;

    @Spec
    private CommandSpec spec;

    @Option(names = "--quick", description = "Take about nine minutes instead of an hour or more.")
    private boolean quick;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Write " + Report.FILE + " to this directory, and " + Results.FILE + " for `bench compare`.")
    private Path directory;

    @Option(
            names = "--jvms",
            paramLabel = "N",
            description = "Repeat the measurements in so many new JVMs (default " + JVMS + ", with --quick "
                    + QUICK_JVMS + ").")
    private Integer jvms;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "45",
            description =
                    "Rounds in each JVM; throughput has four times as many, scaling a quarter (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--millis",
            paramLabel = "N",
            description = "A turn takes N/4 for throughput and stages, 2N for latency and 4N for scaling (default "
                    + MILLIS + " ms, with --quick " + QUICK_MILLIS + ").")
    private Integer millis;

    @Option(
            names = "--also",
            paramLabel = "BENCHMARK",
            description =
                    "Then run this benchmark with its options, for example 'store --mib 64', and add its output to the"
                            + " report. Can be repeated (default: those of kernels, stores, links and ledgers; none with --quick).")
    private List<String> others;

    @Option(names = "--json", description = "Print the content of " + Results.FILE + " instead of tables.")
    private boolean json;

    @Option(names = "--survey", hidden = true, description = "Be one of the JVMs: measure, and print all rounds.")
    private boolean isSurvey;

    private Console console;

    /** Called by picocli. */
    public BenchAllCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        final int jvmCount = jvms != null ? jvms : quick ? QUICK_JVMS : JVMS;
        final int durationMs = millis != null ? millis : quick ? QUICK_MILLIS : MILLIS;
        if (jvmCount < 1 || rounds < 1 || durationMs < 1) {
            throw new ParameterException(spec.commandLine(), "--jvms, --rounds and --millis must be at least 1");
        }
        if (directory != null && !Files.isWritable(Files.createDirectories(directory))) {
            throw new AccessDeniedException(directory.toString());
        }
        console = Console.of(spec);
        Interruption.defer();
        if (isSurvey) {
            console.line(Json.of(new Survey(rounds, durationMs).run().json()));
            return VenationMain.EXIT_OK;
        }
        Machine.facts().forEach((name, value) -> line("%-16s %s".formatted(name, value)));
        final Results results = measure(jvmCount, durationMs);
        print(results);
        final Map<String, String> outputs = new LinkedHashMap<>();
        write(results, outputs);
        boolean isComplete = true;
        for (final String other : others != null ? others : quick ? List.<String>of() : OTHERS) {
            line("");
            line("$ venation bench " + other);
            final List<String> lines = new ArrayList<>();
            final String cause = others == null && other.equals("link") ? EmulatedLine.unavailabilityCause() : null;
            if (cause == null) {
                isComplete &= run(other, List.of(), lines);
            } else {
                lines.add("skipped: " + cause);
            }
            lines.forEach(this::line);
            outputs.put("venation bench " + other, String.join("\n", lines));
            write(results, outputs); // an interruption loses only the running benchmark
        }
        line("");
        if (directory != null) {
            line("Report: " + directory.resolve(Report.FILE));
        }
        console.line(json ? Json.of(results.json()) : results.verdict());
        return isComplete ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    private Results measure(final int jvmCount, final int durationMs) throws IOException, InterruptedException {
        final List<Results> all = new ArrayList<>();
        while (all.size() < jvmCount) {
            final String name = "JVM " + (all.size() + 1) + " of " + jvmCount;
            console.error("measuring in " + name);
            final List<String> lines = new ArrayList<>();
            if (!run("all --survey --rounds " + rounds + " --millis " + durationMs, SURVEY_OPTIONS, lines)) {
                throw new CommandFailure(name + " has failed, so there is no result");
            }
            all.add(Results.parse(
                    name,
                    lines.stream()
                            .filter(text -> text.startsWith("{"))
                            .findFirst()
                            .orElse("")));
        }
        return Results.join(all);
    }

    private void print(final Results results) {
        for (final Topic topic : results.topics()) {
            line("");
            row(topic, topic.title.split(" against")[0], topic.headers());
            results.of(topic).forEach(series -> row(topic, series.name(), series.cells()));
        }
    }

    private void row(final Topic topic, final String name, final List<String> cells) {
        final String format = topic.comparesPeaks() ? "%-26s %-26s %s" : "%-26s %s";
        line("%-32s ".formatted(name) + format.formatted(cells.toArray()));
    }

    private void write(final Results results, final Map<String, String> outputs) throws IOException {
        if (directory != null) {
            Files.writeString(directory.resolve(Results.FILE), Json.of(results.json()) + "\n");
            Files.writeString(directory.resolve(Report.FILE), Report.of(results, outputs));
        }
    }

    /** Runs a benchmark in a new JVM, and adds its output to a list. If it fails, prints the reason and returns false. */
    private boolean run(final String benchmark, final List<String> options, final List<String> lines)
            throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(ChildJvm.command(VenationMain.class.getName(), "bench"));
        command.addAll(1, options);
        command.addAll(List.of(benchmark.strip().split(" +")));
        final Path file = Files.createTempFile("venation-bench-", ".txt");
        final Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(file.toFile())
                .start();
        try {
            while (!process.waitFor(1, TimeUnit.SECONDS)) {
                Interruption.require();
            }
            Interruption.require(); // Ctrl-C ends the other JVM too
            new String(Files.readAllBytes(file), UTF_8)
                    .lines()
                    .filter(line -> !line.contains("incubator modules"))
                    .forEach(lines::add);
            if (process.exitValue() != 0) {
                console.error("bench " + benchmark + " has failed" + (lines.isEmpty() ? "" : ": " + lines.getLast()));
            }
            return process.exitValue() == 0;
        } finally {
            process.destroy();
            process.waitFor();
            Files.delete(file);
        }
    }

    private void line(final String text) {
        if (!json) {
            console.line(text);
        }
    }
}
