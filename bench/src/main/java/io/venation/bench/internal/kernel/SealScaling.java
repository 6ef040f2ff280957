package io.venation.bench.internal.kernel;

import io.venation.bench.internal.measure.Figures;
import io.venation.cli.internal.process.Interruption;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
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

/** Measures how the speed of sealing grows with the number of threads. */
public final class SealScaling {
    private SealScaling() {}

    /** Returns the GB/s of each round, by the number of threads. One thread is always measured, and comes first. */
    public static Figures<Integer> measure(final int rounds, final long warmUpNs, final long roundNs)
            throws IOException, InterruptedException, ExecutionException {
        final List<Integer> counts = powersOfTwo();
        final List<Sealing> sealings = new ArrayList<>();
        for (int i = 0; i < counts.getLast(); i++) {
            sealings.add(new Sealing());
        }
        final Figures<Integer> gbPerS = new Figures<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(counts.getLast())) {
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

    private static List<Integer> powersOfTwo() {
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
        private final SealedBatch frames = new SealedBatch();
        private final FrameKernels kernels = Kernels.select();
        private final FrameSealer sealer = new FrameSealer(kernels, Suite.DEFAULT, false);
        private final int[] payloadLengths = new int[SealedBatch.COUNT];

        Sealing() {
            Arrays.fill(payloadLengths, FrameKernels.FRAME_LENGTH);
        }

        /** Seals all frames and returns the number of bytes. */
        long seal() {
            sealer.seal(frames.sealedFrames(), SealedBatch.STRIDE, SealedBatch.COUNT, 0, payloadLengths);
            return (long) SealedBatch.COUNT * FrameKernels.FRAME_LENGTH;
        }
    }
}
