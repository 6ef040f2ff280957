package io.venation.bench.internal.stream;

import com.sun.management.OperatingSystemMXBean;
import io.venation.aeron.CounterMetrics;
import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.StatusPage;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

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
            "\"Change\" compares whole seconds with and without monitoring. \"Change by the reading\" has less noise. It"
                    + " compares the 60 ms around a reading of the metrics with 60 ms on each side, and gives the mean difference as a"
                    + " percentage of the second's frames. It omits work at other times, such as profiling. Negative means slower."
                    + " The row without monitoring shows the error of the method.",
            "",
            "Example:",
            "  venation bench monitoring --rounds 100"
        })
public final class BenchMonitoringCommand extends RoundsCommand {
    /** The page, {@code top} and the flight recorder read the metrics at this interval. */
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(1);

    /** After the start or the end of a recording, the JVM writes events and compiles. A running recording does not repeat this. */
    private static final long PAUSE_MS = 150;

    private static final List<String> VARIANTS =
            List.of("no monitoring", "metrics, events and page", "with the JVM's events");

    /** The part of all frames that remains after the loss around the reading. */
    private static final String READING = "reading_ratio";
    /** The processor time of all threads except sender and receiver, in cores. */
    private static final String OTHER_CORES = "other_cores";

    private static final int PROGRESS_ROUNDS = 20;
    private static final String FORMAT = "%-26s %-24s %-26s %-26s %s";

    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "10",
            description = "Rounds before the first measured one (default ${DEFAULT-VALUE}).")
    private int warmUpRounds;

    /** The main figure of a variant is its speed in GB/s. */
    private final Figures<String> figures = new Figures<>();

    /** Called by picocli. */
    public BenchMonitoringCommand() {
        super(60);
    }

    /** Contains a mean with its 95 % interval, which needs about 30 values. Unlike a median, it includes rare long pauses. */
    private record Mean(double mean, double low, double high) {
        static Mean of(final double[] values) {
            final double mean = Arrays.stream(values).average().orElseThrow();
            final double squares = Arrays.stream(values)
                    .map(value -> (value - mean) * (value - mean))
                    .sum();
            final double error = Spread.NORMAL_95 * Math.sqrt(squares / Math.max(1, values.length - 1) / values.length);
            return new Mean(mean, mean - error, mean + error);
        }
    }

    /** Counts the received frames in slices of time around a reading. Slices 3 and 4 contain the reading. */
    private static final class Slices implements FrameWay {
        private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(30);
        /** The flight recorder sets its timer before {@link Recording#start} returns. */
        private static final long LEAD_NS = TimeUnit.MILLISECONDS.toNanos(10);

        private final FrameWay stream;
        private final long startNs;
        private final long[] frames = new long[8];

        Slices(final FrameWay stream, final long readingNs) {
            this.stream = stream;
            startNs = readingNs - LEAD_NS - 3 * SLICE_NS;
        }

        @Override
        public int send() {
            return stream.send();
        }

        @Override
        public int receive() {
            final int count = stream.receive();
            final long slice = Math.floorDiv(System.nanoTime() - startNs, SLICE_NS);
            if (slice >= 0 && slice < frames.length) {
                frames[(int) slice] += count;
            }
            return count;
        }

        /** Compares slices 3 and 4 with the outer ones. Slices 2 and 5 are gaps, so a long reading does not lower the baseline. */
        long missingFrames() {
            return (frames[0] + frames[1] + frames[6] + frames[7]) / 2 - frames[3] - frames[4];
        }

        @Override
        public void close() {}
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException, ParseException {
        if (rounds < 1 || warmUpRounds < 0) {
            throw new ParameterException(spec.commandLine(), "--rounds must be at least 1, and --warm-up at least 0");
        }
        final Console console = Console.of(spec);
        Interruption.defer();
        final Map<String, String> metrics =
                Map.of("io.venation.Metric#enabled", "true", "io.venation.Metric#period", WINDOW_NS + " ns");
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
            figures.measure(warmUpRounds, rounds, round -> {
                if (round >= 0 && round % PROGRESS_ROUNDS == 0) {
                    console.error("round " + (round + 1) + " of " + rounds);
                }
                for (int turn = 0; turn < VARIANTS.size(); turn++) {
                    final int variant = Math.floorMod(round + turn, VARIANTS.size());
                    try (Recording recording = new Recording(settings.get(variant))) {
                        if (variant > 0) {
                            recording.start();
                        }
                        final long readingNs = System.nanoTime() + WINDOW_NS; // when the flight recorder reads too
                        Thread.sleep(PAUSE_MS);
                        final Future<?> reading = client.submit(() -> variant > 0 ? read(page, readingNs) : 0);
                        measure(VARIANTS.get(variant), threads, new Slices(stream, readingNs));
                        reading.get();
                    }
                }
            });
        }
        print();
    }

    private void measure(final String variant, final ThreadPair threads, final Slices stream)
            throws InterruptedException, ExecutionException {
        final long beforeNs = SYSTEM.getProcessCpuTime();
        final Throughput.Window window = Throughput.run(threads, stream, Throughput.RESUME_NS, WINDOW_NS);
        final long otherNs = SYSTEM.getProcessCpuTime() - beforeNs - window.cpuNs();
        figures.add(variant, window.gbPerS());
        figures.add(variant, READING, 1 - (double) stream.missingFrames() / Math.max(1, window.frames()));
        figures.add(variant, OTHER_CORES, (double) otherNs / (Throughput.RESUME_NS + WINDOW_NS));
    }

    /** Waits until {@code dueNs}, then reads both views. Returns their total length. */
    private static int read(final StatusPage page, final long dueNs) throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(dueNs - System.nanoTime());
        int length = 0;
        for (final String path : List.of("status", "metrics")) {
            try (InputStream body = URI.create(page.address() + path)
                    .toURL()
                    .openConnection(Proxy.NO_PROXY)
                    .getInputStream()) {
                length += body.readAllBytes().length;
            }
        }
        return length;
    }

    private static String change(final double ratio, final double low, final double high) {
        return String.format(
                Locale.ROOT, "%+.2f %% (%+.2f to %+.2f)", 100 * ratio - 100, 100 * low - 100, 100 * high - 100);
    }

    private void print() {
        output.line("%s", Machine.describe());
        output.line(FORMAT, "", "GB/s", "change", "change by the reading", "other threads");
        for (final String variant : VARIANTS) {
            final Figure speed = figures.get(variant);
            final Spread ratio = speed.over(figures.get(VARIANTS.getFirst())).spread();
            final Mean reading = Mean.of(figures.row(variant).get(READING).values());
            // The system counts the time of a process in steps of 10 ms, so a median would be too coarse.
            final double cores =
                    Mean.of(figures.row(variant).get(OTHER_CORES).values()).mean();
            record Row(Spread.Finite gbPerS, Spread.Finite ratio, Mean readingRatio, double otherCores) {}
            output.row(null, variant, new Row(speed.spread().json(), ratio.json(), reading, cores));
            output.line(
                    FORMAT,
                    variant,
                    speed.spread(),
                    variant.equals(VARIANTS.getFirst())
                            ? "baseline"
                            : change(ratio.median(), ratio.low(), ratio.high()),
                    change(reading.mean(), reading.low(), reading.high()),
                    String.format(Locale.ROOT, "%.1f %% of a core", 100 * cores));
        }
        output.line(
                "The parentheses contain 95 %% intervals. `venation bench monitoring --help` explains the two changes.");
    }
}
