package io.venation.bench.internal.network;

import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.guest.ProofOfWork;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures the proof of work of a public network: {@code venation bench work}. */
@Command(
        name = "work",
        description =
                "Measure the proof of work of a public network: how long one core works for it, and how long a check takes.")
public final class BenchWorkCommand extends RoundsCommand {
    @Option(
            names = "--millis",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Duration of each round (default ${DEFAULT-VALUE} ms).")
    private int millis;

    private long nonce;

    /** Called by picocli. */
    public BenchWorkCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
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
        final Figure attemptNs = measure(() -> {
            search.find(nonce);
            return ProofOfWork.BATCH_COUNT;
        });
        final Figure checkNs = measure(() -> {
            checks.open(beacon, node);
            checks.check(nonce);
            return 1;
        });
        final double attempts = 1L << ProofOfWork.ZERO_BITS;
        output.line("%s", Machine.describe());
        print("proof_s", "mean time for a proof, one core, s", attemptNs, attempts / TimeUnit.SECONDS.toNanos(1));
        print("check_us", "time for a check, µs", checkNs, 1e-3);
    }

    /** Returns the time of one unit in ns. The first round is to warm up. */
    private Figure measure(final LongSupplier units) throws IOException, InterruptedException {
        final Figures<LongSupplier> ns = new Figures<>();
        ns.measure(1, rounds, _ -> {
            final long startNs = System.nanoTime();
            long count = 0;
            long durationNs = 0;
            while (durationNs < TimeUnit.MILLISECONDS.toNanos(millis)) {
                count += units.getAsLong();
                nonce += ProofOfWork.BATCH_COUNT;
                durationNs = System.nanoTime() - startNs;
            }
            ns.add(units, (double) durationNs / count);
        });
        return ns.get(units);
    }

    private void print(final String what, final String text, final Figure ns, final double factor) {
        final double median = ns.median() * factor;
        final double min = ns.min() * factor;
        final double max = ns.max() * factor;
        output.row(what, null, new Figure.Range(median, min, max));
        output.line("%-36s %6.1f  (%.1f to %.1f)", text, median, min, max);
    }
}
