package io.venation.bench.internal.network;

import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Spread;
import io.venation.cli.Console;
import io.venation.cli.Interruption;
import io.venation.cli.Json;
import io.venation.cli.VenationCommand;
import io.venation.guest.ProofOfWork;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures the proof of work of a public network: {@code venation bench work}. */
@Command(
        name = "work",
        description =
                "Measure the proof of work of a public network: how long one core works for it, and how long a check takes.")
public final class BenchWorkCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Rounds (default ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--millis",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Duration of each round (default ${DEFAULT-VALUE} ms).")
    private int millis;

    @Option(names = "--json", description = "Print a JSON array instead of a table.")
    private boolean json;

    private long nonce;

    /** Called by picocli. */
    public BenchWorkCommand() {}

    @Override
    public Integer call() {
        if (rounds < 1 || millis < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds and --millis must be at least 1");
        }
        final FrameKernels kernels = Kernels.select();
        final Digest network = Digest.of((byte) 1);
        final Digest beacon = Digest.of((byte) 2);
        final Digest node = Digest.of((byte) 3);
        final ProofOfWork search = new ProofOfWork(kernels, network, Long.SIZE - 1, ProofOfWork.BATCH_COUNT);
        search.open(beacon, node);
        final ProofOfWork checks = new ProofOfWork(kernels, network, ProofOfWork.ZERO_BITS, 1);
        final double[] attemptNs = measure(() -> {
            search.find(nonce);
            return ProofOfWork.BATCH_COUNT;
        });
        final double[] checkNs = measure(() -> {
            checks.open(beacon, node);
            checks.check(nonce);
            return 1;
        });
        final double attempts = 1L << ProofOfWork.ZERO_BITS;
        final Console console = Console.of(spec);
        if (json) {
            console.line(Json.of(List.of(
                    row("proof_s", attemptNs, attempts / TimeUnit.SECONDS.toNanos(1)),
                    row("check_us", checkNs, 1e-3))));
        } else {
            console.line(Machine.describe());
            console.line(text("mean time for a proof, one core, s", attemptNs, attempts / TimeUnit.SECONDS.toNanos(1)));
            console.line(text("time for a check, µs", checkNs, 1e-3));
        }
        return 0;
    }

    /** Returns the time of one unit in ns: median, lowest and highest round. The first round is to warm up. */
    private double[] measure(final LongSupplier units) {
        final double[] times = new double[rounds];
        for (int round = -1; round < rounds; round++) {
            Interruption.require();
            final long startNs = System.nanoTime();
            long count = 0;
            long durationNs = 0;
            while (durationNs < TimeUnit.MILLISECONDS.toNanos(millis)) {
                count += units.getAsLong();
                nonce += ProofOfWork.BATCH_COUNT;
                durationNs = System.nanoTime() - startNs;
            }
            times[Math.max(0, round)] = (double) durationNs / count;
        }
        Arrays.sort(times);
        return new double[] {Spread.of(times).median(), times[0], times[rounds - 1]};
    }

    private static Map<String, Object> row(final String what, final double[] ns, final double factor) {
        return Map.of("what", what, "median", ns[0] * factor, "min", ns[1] * factor, "max", ns[2] * factor);
    }

    private static String text(final String what, final double[] ns, final double factor) {
        return String.format(
                Locale.ROOT, "%-36s %6.1f  (%.1f to %.1f)", what, ns[0] * factor, ns[1] * factor, ns[2] * factor);
    }
}
