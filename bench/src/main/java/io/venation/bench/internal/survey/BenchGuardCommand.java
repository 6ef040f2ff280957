package io.venation.bench.internal.survey;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.kernel.FrameBatch;
import io.venation.bench.internal.kernel.KernelBenchmark;
import io.venation.bench.internal.kernel.Workload;
import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.message.CodecBenchmark;
import io.venation.bench.internal.message.PlainPacking;
import io.venation.bench.internal.stream.AeronWays;
import io.venation.bench.internal.stream.PingPong;
import io.venation.bench.internal.stream.RingWay;
import io.venation.bench.internal.stream.SealWay;
import io.venation.bench.internal.stream.Throughput;
import io.venation.cli.CommandFailure;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.Json;
import io.venation.cli.VenationCommand;
import io.venation.hashing.Kernels;
import io.venation.nativehash.NativeLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Finds large losses of speed: {@code venation bench guard}. It compares ratios of two speeds, such as sealed to raw
 * frames, because ratios depend less on the machine than speeds.
 */
@Command(
        name = "guard",
        description = "Fail if this version has become much slower: compare speed ratios with a saved baseline.",
        footer = {
            "",
            "There are three rounds. A ratio fails if it is more than 40 %% below its baseline in every round. Each "
                    + "instruction set has its own baseline. On a machine without a baseline the command checks only "
                    + "the message codec, against a plain loop in the same run."
        })
public final class BenchGuardCommand implements VenationCommand {
    private static final int ROUNDS = 3;
    private static final double TOLERANCE = 0.4;
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int SLICES = 3;
    private static final long WARM_UP_NS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final String BASELINE = "guard.json";
    private static final String CODEC = "message codec / plain loop";
    /** These ratios compare two ways to do the same work, so they need no recorded baseline. */
    private static final Map<String, Double> IDEALS = Map.of(CODEC, 1.0);

    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Print a JSON array instead of a table.")
    private boolean json;

    @Option(names = "--update", description = "Print the measured ratios as a new baseline instead of comparing them.")
    private boolean update;

    @Option(names = "--slow-seal", description = "Seal each frame twice, to test that this command fails.")
    private boolean slowSeal;

