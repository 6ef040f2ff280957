package io.venation.bench.internal.survey;

import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.kernel.SealScaling;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.stream.AeronWays;
import io.venation.bench.internal.stream.BenchIpcCommand;
import io.venation.bench.internal.stream.BenchRingCommand;
import io.venation.bench.internal.stream.BenchUdpCommand;
import io.venation.bench.internal.stream.FrameWay;
import io.venation.bench.internal.stream.PingPong;
import io.venation.bench.internal.stream.ThreadPair;
import io.venation.bench.internal.stream.Throughput;
import io.venation.bench.internal.stream.ThroughputCommand;
import io.venation.bench.internal.survey.Series.Topic;
import io.venation.cli.internal.process.Interruption;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;

/**
 * Measures the figures of {@code venation bench all}. In each topic, all figures take turns in each round. The transports stay open, so a
 * round is short, and the speed of the machine changes little during it. One thread.
 */
final class Survey {
    static final String MEMORY = "memory copy";

    /** The warm-up touches all pages of such short terms. */
    private static final String TERM = "term-length=512k";

    private static final String[] PERCENTILES = {"50", "90", "99"};
    /** With two threads, rounds −2 and −1 are the warm-up. Round −1 has the usual length. */
    private static final int FIRST_ROUND = -2;
    /** The threads of the scaling are not pinned, and Linux needs milliseconds to separate them. So their turns are longer and fewer. */
    private static final int SCALING_FACTOR = 4;
    /** The turns of throughput are shorter and more numerous, so that some of them are not disturbed. */
    private static final int THROUGHPUT_FACTOR = 4;

    private final int rounds;
    private final long durationNs;
    /** Duration of the warm-up of latency and scaling. That of throughput is half as long. */
    private final long warmUpNs;

    private final List<Series> series = new ArrayList<>();
    private final Map<String, Histogram> roundTrips = new LinkedHashMap<>();

    /** Measures one figure with two threads. A negative round is part of the warm-up. */
    private interface Turn<T> {
        void measure(ThreadPair threads, String name, T transport, int round)
                throws InterruptedException, ExecutionException;
    }

    Survey(final int rounds, final int millis) {
        this.rounds = rounds;
        durationNs = TimeUnit.MILLISECONDS.toNanos(millis);
        warmUpNs = rounds * durationNs;
    }

    /** Measures all topics in this JVM. */
    Results run() throws IOException, InterruptedException, ExecutionException {
        final Machine.Load load = new Machine.Load();
        throughput();
        latency("ipc", () -> AeronWays.IPC + "?" + TERM);
        latency("udp", () -> AeronWays.loopback() + "|" + TERM);
        scaling();
        stages();
        final Map<String, String> facts = new LinkedHashMap<>(Machine.facts());
        // bench compare warns if two runs have different options.
        facts.put("options", "--rounds " + rounds + " --millis " + TimeUnit.NANOSECONDS.toMillis(durationNs));
        return new Results(facts, load.foreign(), series, roundTrips);
    }

    private void add(final Topic topic, final String name, final Figure figure, final String baseline) {
        series.add(new Series(topic, name, new double[][] {figure.values()}, Results.find(series, topic, baseline)));
    }

    /**
     * Opens the transports on a new plane, and measures each one in each round. Adds the shortest distance between the cores during each
     * round.
     */
    private <T extends AutoCloseable> void takeTurns(
            final Figures<Topic> figures,
            final String distanceName,
            final int roundCount,
            final Function<LatticePlane, Map<String, Supplier<T>>> transports,
            final Turn<T> turn)
            throws IOException, InterruptedException, ExecutionException {
        final Map<String, T> open = new LinkedHashMap<>();
        LatticePlane plane = null;
        try (ThreadPair threads = new ThreadPair()) {
            threads.pin();
            plane = canShareACore(Profile.current())
                    ? threads.startThreads(LatticePlane::launch)
                    : LatticePlane.launch();
            transports.apply(plane).forEach((name, transport) -> open.put(name, transport.get()));
            figures.measure(-FIRST_ROUND, roundCount, round -> {
                double distanceNs = threads.distanceNs();
                for (final Map.Entry<String, T> transport : open.entrySet()) {
                    Interruption.require();
                    turn.measure(threads, transport.getKey(), transport.getValue(), round);
                    distanceNs = Math.min(distanceNs, threads.distanceNs());
                }
                figures.add(Topic.DISTANCE, distanceNs);
            });
        } finally {
            CloseHelper.closeAll(() -> CloseHelper.closeAll(open.values()), plane);
        }
        if (!Double.isNaN(figures.get(Topic.DISTANCE).values()[0])) {
            add(Topic.DISTANCE, distanceName, figures.get(Topic.DISTANCE), null);
        }
    }

    /** Returns whether the driver has one thread, which leaves its core to the receiver when it has no work. */
    private static boolean canShareACore(final Profile profile) {
        return profile.threads() == Profile.Threads.SHARED && profile.idle() != Profile.Idle.SPIN;
    }

