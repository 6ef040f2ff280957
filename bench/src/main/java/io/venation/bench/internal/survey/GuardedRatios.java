package io.venation.bench.internal.survey;

import static io.venation.bench.internal.survey.Guard.ROUNDS;

import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.commit.CommitSites;
import io.venation.bench.internal.hosts.Hosts;
import io.venation.bench.internal.kernel.KernelBenchmark;
import io.venation.bench.internal.kernel.SealedBatch;
import io.venation.bench.internal.kernel.Workload;
import io.venation.bench.internal.lan.StreamCost;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.message.CodecBenchmark;
import io.venation.bench.internal.message.PlainPacking;
import io.venation.bench.internal.message.SenderLoop;
import io.venation.bench.internal.stream.AeronWays;
import io.venation.bench.internal.stream.PingPong;
import io.venation.bench.internal.stream.RingWay;
import io.venation.bench.internal.stream.SealWay;
import io.venation.bench.internal.stream.ThreadPair;
import io.venation.bench.internal.stream.Throughput;
import io.venation.cli.internal.process.Interruption;
import io.venation.hashing.Kernels;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Measures the parts of the {@link Guard}. Both sides of a ratio take turns. */
final class GuardedRatios {
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int SLICES = 10;
    private static final int WARM_UP_SLICES = 60;
    /** A long measurement has this many times as many slices or turns. */
    private static final int LONG_FACTOR = 3;

    private static final int STREAM_TURNS = 2;
    private static final long COMMIT_TURN_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long ECHO_TURN_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** With a lower floor, the ratio would depend on the disk more than on the link. */
    private static final double SHORTEST_FLOOR_US = 250;
    /** A round trip has two seals and two verifications. */
    private static final int HASHES_PER_ROUND_TRIP = 4;

    private GuardedRatios() {}

    /** Compares the kernels with the scalar ones, and a seal with its two hashes. */
    static Map<String, double[]> kernels(final boolean isLong, final boolean sealsTwice)
            throws IOException, InterruptedException {
        final Map<String, Runnable> calls = new LinkedHashMap<>();
        for (final String mechanism : List.of("native", "vector", "scalar")) {
            for (final Workload workload : List.of(Workload.BLAKE3, Workload.SHA3, Workload.R96)) {
                calls.put(workload.label() + ' ' + mechanism, call(workload, mechanism, SealedBatch.COUNT));
            }
        }
        for (final String mechanism : List.of("native", "vector")) {
            final Runnable seal = call(Workload.SEAL, mechanism, SealedBatch.COUNT);
            calls.put("seal " + mechanism, sealsTwice ? twice(seal) : seal);
        }
        final Figures<String> speeds = speeds(calls, WARM_UP_SLICES, isLong);
        final Map<String, double[]> ratios = new LinkedHashMap<>();
        for (final String mechanism : List.of("native", "vector")) {
            for (final String algorithm : List.of("blake3", "sha3", "r96")) {
                final String name = algorithm + ' ' + mechanism;
                ratios.put(name + " / scalar", ratio(speeds.get(name), speeds.get(algorithm + " scalar")));
            }
            final Figure both = inSequence(speeds.get("blake3 " + mechanism), speeds.get("r96 " + mechanism));
            ratios.put("seal " + mechanism + " / blake3 + r96", ratio(speeds.get("seal " + mechanism), both));
        }
        return ratios;
    }

    /** Compares the message codec, the exclusive sender and the compression with loops that do only their unavoidable work. */
    static Map<String, double[]> codec(final boolean isLong) throws IOException, InterruptedException {
        final CodecBenchmark codec = new CodecBenchmark();
        codec.length = PlainPacking.LENGTH;
        codec.prepare();
        final Map<String, Runnable> calls = Map.of(
                "codec",
                codec::batch,
                "plain",
                new PlainPacking(),
                "exclusive",
                SenderLoop.exclusive(),
                "blocks",
                SenderLoop.compressed(),
                "zstd",
                SenderLoop.zstandard());
        final Figures<String> speeds = speeds(calls, 2 * WARM_UP_SLICES, isLong);
        final Map<String, double[]> ratios = new LinkedHashMap<>();
        ratios.put("message codec / plain loop", ratio(speeds.get("codec"), speeds.get("plain")));
        ratios.put("exclusive sender / plain loop", ratio(speeds.get("exclusive"), speeds.get("plain")));
        ratios.put("compressed blocks / zstd", ratio(speeds.get("blocks"), speeds.get("zstd")));
        return ratios;
    }