    /** Called by picocli. */
    public BenchGuardCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        final Console console = Console.of(spec);
        final String isa = isa();
        final Map<?, ?> baseline = baseline(isa);
        final Map<String, double[]> ratios = new LinkedHashMap<>();
        if (baseline != null || update) {
            kernels(ratios);
            if (!slowSeal) {
                transports(ratios);
            }
        }
        if (update) {
            final Map<String, Object> medians = new LinkedHashMap<>();
            ratios.forEach((name, values) ->
                    medians.put(name, Math.round(100 * Spread.of(values).median()) / 100.0));
            console.line(Json.of(Map.of(isa, medians)));
            return 0;
        }
        if (!slowSeal) {
            codec(ratios);
        }
        return report(isa, baseline, ratios);
    }

    /**
     * Returns the name of the baseline: the native instruction set and the vector width, such as {@code avx512/512}.
     */
    private static String isa() {
        if (!NativeLibrary.isAvailable()) {
            return "no native kernels";
        }
        try {
            return Kernels.select("native").isa()
                    + '/'
                    + Kernels.select("vector").isa();
        } catch (final IllegalStateException e) {
            return "no vectors";
        }
    }

    private static Map<?, ?> baseline(final String isa) throws IOException {
        try (InputStream in = BenchGuardCommand.class.getResourceAsStream(BASELINE)) {
            return (Map<?, ?>) JSON.std.mapFrom(in).get(isa);
        }
    }

    private void kernels(final Map<String, double[]> ratios) {
        final Map<String, Runnable> calls = new LinkedHashMap<>();
        for (final String mechanism : List.of("native", "vector", "scalar")) {
            for (final Workload workload : List.of(Workload.BLAKE3, Workload.SHA3, Workload.R96, Workload.SEAL)) {
                calls.put(workload.label() + ' ' + mechanism, call(workload.label(), mechanism));
            }
        }
        calls.values().forEach(call -> Stage.perSecond(call, WARM_UP_NS));
        for (int round = 0; round < ROUNDS; round++) {
            final Map<String, Double> speeds = bestSpeeds(calls);
            for (final String mechanism : List.of("native", "vector")) {
                for (final String algorithm : List.of("blake3", "sha3", "r96")) {
                    put(
                            ratios,
                            algorithm + ' ' + mechanism + " / scalar",
                            round,
                            speeds.get(algorithm + ' ' + mechanism) / speeds.get(algorithm + " scalar"));
                }
                final double both = inSequence(speeds.get("blake3 " + mechanism), speeds.get("r96 " + mechanism));
                put(ratios, "seal " + mechanism + " / blake3 + r96", round, speeds.get("seal " + mechanism) / both);
            }
        }
    }

    private static void codec(final Map<String, double[]> ratios) {
        final CodecBenchmark codec = new CodecBenchmark();
        codec.length = PlainPacking.LENGTH;
        codec.prepare();
        final Map<String, Runnable> calls = Map.of("codec", codec::batch, "plain", new PlainPacking());
        calls.values().forEach(call -> Stage.perSecond(call, WARM_UP_NS));
        for (int round = 0; round < ROUNDS; round++) {
            final Map<String, Double> speeds = bestSpeeds(calls);
            put(ratios, CODEC, round, speeds.get("codec") / speeds.get("plain"));
        }
    }

    private static Map<String, Double> bestSpeeds(final Map<String, Runnable> calls) {
        final Map<String, Double> speeds = new LinkedHashMap<>();
        for (int slice = 0; slice < SLICES; slice++) {
            calls.forEach((name, call) -> speeds.merge(name, Stage.perSecond(call, SLICE_NS), Math::max));
        }
        return speeds;
    }

    private Runnable call(final String algorithm, final String mechanism) {
        final KernelBenchmark benchmark = new KernelBenchmark();
        benchmark.algorithm = algorithm;
        benchmark.mechanism = mechanism;
        benchmark.isa = Kernels.select("native").isa();
        benchmark.batch = FrameBatch.COUNT;
        benchmark.prepare();
        if (slowSeal && algorithm.equals(Workload.SEAL.label())) {
            return () -> {
                benchmark.batch();
                benchmark.batch();
            };
        }
        return benchmark::batch;
    }

    private void transports(final Map<String, double[]> ratios)
            throws IOException, InterruptedException, ExecutionException {
        throughput(
                ratios,
                "ring",
                new Throughput().add("raw", () -> new RingWay(false)).add("sealed", () -> new RingWay(true)));
        Interruption.defer();
        try (LatticePlane plane = LatticePlane.launch()) {
            final AeronWays aeron = new AeronWays(plane);
            throughput(
                    ratios,
                    "ipc",
                    new Throughput()
                            .add("raw", () -> aeron.raw(AeronWays.IPC))
                            .add("sealed", () -> aeron.sealed(AeronWays.IPC)));
            final PingPong pingPong = new PingPong("aeron:ipc", "aeron:ipc");
            for (int round = 0; round < ROUNDS; round++) {
                final Histogram raw =
                        pingPong.measure(plane, PingPong.Variant.RAW, 10_000, TimeUnit.SECONDS.toNanos(2));
                final Histogram sealed =
                        pingPong.measure(plane, PingPong.Variant.SEALED, 10_000, TimeUnit.SECONDS.toNanos(2));
                put(
                        ratios,
                        "ping-pong ipc raw / sealed",
                        round,
                        (double) raw.getValueAtPercentile(50) / sealed.getValueAtPercentile(50));
            }
        }
    }

    private static void throughput(final Map<String, double[]> ratios, final String what, final Throughput throughput)
            throws InterruptedException, ExecutionException {
        final Map<String, double[]> speeds = new LinkedHashMap<>();
        for (final Throughput.Figure figure :
                throughput.add("seal", SealWay::new).measure(ROUNDS, TimeUnit.SECONDS.toNanos(1))) {
            speeds.put(figure.variant(), figure.gbPerS());
        }
        for (int round = 0; round < ROUNDS; round++) {
            final double sealed = speeds.get("sealed")[round];
            final double raw = speeds.get("raw")[round];
            final double seal = speeds.get("seal")[round];
            if (what.equals("ring")) {
                // the speed between two virtual cores can double within a minute, and changes both ways of the ring
                put(ratios, "ring sealed / raw + seal", round, sealed / inSequence(raw, seal));
            } else {
                put(ratios, what + " sealed / raw", round, sealed / raw);
                put(ratios, what + " sealed / seal", round, sealed / seal);
            }
        }
    }

    /** Returns the speed of a thread that does one kind of work after the other. */
    private static double inSequence(final double speed, final double otherSpeed) {
        return 1 / (1 / speed + 1 / otherSpeed);
    }

    private static void put(
            final Map<String, double[]> ratios, final String name, final int round, final double ratio) {
        ratios.computeIfAbsent(name, key -> new double[ROUNDS])[round] = ratio;
    }

    private int report(final String isa, final Map<?, ?> baseline, final Map<String, double[]> ratios) {
        final BenchOutput output = new BenchOutput(spec, json);
        final List<String> failures = new ArrayList<>();
        output.line("%s, %s", Machine.describe(), isa);
        final Map<Object, Object> baselines = new LinkedHashMap<>(IDEALS);
        if (baseline == null) {
            output.line("guard: no baseline for %s", isa);
        } else {
            baselines.putAll(baseline);
        }
        output.line("%-32s %9s %9s %24s", "ratio", "baseline", "at least", "measured per round");
        ratios.forEach((name, values) -> {
            if (!(baselines.get(name) instanceof Number number)) {
                throw new CommandFailure("guard: the baseline for " + isa + " has no ratio " + name
                        + ". Make a new one: venation bench guard --update");
            }
            final double expected = number.doubleValue();
            final double limit = (1 - TOLERANCE) * expected;
            final boolean fails = Arrays.stream(values).max().orElseThrow() < limit;
            if (fails) {
                failures.add(name);
            }
            final Map<String, Object> row = output.row();
            row.put("what", "guard");
            row.put("ratio", name);
            row.put("baseline", expected);
            row.put("measured", values);
            row.put("ok", !fails);
            output.line(
                    "%-32s %9.2f %9.2f %8.2f%8.2f%8.2f %s",
                    name, expected, limit, values[0], values[1], values[2], fails ? "FAILS" : "ok");
        });
        output.finish();
        if (!failures.isEmpty()) {
            throw new CommandFailure("guard: more than 40 % below the baseline in each of " + ROUNDS + " rounds: "
                    + String.join(", ", failures));
        }
        return 0;
    }
}
