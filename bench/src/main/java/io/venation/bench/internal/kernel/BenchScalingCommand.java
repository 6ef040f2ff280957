package io.venation.bench.internal.kernel;

import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.cli.Interruption;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.seal.FrameSealer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how the speed of sealing grows with the number of threads: {@code venation bench scaling}. */
@Command(
        name = "scaling",
        description = "Measure how fast 1, 2, 4, … threads seal frames. Each thread has its own frames.",
        footer = {"", "Prints the total GB/s of all threads, and its ratio to one thread in the same round."})
public final class BenchScalingCommand extends RoundsCommand {
    private static final long WARM_UP_NS = 3_000_000_000L;
    private static final long ROUND_NS = 500_000_000L;

    @Option(
            names = "--threads",
            paramLabel = "N",
            split = ",",
            description =
                    "Thread counts to measure (default: the powers of two below the number of cores, and that number).")
    private List<Integer> threads = powersOfTwo();

    /** Called by picocli. */
    public BenchScalingCommand() {
        super(9);
    }

    @Override
    protected void run() throws IOException, InterruptedException, ExecutionException {
        require(rounds >= 1, "--rounds=" + rounds + ": must be ≥ 1");
        for (final int count : threads) {
            require(count >= 1 && count <= 1_024, "--threads=" + count + ": must be in 1..1024");
        }
        report(measure(threads, rounds, WARM_UP_NS, ROUND_NS), Machine.kernels());
    }

    /** Returns the GB/s of each round, by the number of threads. One thread is always measured, and comes first. */
    public static Figures<Integer> measure(
            final List<Integer> threads, final int rounds, final long warmUpNs, final long roundNs)
            throws IOException, InterruptedException, ExecutionException {
        final TreeSet<Integer> counts = new TreeSet<>(threads);
        counts.add(1);
        final List<Sealing> sealings = new ArrayList<>();
        for (int i = 0; i < counts.last(); i++) {
            sealings.add(new Sealing());
        }
        final Figures<Integer> gbPerS = new Figures<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(counts.last())) {
            seal(pool, sealings, warmUpNs);
            gbPerS.measure(0, rounds, _ -> {
                for (final int count : counts) {
                    Interruption.require();
                    gbPerS.add(count, seal(pool, sealings.subList(0, count), roundNs));
                }
            });
        }
        return gbPerS;
    }

    public static List<Integer> powersOfTwo() {
        final int cores = Runtime.getRuntime().availableProcessors();
        final TreeSet<Integer> counts = new TreeSet<>(List.of(cores));
        for (int count = 1; count < cores; count *= 2) {
            counts.add(count);
        }
        return List.copyOf(counts);
    }

    /** Returns the sum of the speeds that the threads measure, in GB/s. */
    private static double seal(final ExecutorService pool, final List<Sealing> sealings, final long durationNs)
            throws InterruptedException, ExecutionException {
        final CyclicBarrier start = new CyclicBarrier(sealings.size());
        final List<Callable<Double>> work = new ArrayList<>();
        for (final Sealing sealing : sealings) {
            work.add(() -> seal(sealing, start, durationNs));
        }
        double gbPerS = 0;
        for (final Future<Double> result : pool.invokeAll(work)) {
            gbPerS += result.get();
        }
        return gbPerS;
    }

    private static double seal(final Sealing sealing, final CyclicBarrier start, final long durationNs)
            throws InterruptedException, BrokenBarrierException {
        start.await();
        final long startNs = System.nanoTime();
        long bytes = 0;
        long elapsedNs;
        do {
            bytes += sealing.seal();
            elapsedNs = System.nanoTime() - startNs;
        } while (elapsedNs < durationNs);
        return (double) bytes / elapsedNs;
    }

    /** Seals the frames of one thread. */
    private static final class Sealing {
        private final FrameBatch frames = new FrameBatch();
        private final FrameKernels kernels = Kernels.select();
        private final FrameSealer sealer = new FrameSealer(kernels, Suite.DEFAULT, false);
        private final int[] payloadLengths = new int[FrameBatch.COUNT];

        Sealing() {
            Arrays.fill(payloadLengths, FrameKernels.FRAME_LENGTH);
        }

        /** Seals all frames and returns the number of bytes. */
        long seal() {
            sealer.seal(frames.sealedFrames(), FrameBatch.STRIDE, FrameBatch.COUNT, 0, payloadLengths);
            return (long) FrameBatch.COUNT * FrameKernels.FRAME_LENGTH;
        }
    }

    private void report(final Figures<Integer> gbPerS, final String kernels) {
        output.line("%s", Machine.describe());
        output.line("seal, 16 frames per call, %s, %d rounds", kernels, rounds);
        output.line("%7s %9s %19s %7s %15s", "threads", "GB/s", "min..max", "ratio", "min..max");
        gbPerS.forEach((count, speed) -> {
            final Figure ratio = speed.over(gbPerS.get(1));
            record Run(String machine, String kernels, int threads, int rounds) {}
            final Run run = new Run(Machine.describe(), kernels, count, rounds);
            output.row(null, null, run, speed.range().named("gb_per_s"), ratio.range().named("ratio"));
            output.line(
                    "%7d %9.3f %9.3f..%-8.3f %7.3f %7.3f..%-6.3f",
                    count, speed.median(), speed.min(), speed.max(), ratio.median(), ratio.min(), ratio.max());
        });
    }
}