    /** Warms up, and returns the best speed of each call in each round. */
    private static Figures<String> speeds(
            final Map<String, Runnable> calls, final int warmUpSlices, final boolean isLong)
            throws IOException, InterruptedException {
        final int factor = isLong ? LONG_FACTOR : 1;
        final Figures<String> speeds = new Figures<>();
        speeds.measure(1, ROUNDS, round -> {
            bestSpeeds(calls, factor * (round < 0 ? warmUpSlices : SLICES)).forEach(speeds::add);
        });
        return speeds;
    }

    /** Returns calls per second. Some of many short slices are undisturbed, even on a busy machine. */
    private static Map<String, Double> bestSpeeds(final Map<String, Runnable> calls, final int sliceCount) {
        final Map<String, Double> speeds = new LinkedHashMap<>();
        for (int slice = 0; slice < sliceCount; slice++) {
            Interruption.require();
            calls.forEach((name, call) -> speeds.merge(name, Stage.perSecond(call, SLICE_NS), Math::max));
        }
        return speeds;
    }

    private static Runnable call(final Workload workload, final String mechanism, final int frameCount) {
        final KernelBenchmark benchmark = new KernelBenchmark();
        benchmark.algorithm = workload.label();
        benchmark.mechanism = mechanism;
        benchmark.isa = Kernels.select("native").isa();
        benchmark.batch = frameCount;
        benchmark.prepare();
        return benchmark::batch;
    }

    private static Runnable twice(final Runnable call) {
        return () -> {
            call.run();
            call.run();
        };
    }

    /**
     * Compares sealed with raw frames on the ring and on IPC.
     *
     * @param hasFixedRate whether to add round trips at a fixed rate, which slow processors do not reach.
     */
    static Map<String, double[]> transports(final boolean isLong, final boolean hasFixedRate)
            throws IOException, InterruptedException, ExecutionException {
        final long durationNs = TimeUnit.MILLISECONDS.toNanos(isLong ? 1_000 : 50);
        final Map<String, double[]> ratios = new LinkedHashMap<>();
        throughput(
                ratios,
                "ring",
                durationNs,
                new Throughput().add("raw", () -> new RingWay(false)).add("sealed", () -> new RingWay(true)));
        try (LatticePlane plane = LatticePlane.launch()) {
            final AeronWays aeron = new AeronWays(plane);
            throughput(
                    ratios,
                    "ipc",
                    durationNs,
                    new Throughput()
                            .add("raw", () -> aeron.raw(AeronWays.IPC))
                            .add("sealed", () -> aeron.sealed(AeronWays.IPC)));
            final PingPong pingPong = new PingPong("aeron:ipc", "aeron:ipc");
            final Figures<String> roundTrips = new Figures<>();
            backToBack(roundTrips, pingPong, plane, Math.min(3 * durationNs, TimeUnit.MILLISECONDS.toNanos(500)));
            if (hasFixedRate) {
                fixedRate(roundTrips, pingPong, plane, TimeUnit.MILLISECONDS.toNanos(isLong ? 2_000 : 300));
            }
            roundTrips.forEach((name, ratio) -> ratios.put(name, ratio.values()));
        }
        return ratios;
    }

