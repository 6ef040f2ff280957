package io.venation.bench;

import io.venation.aeron.LatticePlane;
import io.venation.bench.Series.Topic;
import io.venation.cli.Interruption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/** Measures the figures of {@code venation bench all}. In each topic, all figures take turns in each round. One thread. */
final class Survey {
    static final String MEMORY = "memory copy";

    private static final int FRAMES_PER_SECOND = 2_000;
    /** The warm-up of each round touches all pages of such short terms. */
    private static final String TERM = "term-length=512k";

    private static final String[] PERCENTILES = {"50", "90", "99"};
    /** The warm-up of each measurement takes as long as so many rounds. */
    private static final int WARM_UP_ROUNDS = 10;
    /** The stages take turns so often in each round. */
    private static final int SLICES = 10;

    private final int rounds;
    private final long durationNs;
    private final List<Series> series = new ArrayList<>();
    private final Map<String, Histogram> roundTrips = new LinkedHashMap<>();

    Survey(final int rounds, final int millis) {
        this.rounds = rounds;
        durationNs = TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Measures all topics in this JVM. */
    Results run() throws IOException, InterruptedException, ExecutionException {
        final Machine.Load load = new Machine.Load();
        throughput();
        latency();
        scaling();
        stages();
        return new Results(Machine.facts(), load.foreign(), series, roundTrips);
    }

    private void add(final Topic topic, final String name, final double[] values, final String baseline) {
        series.add(new Series(topic, name, new double[][] {values}, Results.find(series, topic, baseline)));
    }

    private void throughput() throws IOException, InterruptedException, ExecutionException {
        final CopyWay copy = new CopyWay();
        final Throughput all = new Throughput().add(MEMORY, () -> copy);
        final Map<String, String> baselines = new LinkedHashMap<>();
        try (LatticePlane plane = LatticePlane.launch()) {
            final AeronWays aeron = new AeronWays(plane);
            addWays(all, baselines, "ring ", BenchRingCommand.ways());
            addWays(all, baselines, "ipc ", new BenchIpcCommand().ways(aeron));
            addWays(all, baselines, "udp ", new BenchUdpCommand().ways(aeron));
            for (final Throughput.Figure figure : all.measureOpen(rounds, durationNs)) {
                add(Topic.THROUGHPUT, figure.variant(), figure.gbPerS(), baselines.get(figure.variant()));
            }
        }
    }

    /** Compares raw frames with the memory, encrypted ones with open ones, and all others with raw ones. */
    private static void addWays(
            final Throughput all, final Map<String, String> baselines, final String prefix, final Throughput ways) {
        for (final Map.Entry<String, Supplier<FrameWay>> way : ways.ways().entrySet()) {
            final String name = prefix + way.getKey();
            all.add(name, way.getValue());
            baselines.put(
                    name,
                    way.getKey().equals(ThroughputCommand.RAW)
                            ? MEMORY
                            : name.endsWith(ThroughputCommand.ENCRYPTED)
                                    ? name.replace(ThroughputCommand.ENCRYPTED, "")
                                    : prefix + ThroughputCommand.RAW);
        }
    }

    private void latency() throws IOException, InterruptedException, ExecutionException {
        final Map<String, double[]> micros = new LinkedHashMap<>();
        try (LatticePlane plane = LatticePlane.launch()) {
            latency(
                    micros,
                    plane,
                    "ipc",
                    new PingPong(AeronWays.IPC + "?" + TERM, AeronWays.IPC + "?" + TERM, FRAMES_PER_SECOND));
            latency(
                    micros,
                    plane,
                    "udp",
                    new PingPong(
                            AeronWays.loopback() + "|" + TERM, AeronWays.loopback() + "|" + TERM, FRAMES_PER_SECOND));
        }
        micros.forEach((name, values) ->
                add(Topic.LATENCY, name, values, name.contains(" sealed ") ? name.replace(" sealed ", " raw ") : null));
    }

    private void latency(
            final Map<String, double[]> micros,
            final LatticePlane plane,
            final String transport,
            final PingPong pingPong)
            throws InterruptedException, ExecutionException {
        for (int round = -1; round < rounds; round++) {
            for (final PingPong.Variant variant : PingPong.Variant.values()) {
                Interruption.require();
                final String name = transport + " " + variant.name().toLowerCase(Locale.ROOT);
                final Histogram histogram =
                        pingPong.measure(plane, variant, round < 0 ? WARM_UP_ROUNDS * durationNs : durationNs);
                if (round >= 0) {
                    roundTrips.computeIfAbsent(name, _ -> new Histogram(3)).add(histogram);
                    for (final String percentile : PERCENTILES) {
                        micros.computeIfAbsent(name + " p" + percentile, _ -> new double[rounds])[round] =
                                histogram.getValueAtPercentile(Double.parseDouble(percentile)) / 1e3;
                    }
                }
            }
        }
    }

    private void scaling() throws InterruptedException, ExecutionException {
        final String one = "1 thread";
        BenchScalingCommand.measure(BenchScalingCommand.powersOfTwo(), rounds, WARM_UP_ROUNDS * durationNs, durationNs)
                .forEach((count, gbPerS) ->
                        add(Topic.SCALING, count == 1 ? one : count + " threads", gbPerS, count == 1 ? null : one));
    }

    private void stages() {
        final List<Stage> stages = Stage.all();
        final double[][] micros = new double[stages.size()][rounds];
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            Interruption.require();
            for (int turn = 0; turn < SLICES * stages.size(); turn++) {
                final double value = stages.get(turn % stages.size()).microsPerFrame(durationNs / 2 / SLICES);
                if (round >= 0) {
                    micros[turn % stages.size()][round] += value / SLICES;
                }
            }
        }
        for (int i = 0; i < stages.size(); i++) {
            add(Topic.STAGES, stages.get(i).name(), micros[i], stages.get(i).baseline());
        }
    }
}
