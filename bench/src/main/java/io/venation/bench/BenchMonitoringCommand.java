package io.venation.bench;

import com.sun.management.OperatingSystemMXBean;
import io.venation.aeron.CounterMetrics;
import io.venation.aeron.LatticePlane;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.Json;
import io.venation.cli.StatusPage;
import io.venation.cli.VenationCommand;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what metrics, the flight recorder and the status page cost: {@code venation bench monitoring}. */
@Command(
        name = "monitoring",
        description = "Measure a sealed stream through shared memory, in turns with and without monitoring.",
        footer = {
            "",
            "Each measurement takes one second. With monitoring, a client in the same process reads /status and /metrics, and"
                    + " the flight recorder records the metrics. The third measurement of a round adds the default events of the JVM,"
                    + " with its profiler. The counters of a stream cannot be turned off.",
            "",
            "Example:",
            "  venation bench monitoring --rounds 150"
        })
public final class BenchMonitoringCommand implements VenationCommand {
    /** The page, {@code top} and the flight recorder read the metrics at this interval. */
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(1);

    /** After the start or the end of a recording, the JVM writes events and compiles. A running recording does not repeat this. */
    private static final long PAUSE_MS = 150;

    private static final List<String> VARIANTS =
            List.of("no monitoring", "metrics, events and page", "with the JVM's events");

    private static final int PROGRESS_ROUNDS = 20;
    private static final String FORMAT = "%-26s %-26s %-26s %s";

    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "60",
            description = "Rounds (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "10",
            description = "Rounds before the first measured one (default ${DEFAULT-VALUE}).")
    private int warmUpRounds;

    @Option(
            names = "--readings",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Read and record the metrics so many times per second, to make a small cost visible (default ${DEFAULT-VALUE}).")
    private int readingCount;

    @Option(names = "--json", description = "Print a JSON array instead of text.")
    private boolean json;

    /** Called by picocli. */
    public BenchMonitoringCommand() {}

    /**
     * Contains one measurement.
     *
     * @param otherCores processor time of all threads except sender and receiver, in cores.
     */
    private record Window(double gbPerS, double otherCores) {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException, ParseException {
        if (rounds < 1 || warmUpRounds < 0) {
            throw new ParameterException(spec.commandLine(), "--rounds must be at least 1, and --warm-up at least 0");
        }
        if (readingCount < 1 || readingCount > 50) {
            throw new ParameterException(spec.commandLine(), "--readings must be from 1 to 50");
        }
        final Console console = Console.of(spec);
        Interruption.defer();
        final Window[][] windows = new Window[VARIANTS.size()][rounds];
        final Map<String, String> metrics = Map.of(
                "io.venation.Metric#enabled", "true", "io.venation.Metric#period", WINDOW_NS / readingCount + " ns");
        final Map<String, String> all =
                new HashMap<>(Configuration.getConfiguration("default").getSettings());
        all.putAll(metrics);
        final List<Map<String, String>> settings = List.of(Map.of(), metrics, all);
        try (LatticePlane plane = LatticePlane.launch();
                FrameWay stream = new AeronWays(plane).sealed(AeronWays.IPC);
                StatusPage page = StatusPage.open(
                        spec.qualifiedName(), Path.of("").toAbsolutePath(), new CounterMetrics(plane.aeron()));
                ThreadPair threads = new ThreadPair();
                ExecutorService client = Executors.newSingleThreadExecutor()) {
            threads.pin();
            for (int round = -warmUpRounds; round < rounds; round++) {
                if (round >= 0 && round % PROGRESS_ROUNDS == 0) {
                    console.error("round " + (round + 1) + " of " + rounds);
                }
                for (int turn = 0; turn < VARIANTS.size(); turn++) {
                    final int variant = Math.floorMod(round + turn, VARIANTS.size());
                    try (Recording recording = new Recording(settings.get(variant))) {
                        if (variant > 0) {
                            recording.start();
                        }
                        Thread.sleep(PAUSE_MS);
                        final Future<?> reading = client.submit(() -> variant > 0 ? read(page) : 0);
                        windows[variant][Math.max(0, round)] = measure(threads, stream);
                        reading.get();
                    }
                }
            }
        }
        print(console, windows);
        return 0;
    }

    private static Window measure(final ThreadPair threads, final FrameWay stream)
            throws InterruptedException, ExecutionException {
        final long beforeNs = SYSTEM.getProcessCpuTime();
        final Throughput.Window window = Throughput.run(threads, stream, Throughput.RESUME_NS, WINDOW_NS);
        final long otherNs = SYSTEM.getProcessCpuTime() - beforeNs - window.cpuNs();
        return new Window(window.gbPerS(), (double) otherNs / (Throughput.RESUME_NS + WINDOW_NS));
    }

    /** Reads both views at even intervals during a measurement. Returns their length. */
    private int read(final StatusPage page) throws IOException, InterruptedException {
        final long startNs = System.nanoTime() + Throughput.RESUME_NS;
        int length = 0;
        for (int i = 0; i < readingCount; i++) {
            TimeUnit.NANOSECONDS.sleep(startNs + (2 * i + 1) * WINDOW_NS / (2 * readingCount) - System.nanoTime());
            for (final String path : List.of("status", "metrics")) {
                try (InputStream body = URI.create(page.address() + path)
                        .toURL()
                        .openConnection(Proxy.NO_PROXY)
                        .getInputStream()) {
                    length += body.readAllBytes().length;
                }
            }
        }
        return length;
    }

    private void print(final Console console, final Window[][] windows) {
        final List<String> lines = new ArrayList<>(List.of(
                Machine.describe(),
                "readings per second: " + readingCount,
                FORMAT.formatted("", "GB/s", "change", "other threads")));
        final List<Object> rows = new ArrayList<>();
        final Window[] without = windows[0];
        for (int variant = 0; variant < windows.length; variant++) {
            final Window[] with = windows[variant];
            final Spread speed =
                    Spread.of(Arrays.stream(with).mapToDouble(Window::gbPerS).toArray());
            final Spread ratio = Spread.of(IntStream.range(0, rounds)
                    .mapToDouble(i -> with[i].gbPerS() / without[i].gbPerS())
                    .toArray());
            // The system counts the time of a process in steps of 10 ms, so a median would be too coarse.
            final double cores = Arrays.stream(with)
                    .mapToDouble(Window::otherCores)
                    .average()
                    .orElseThrow();
            final Map<String, Object> row = new LinkedHashMap<>();
            row.put("variant", VARIANTS.get(variant));
            row.put("readings_per_s", variant == 0 ? 0 : readingCount);
            row.put("gb_per_s", Results.json(speed));
            row.put("ratio", Results.json(ratio));
            row.put("other_cores", cores);
            rows.add(row);
            lines.add(FORMAT.formatted(
                    VARIANTS.get(variant),
                    speed,
                    variant == 0
                            ? "baseline"
                            : String.format(
                                    Locale.ROOT,
                                    "%+.1f %% (%+.1f to %+.1f)",
                                    100 * ratio.median() - 100,
                                    100 * ratio.low() - 100,
                                    100 * ratio.high() - 100),
                    String.format(Locale.ROOT, "%.1f %% of a core", 100 * cores)));
        }
        lines.add(
                "The parentheses contain the 95 % interval of the median. A change compares the measurements of one round.");
        (json ? List.of(Json.of(rows)) : lines).forEach(console::line);
    }
}
