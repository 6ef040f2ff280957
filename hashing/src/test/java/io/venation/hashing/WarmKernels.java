package io.venation.hashing;

import static io.venation.hashing.FrameKernels.DIGEST_LENGTH;
import static io.venation.hashing.FrameKernels.FRAME_LENGTH;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;

/** Counts the bytes that kernels allocate. The warm-up is a number of calls, so the load of the machine does not matter. */
final class WarmKernels {
    /** With {@code -Xbatch}, the last method of the vector kernels is compiled in about round 100. */
    private static final int ROUNDS_MAX = 400;

    private static final R96Rule[] RULES = R96Rule.values();
    private static final DigestAlgorithm[] ALGORITHMS = DigestAlgorithm.values();

    private WarmKernels() {}

    /** Prints the result for the vector kernels. */
    public static void main(final String[] arguments) {
        final FrameKernels kernels = new VectorFrameKernels();
        System.out.print("bits=" + kernels.isa() + " bytes=" + allocatedBytes(kernels));
    }

    /** Repeats a round of calls until it allocates nothing, and returns the bytes that the last round has allocated. */
    static long allocatedBytes(final FrameKernels kernels) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        threads.setThreadAllocatedMemoryEnabled(true);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment frames = arena.allocate(17L * FRAME_LENGTH);
            final long outputs = arena.allocate(64 * 1024).address();
            final Blake3 blake3 = Blake3.keyed(kernels, new byte[32]);
            final byte[] hash = new byte[64];
            long allocated = -1;
            for (int round = 0; round < ROUNDS_MAX && allocated != 0; round++) {
                final long before = threads.getCurrentThreadAllocatedBytes();
                runAll(kernels, frames.address(), 1, outputs);
                runAll(kernels, frames.address(), 17, outputs);
                blake3.reset();
                blake3.update(frames);
                blake3.update(hash, 0, hash.length);
                blake3.digest(hash, 0, hash.length);
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
            }
            return allocated;
        }
    }

    private static void runAll(final FrameKernels kernels, final long frames, final int count, final long outputs) {
        kernels.blake3(frames, FRAME_LENGTH, count, outputs, DIGEST_LENGTH);
        kernels.blake3Keyed(frames, frames, FRAME_LENGTH, count, outputs, DIGEST_LENGTH);
        kernels.sha3(frames, FRAME_LENGTH, 1000, count, outputs, DIGEST_LENGTH);
        for (final R96Rule rule : RULES) {
            kernels.r96Histograms(rule, frames, FRAME_LENGTH, count, outputs);
        }
        for (final DigestAlgorithm algorithm : ALGORITHMS) {
            kernels.identify(
                    R96Rule.MOD96,
                    algorithm,
                    frames,
                    FRAME_LENGTH,
                    count,
                    outputs,
                    DIGEST_LENGTH,
                    outputs + 32 * 1024,
                    DIGEST_LENGTH);
        }
    }
}
