package io.venation.bench.internal.survey;

import io.venation.bench.internal.lan.StreamCost;
import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Spread;
import io.venation.bench.internal.measure.StolenTime;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Interruption;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.Json;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.NativeLibrary;
import io.venation.tuning.internal.HostFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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
            "There are three rounds. A ratio of speeds fails if it is more than 40 %% below its baseline in every round. "
                    + "The ratio for the processor time of an encrypted stream fails if its median is more than 30 %% "
                    + "below. A longer measurement must confirm each failure, while the hypervisor takes at most 10 %% of the "
                    + "processor time. After three attempts, the ratio is not judged. Both sides of a ratio are measured in the "
                    + "same run, so the command works on any processor. Known processors have stricter baselines."
        })
public final class BenchGuardCommand implements VenationCommand {
    private static final String NO_NATIVE = "no native kernels";
    private static final String NO_VECTORS = "no vectors";
    private static final String STREAM_NEEDS =
            "The stream's reference needs the native kernels, and OpenSSL or libgcrypt. Check them: venation doctor";

    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Print a JSON array instead of a table.")
    private boolean json;

    @Option(names = "--update", description = "Print the measured ratios as a new baseline instead of comparing them.")
    private boolean update;

    @Option(names = "--slow-seal", description = "Seal each frame twice, to test that this command fails.")
    private boolean slowSeal;

    @Option(
            names = "--slow-stream",
            description = "Send each frame of the stream twice, to test that this command fails.")
    private boolean slowStream;

    @Option(
            names = "--record-stream",
            paramLabel = "FILE",
            description =
                    "Measure only the encrypted stream, and write its ratio into this guard.json as the baseline of this processor.")
    private Path recordedFile;

