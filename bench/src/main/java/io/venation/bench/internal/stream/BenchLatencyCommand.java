package io.venation.bench.internal.stream;

import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.kernel.SealedBatch;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.cli.internal.process.Interruption;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures the round-trip time of single frames, raw and sealed: {@code venation bench latency}. */
@Command(
        name = "latency",
        description = "Measure the round-trip time of single frames between two threads, raw and sealed.",
        footer = {
            "",
            "Frames are due at a fixed rate (open loop). The time starts when a frame is due, not when it is sent, so a "
                    + "pause counts for every frame that it delays. Both threads and the media driver run in one process."
        })
public final class BenchLatencyCommand extends RoundsCommand {
    private static final double[] PERCENTILES = {50, 99, 99.9, 100};
    private static final List<String> FIELDS = List.of("p50_us", "p99_us", "p999_us", "max_us");
    private static final String SEAL = "seal";
    private static final int SEAL_CALLS = 20_000;

    @Option(
            names = "--transport",
            paramLabel = "ipc|udp",
            split = ",",
            defaultValue = "ipc,udp",
            description = "Shared memory (ipc), the loopback interface (udp), or both (default ${DEFAULT-VALUE}).")
    private List<String> transports;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Frames per second (default ${DEFAULT-VALUE}).")
    private int framesPerSecond;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "4",
            description = "Duration of each measurement, after an equal warm-up (default ${DEFAULT-VALUE} s).")
    private int seconds;

    @Option(
            names = "--hdr",
            paramLabel = "DIR",
            description = "Write a .hdr log of all rounds and an SVG chart of the percentiles to this folder.")
    private Path hdrDirectory;

    /** Called by picocli. */
    public BenchLatencyCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException {
        if (framesPerSecond < 1 || framesPerSecond > 1_000_000 || seconds < 1 || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--rate must be from 1 to 1000000, --seconds and --rounds at least 1");
        }
        final Map<String, PingPong> pingPongs = new LinkedHashMap<>();
        transports.forEach(transport -> pingPongs.put(transport, pingPong(transport)));
        output.line("%s", Machine.describe());
        output.line("%-18s %10s %21s %10s %10s %10s", "round trip, us", "p50", "min..max", "p99", "p99.9", "max");
        Interruption.defer();
        try (LatticePlane plane = LatticePlane.launch()) {
            for (final Map.Entry<String, PingPong> transport : pingPongs.entrySet()) {
                measure(plane, transport.getKey(), transport.getValue());
            }
        }
    }

    private PingPong pingPong(final String transport) {
        return switch (transport) {
            case "ipc" -> new PingPong("aeron:ipc", "aeron:ipc");
            case "udp" -> new PingPong(AeronWays.loopback(), AeronWays.loopback());
            default ->
                throw new ParameterException(spec.commandLine(), "--transport=" + transport + ": must be ipc or udp");
        };
    }

    private void measure(final LatticePlane plane, final String transport, final PingPong pingPong)
            throws IOException, InterruptedException, ExecutionException {
        final Map<String, List<Histogram>> turns = new LinkedHashMap<>();
        final Figures<String> micros = new Figures<>();
        micros.measure(0, rounds, _ -> {
            micros.add(SEAL, sealMicros());
            for (final PingPong.Variant variant : PingPong.Variant.values()) {
                Interruption.require();
                final String name = variant.name().toLowerCase(Locale.ROOT);
                final Histogram times =
                        pingPong.measure(plane, variant, framesPerSecond, TimeUnit.SECONDS.toNanos(seconds));
                turns.computeIfAbsent(name, _ -> new ArrayList<>()).add(times);
                for (int i = 0; i < PERCENTILES.length; i++) {
                    micros.add(name, FIELDS.get(i), times.getValueAtPercentile(PERCENTILES[i]) / 1e3);
                }
            }
        });
        turns.keySet().forEach(variant -> row(transport, variant, micros.row(variant)));
        final double seal = micros.get(SEAL).median();
        final double difference = micros.row("sealed").get("p50_us").median()
                - micros.row("raw").get("p50_us").median();
        output.line("%s: sealed - raw = %.1f us at p50; one seal takes %.1f us", transport, difference, seal);
        if (transport.equals("udp")) {
            output.line("%s", Datagrams.describe(Datagrams.loopbackMtu(plane.context()), "not encrypted"));
        }
        if (hdrDirectory != null) {
            write(transport, turns);
        }
    }

    private void row(final String transport, final String variant, final Map<String, Figure> micros) {
        record Load(long framesPerS, int rounds) {}
        final Map<String, Double> times = new LinkedHashMap<>();
        micros.forEach((field, figure) -> times.putAll(figure.range().named(field)));
        output.row("ping-pong " + transport, variant, new Load(framesPerSecond, rounds), times);
        output.line(
                "%-18s %10.1f %10.1f..%-10.1f %9.1f %10.1f %10.1f",
                transport + ' ' + variant,
                micros.get("p50_us").median(),
                micros.get("p50_us").min(),
                micros.get("p50_us").max(),
                micros.get("p99_us").median(),
                micros.get("p999_us").median(),
                micros.get("max_us").median());
    }

    /** Returns the time to seal one frame in the first-level cache, in microseconds. */
    private static double sealMicros() {
        final SealedBatch frames = new SealedBatch();
        final FrameSealer sealer = new FrameSealer(Kernels.select(), Suite.DEFAULT, false);
        final int[] payloadLengths = {LatticeFrame.LENGTH};
        double best = Double.MAX_VALUE;
        for (int turn = 0; turn < 5; turn++) {
            final long startNs = System.nanoTime();
            for (int i = 0; i < SEAL_CALLS; i++) {
                sealer.seal(frames.sealedFrames(), SealedBatch.STRIDE, 1, i, payloadLengths);
            }
            best = Math.min(best, (System.nanoTime() - startNs) / 1e3 / SEAL_CALLS);
        }
        return best;
    }

    private void write(final String transport, final Map<String, List<Histogram>> turns) throws IOException {
        Files.createDirectories(hdrDirectory);
        final Map<String, Histogram> sums = new LinkedHashMap<>();
        for (final Map.Entry<String, List<Histogram>> entry : turns.entrySet()) {
            final String name = transport + '-' + entry.getKey();
            final Histogram sum = new Histogram(TimeUnit.MINUTES.toNanos(1), 3);
            try (PrintStream out =
                    new PrintStream(hdrDirectory.resolve(name + ".hdr").toFile())) {
                final HistogramLogWriter log = new HistogramLogWriter(out);
                log.outputLogFormatVersion();
                log.outputLegend();
                for (final Histogram histogram : entry.getValue()) {
                    log.outputIntervalHistogram(histogram);
                    sum.add(histogram);
                }
            }
            sums.put(name, sum);
        }
        Files.writeString(
                hdrDirectory.resolve(transport + ".svg"),
                PercentilePlot.svg(Machine.describe(), sums).document());
    }
}