    private void throughput() throws IOException, InterruptedException, ExecutionException {
        final Map<String, String> baselines = new HashMap<>();
        final Figures<Topic> figures = new Figures<>();
        takeTurns(
                figures,
                Topic.THROUGHPUT.distanceName(MEMORY),
                THROUGHPUT_FACTOR * rounds,
                plane -> ways(plane, baselines),
                (threads, name, way, round) -> {
                    final long turnNs = round == FIRST_ROUND ? warmUpNs / 2 : durationNs / THROUGHPUT_FACTOR;
                    figures.add(Topic.THROUGHPUT, name, Throughput.burst(threads, way, turnNs));
                });
        figures.row(Topic.THROUGHPUT)
                .forEach((name, gbPerS) -> add(Topic.THROUGHPUT, name, gbPerS, baselines.get(name)));
    }

    /** Returns the transports of throughput by name, and adds the name of each one's baseline to a map. */
    private static Map<String, Supplier<FrameWay>> ways(final LatticePlane plane, final Map<String, String> baselines) {
        final Map<String, Supplier<FrameWay>> ways = new LinkedHashMap<>(Map.of(MEMORY, CopyWay::new));
        final AeronWays aeron = new AeronWays(plane);
        addWays(ways, baselines, "ring ", BenchRingCommand.ways());
        addWays(ways, baselines, "ipc ", new BenchIpcCommand().ways(aeron));
        addWays(ways, baselines, "udp ", new BenchUdpCommand().ways(aeron));
        return ways;
    }

    /** Compares raw frames with the memory, encrypted ones with open ones, and all others with raw ones. */
    private static void addWays(
            final Map<String, Supplier<FrameWay>> all,
            final Map<String, String> baselines,
            final String prefix,
            final Throughput ways) {
        for (final Map.Entry<String, Supplier<FrameWay>> way : ways.ways().entrySet()) {
            final String name = prefix + way.getKey();
            all.put(name, way.getValue());
            baselines.put(
                    name,
                    way.getKey().equals(ThroughputCommand.RAW)
                            ? MEMORY
                            : name.endsWith(ThroughputCommand.ENCRYPTED)
                                    ? name.replace(ThroughputCommand.ENCRYPTED, "")
                                    : prefix + ThroughputCommand.RAW);
        }
    }

    /** Each transport has its own media driver. A driver that polls UDP sockets would delay the round trips through shared memory. */
    private void latency(final String transport, final Supplier<String> channels)
            throws IOException, InterruptedException, ExecutionException {
        final Figures<Topic> figures = new Figures<>();
        takeTurns(
                figures,
                Topic.LATENCY.distanceName(transport),
                rounds,
                plane -> ends(plane, transport, channels),
                (threads, name, ends, round) -> {
                    final Histogram histogram =
                            PingPong.backToBack(threads, ends, round == FIRST_ROUND ? warmUpNs : 2 * durationNs);
                    if (round >= 0) {
                        roundTrips.computeIfAbsent(name, _ -> new Histogram(3)).add(histogram);
                        for (final String percentile : PERCENTILES) {
                            final long ns = histogram.getValueAtPercentile(Double.parseDouble(percentile));
                            figures.add(Topic.LATENCY, name + " p" + percentile, ns / 1e3);
                        }
                    }
                });
        figures.row(Topic.LATENCY).forEach((name, micros) -> {
            add(Topic.LATENCY, name, micros, name.contains(" sealed ") ? name.replace(" sealed ", " raw ") : null);
        });
    }

    private static Map<String, Supplier<PingPong.Ends>> ends(
            final LatticePlane plane, final String transport, final Supplier<String> channels) {
        final Map<String, Supplier<PingPong.Ends>> all = new LinkedHashMap<>();
        final PingPong pingPong = new PingPong(channels.get(), channels.get());
        for (final PingPong.Variant variant : PingPong.Variant.values()) {
            all.put(transport + " " + variant.name().toLowerCase(Locale.ROOT), () -> pingPong.open(plane, variant));
        }
        return all;
    }

    private void scaling() throws IOException, InterruptedException, ExecutionException {
        final String one = "1 thread";
        SealScaling.measure(Math.ceilDiv(rounds, SCALING_FACTOR), warmUpNs, SCALING_FACTOR * durationNs)
                .forEach((count, gbPerS) ->
                        add(Topic.SCALING, count == 1 ? one : count + " threads", gbPerS, count == 1 ? null : one));
    }

    private void stages() throws IOException, InterruptedException {
        final List<Stage> stages = Stage.all();
        final Figures<Stage> micros = new Figures<>();
        micros.measure(
                rounds, rounds, _ -> stages.forEach(stage -> micros.add(stage, stage.microsPerFrame(durationNs / 4))));
        micros.forEach((stage, figure) -> add(Topic.STAGES, stage.name(), figure, stage.baseline()));
    }
}