    private static void backToBack(
            final Figures<String> ratios, final PingPong pingPong, final LatticePlane plane, final long durationNs)
            throws IOException, InterruptedException, ExecutionException {
        final Map<String, Runnable> seal = Map.of("seal", call(Workload.SEAL, "native", 1));
        try (PingPong.Ends raw = pingPong.open(plane, PingPong.Variant.RAW);
                PingPong.Ends sealed = pingPong.open(plane, PingPong.Variant.SEALED);
                ThreadPair threads = new ThreadPair()) {
            ratios.measure(0, ROUNDS, _ -> {
                final double rawNs =
                        PingPong.backToBack(threads, raw, durationNs).getValueAtPercentile(50);
                final double sealedNs =
                        PingPong.backToBack(threads, sealed, durationNs).getValueAtPercentile(50);
                final double sealsNs =
                        HASHES_PER_ROUND_TRIP * 1e9 / bestSpeeds(seal, SLICES).get("seal");
                ratios.add("ping-pong ipc raw + seal / sealed", (rawNs + sealsNs) / sealedNs);
            });
        }
    }

    private static void fixedRate(
            final Figures<String> ratios, final PingPong pingPong, final LatticePlane plane, final long durationNs)
            throws IOException, InterruptedException, ExecutionException {
        ratios.measure(0, ROUNDS, _ -> {
            final double rawNs = pingPong.measure(plane, PingPong.Variant.RAW, 10_000, durationNs)
                    .getValueAtPercentile(50);
            final double sealedNs = pingPong.measure(plane, PingPong.Variant.SEALED, 10_000, durationNs)
                    .getValueAtPercentile(50);
            ratios.add("ping-pong ipc raw / sealed", rawNs / sealedNs);
        });
    }

    private static void throughput(
            final Map<String, double[]> ratios, final String what, final long durationNs, final Throughput throughput)
            throws IOException, InterruptedException, ExecutionException {
        final Figures<String> speeds = throughput.add("seal", SealWay::new).measure(ROUNDS, durationNs);
        final Figure sealed = speeds.get("sealed");
        ratios.put(what + " sealed / raw + seal", ratio(sealed, inSequence(speeds.get("raw"), speeds.get("seal"))));
        // the speed between two virtual cores can double within a minute, and changes both ways of the ring
        if (!what.equals("ring")) {
            ratios.put(what + " sealed / raw", ratio(sealed, speeds.get("raw")));
            ratios.put(what + " sealed / seal", ratio(sealed, speeds.get("seal")));
        }
    }

    /** Compares the processor time of an encrypted and verified stream with that of the same work without Aeron. */
    static Map<String, double[]> stream(final boolean isLong, final boolean sendsTwice)
            throws IOException, InterruptedException {
        return Map.of(
                Guard.STREAM,
                StreamCost.measure(ROUNDS, (isLong ? LONG_FACTOR : 1) * STREAM_TURNS, sendsTwice ? 2 : 1).stream()
                        .mapToDouble(round -> round.referenceSeconds() / round.streamSeconds())
                        .toArray());
    }

    /** Compares the commit of an embedded link with its floor. Returns no ratio on a disk whose fsync hardly counts. */
    static Map<String, double[]> commit(final boolean isLong) throws IOException, InterruptedException {
        final Figures<String> times =
                CommitSites.againstFloor(ROUNDS, (isLong ? LONG_FACTOR : 1) * COMMIT_TURN_NS, isLong);
        final Figure floor = times.get("floor");
        return floor.min() < SHORTEST_FLOOR_US
                ? Map.of()
                : Map.of("commit floor / embedded link", ratio(floor, times.get("embedded")));
    }

    /** Compares the round trip of an encrypted message between two hosts with that of plain Aeron. */
    static Map<String, double[]> roundTrip(final boolean isLong) throws IOException, InterruptedException {
        final int turnCount = (isLong ? LONG_FACTOR : 1) * SLICES;
        return Map.of(Guard.ROUND_TRIP, Hosts.roundTripRatios(ROUNDS, turnCount, ECHO_TURN_NS, isLong));
    }

    /** Returns the speed of a thread that does one kind of work after the other. */
    private static Figure inSequence(final Figure speed, final Figure otherSpeed) {
        return speed.combine(otherSpeed, (one, other) -> 1 / (1 / one + 1 / other));
    }

    private static double[] ratio(final Figure speed, final Figure otherSpeed) {
        return speed.over(otherSpeed).values();
    }
}
