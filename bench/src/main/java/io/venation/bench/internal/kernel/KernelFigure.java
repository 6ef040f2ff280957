package io.venation.bench.internal.kernel;

import io.venation.bench.internal.measure.Machine;
import java.util.Locale;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;

/**
 * One result of {@code venation bench kernels}.
 *
 * @param machine                description of the machine.
 * @param algorithm              label of a {@link Workload}.
 * @param mechanism              native, vector, scalar, or {@code peer:NAME} for another library.
 * @param isa                    instruction set (native) or width in bits (vector), otherwise {@code -}.
 * @param batch                  number of frames, receipts or messages per call.
 * @param gbPerS                 speed in 10⁹ bytes per second, mean of all iterations.
 * @param gbPerSMin              speed of the slowest iteration.
 * @param gbPerSMax              speed of the fastest iteration.
 * @param runs                   number of iterations.
 * @param nsPerFrame             time for a frame or a receipt, in nanoseconds.
 * @param bytesAllocatedPerFrame bytes allocated on the Java heap per frame.
 */
record KernelFigure(
        String machine,
        String algorithm,
        String mechanism,
        String isa,
        int batch,
        double gbPerS,
        double gbPerSMin,
        double gbPerSMax,
        int runs,
        double nsPerFrame,
        double bytesAllocatedPerFrame) {

    static final String HEADING = String.format(
            Locale.ROOT,
            "%-13s %-28s %-9s %5s %9s %19s %12s %8s",
            "what",
            "mechanism",
            "isa",
            "batch",
            "GB/s",
            "min..max",
            "ns/frame",
            "B/frame");

    /**
     * Converts a JMH result.
     *
     * @param length bytes of each frame, receipt or message of the batch.
     * @param frames number of frames that one call processes. It may be a fraction.
     */
    static KernelFigure of(
            final String algorithm,
            final String mechanism,
            final String isa,
            final int batch,
            final int length,
            final double frames,
            final RunResult result) {
        double fastestNs = Double.MAX_VALUE;
        double slowestNs = 0;
        int runs = 0;
        for (final var benchmark : result.getBenchmarkResults()) {
            for (final IterationResult iteration : benchmark.getIterationResults()) {
                fastestNs = Math.min(fastestNs, iteration.getPrimaryResult().getScore());
                slowestNs = Math.max(slowestNs, iteration.getPrimaryResult().getScore());
                runs++;
            }
        }
        final double bytes = (double) batch * length;
        final double ns = result.getPrimaryResult().getScore();
        return new KernelFigure(
                Machine.describe(),
                algorithm,
                mechanism,
                isa,
                batch,
                bytes / ns,
                bytes / slowestNs,
                bytes / fastestNs,
                runs,
                ns / frames,
                result.getSecondaryResults().get("gc.alloc.rate.norm").getScore() / frames);
    }

    String line() {
        return String.format(
                Locale.ROOT,
                "%-13s %-28s %-9s %5d %9.3f %9.3f..%-8.3f %12.1f %8.1f",
                algorithm,
                mechanism,
                isa,
                batch,
                gbPerS,
                gbPerSMin,
                gbPerSMax,
                nsPerFrame,
                bytesAllocatedPerFrame);
    }
}
