package io.venation.seal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.Allocation;
import io.venation.TestFrames;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.hashing.Mechanism;
import io.venation.hashing.R96Rule;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.ring.internal.FrameRing;
import io.venation.ring.internal.FrameRunHandler;
import io.venation.ring.internal.RingBatch;
import io.venation.seal.internal.FrameSealer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a warm path through seal, verify, chain and ring allocates nothing, for valid, invalid and aborted
 * frames.
 */
class AllocationTest {
    private static final int COUNT = 4;
    private static final int STRIDE = SealedFrameLayout.STRIDE;

    static Stream<FrameKernels> kernels() {
        return TestFrames.mechanisms().stream().filter(kernels -> kernels.mechanism() != Mechanism.VECTOR);
    }

    /** Runs the test with vector kernels in a JVM of its own. */
    static final class VectorKernels {
        public static void main(final String[] args) {
            new AllocationTest().shouldAllocateNothingWhileSealingVerifyingAndChaining(Kernels.select("vector"));
        }
    }

    /**
     * The JIT compiler removes the objects of the Vector API only from methods that it inlines, and earlier tests in the
     * same JVM change what it inlines. With {@code -Xbatch}, the load of the machine does not change the order of the compilations.
     */
    @Test
    @Tag("slow")
    void shouldAllocateNothingWithVectorKernels() throws Exception {
        final List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Path.of(System.getProperty("venation.root"), ".config", "jvm.options"),
                "@" + Path.of(System.getProperty("venation.root"), ".config", "command.options"),
                "-Xbatch",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                VectorKernels.class.getName());
        assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor());
    }

    @ParameterizedTest
    @MethodSource("kernels")
    void shouldAllocateNothingWhileSealingVerifyingAndChaining(final FrameKernels kernels) {
        final Suite suite = new Suite(R96Rule.MOD96, DigestAlgorithm.BLAKE3);
        final FrameSealer sealer = new FrameSealer(kernels, suite, true);
        final FrameVerifier verifier = new FrameVerifier(kernels, suite);
        final ReceiptChain chain = new ReceiptChain(kernels);
        final byte[] head = new byte[32];
        final int[] payloadLengths = {LatticeFrame.LENGTH, 0, 5_000, 12_287};
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment memory = arena.allocate((long) COUNT * STRIDE, 64);
            final long address = memory.address();
            final long lastAddress = address + (COUNT - 1) * STRIDE;
            Allocation.assertNone(() -> {
                sealer.seal(address, STRIDE, COUNT, 768, payloadLengths);
                assertEquals(0b1111, verifier.verify(address, STRIDE, COUNT, 768, true));
                chain.append(address + SealedFrameLayout.RECEIPT_OFFSET, STRIDE, COUNT);
                chain.head(head, 0);
                OffHeap.putU8(lastAddress + SealedFrameLayout.FRAME_OFFSET, 1);
                OffHeap.putU8(address, 2);
                assertEquals(0b0110, verifier.verify(address, STRIDE, COUNT, FrameVerifier.ANY_SEQUENCE, true));
                OffHeap.putU8(lastAddress + SealedFrameLayout.FRAME_OFFSET, 0);
            });
        }
    }

    @Test
    void shouldAllocateNothingInTheRing() {
        final FrameRing ring = new FrameRing(FrameRing.MIN_CAPACITY);
        final RingBatch claim = new RingBatch(16);
        final long[] polled = {0};
        final FrameRunHandler handler = (address, stride, count) -> polled[0] += count;
        Allocation.assertNone(() -> {
            assertEquals(5, ring.tryClaim(claim, 5));
            claim.abort(2);
            claim.commit();
            assertEquals(4, ring.poll(handler, 64));
        });
        assertEquals(0, polled[0] % 4);
    }
}