    /** Called by picocli. */
    public BenchGuardCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        Interruption.defer();
        final String isa = isa();
        if (recordedFile != null) {
            recordStream(HostFacts.probe().cpu(), isa);
        } else if (update) {
            printBaseline(isa);
        } else {
            try (StolenTime stolen = new StolenTime()) {
                check(HostFacts.probe().cpu(), isa, stolen);
            }
        }
        return 0;
    }

    /**
     * Returns the name of the baseline: the native instruction set and the vector width, such as {@code avx512/512}.
     */
    private static String isa() {
        if (!NativeLibrary.isAvailable()) {
            return NO_NATIVE;
        }
        try {
            return Kernels.select("native").isa()
                    + '/'
                    + Kernels.select("vector").isa();
        } catch (final IllegalStateException e) {
            return NO_VECTORS;
        }
    }

    private void recordStream(final String processor, final String isa) throws IOException, InterruptedException {
        Check.that(StreamCost.isAvailable(), STREAM_NEEDS);
        final String baselines = Files.readString(recordedFile);
        if (!Guard.hasStreamBaseline(baselines)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--record-stream=" + recordedFile
                            + ": has no baseline of the stream. Give the guard.json of the sources");
        }
        final double ratio = median(GuardedRatios.stream(true, slowStream).get(Guard.STREAM));
        Files.writeString(recordedFile, Guard.withStreamBaseline(baselines, processor, isa, ratio));
        Console.of(spec).line(Json.of(Map.of(Guard.STREAM, ratio)));
    }

    private void printBaseline(final String isa) throws IOException, InterruptedException, ExecutionException {
        final Map<String, double[]> ratios = GuardedRatios.kernels(true, slowSeal);
        if (!slowSeal) {
            ratios.putAll(GuardedRatios.transports(true, true));
        }
        final Map<String, Object> medians = new LinkedHashMap<>();
        ratios.forEach((name, values) -> medians.put(name, median(values)));
        Console.of(spec).line(Json.of(Map.of(isa, medians)));
    }

    private static double median(final double[] values) {
        return Math.round(100 * Spread.of(values).median()) / 100.0;
    }

    /** Returns the parts that this machine can measure. A test of the guard has only the parts that it slows down. */
    private List<Guard.Part> parts(final String isa, final boolean knowsIsa, final boolean isDoubled) {
        final boolean isAll = !slowSeal && !slowStream;
        final boolean hasNative = !isa.equals(NO_NATIVE);
        final List<Guard.Part> parts = new ArrayList<>();
        if (hasNative && !isa.equals(NO_VECTORS) && (isAll || slowSeal)) {
            parts.add(isLong -> GuardedRatios.kernels(isLong, isDoubled));
        }
        if (hasNative && isAll) {
            parts.add(isLong -> GuardedRatios.transports(isLong, knowsIsa));
        }
        if (isAll) {
            parts.add(GuardedRatios::codec);
        }
        if (hasNative && isAll) {
            parts.add(GuardedRatios::commit);
            parts.add(GuardedRatios::roundTrip);
        }
        if (StreamCost.isAvailable() && (isAll || slowStream)) {
            parts.add(isLong -> GuardedRatios.stream(isLong, isDoubled));
        }
        return parts;
    }

    private void check(final String processor, final String isa, final StolenTime stolen)
            throws IOException, InterruptedException, ExecutionException {
        final Guard guard = new Guard(processor, isa);
        final BenchOutput output = new BenchOutput(spec, json);
        output.line("%s, %s", Machine.describe(), isa);
        if (!guard.knowsIsa()) {
            Console.of(spec)
                    .error("guard: uses the baselines for any processor, which find only large losses of the kernels");
        }
        if (!StreamCost.isAvailable()) {
            Console.of(spec).error("guard: omits the stream. " + STREAM_NEEDS);
        } else if (!guard.knows(Guard.STREAM)) {
            Console.of(spec)
                    .error("guard: has no baseline of the stream for this processor, and finds only a very large cost."
                            + " Record one: venation bench guard --record-stream FILE");
        }
        output.line("%-34s %9s %9s %24s", "ratio", "baseline", "at least", "measured per round");
        final List<String> speeds = new ArrayList<>();
        final List<String> failures = new ArrayList<>();
        final List<Guard.Part> parts = parts(isa, guard.knowsIsa(), false);
        final List<Guard.Part> doubled = parts(isa, guard.knowsIsa(), true);
        for (int i = 0; i < parts.size(); i++) {
            for (final Guard.Verdict verdict : slowSeal || slowStream
                    ? guard.checkDoubled(doubled.get(i), parts.get(i))
                    : guard.check(parts.get(i), stolen::takePeak)) {
                print(output, verdict);
                if (verdict.isInDoubt()) {
                    Console.of(spec)
                            .error("guard: cannot judge \"" + verdict.name() + "\", because the hypervisor has taken "
                                    + Math.round(100 * verdict.stolen())
                                    + " % of the processor time. Run the command again on an idle host");
                } else if (verdict.fails() && verdict.isCost()) {
                    failures.add("the median is more than 30 % below the baseline: " + verdict.name());
                } else if (verdict.fails()) {
                    speeds.add(verdict.name());
                }
            }
        }
        output.finish();
        if (!speeds.isEmpty()) {
            failures.addFirst("more than 40 % below the baseline in each of " + Guard.ROUNDS + " rounds: "
                    + String.join(", ", speeds));
        }
        Check.that(failures.isEmpty(), "guard: " + String.join("; ", failures));
    }

    private static void print(final BenchOutput output, final Guard.Verdict verdict) {
        final double[] values = verdict.values();
        record Row(String ratio, double baseline, double atLeast, List<Double> measured, boolean isOk) {}
        final List<Double> measured = Arrays.stream(values).boxed().toList();
        output.row(
                "guard", null, new Row(verdict.name(), verdict.baseline(), verdict.limit(), measured, verdict.isOk()));
        output.line(
                "%-34s %9.2f %9.2f %8.2f%8.2f%8.2f %s",
                verdict.name(),
                verdict.baseline(),
                verdict.limit(),
                values[0],
                values[1],
                values[2],
                verdict.isOk() ? "ok" : verdict.isInDoubt() ? "not judged" : "FAILS");
    }
}
