package io.venation.hashing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class VectorFrameKernelsTest extends FrameKernelsTest {
    @Override
    FrameKernels create() {
        return new VectorFrameKernels();
    }

    /**
     * Checks the vector width. The build runs this class again with narrower vectors; without this check, a misspelt
     * JVM option would go unnoticed.
     */
    @Test
    void shouldUseNoWiderVectorsThanTheBuildAllows() {
        final int bits = Integer.parseInt(create().isa());
        assertTrue(bits <= Integer.getInteger("venation.vector.bits.max", 512), "bits=" + bits);
    }

    @Test
    void shouldNotContinueTheWorkOfACallThatHasFailed() {
        final FrameKernels kernels = create();
        final int[] tooFewLengths = new int[15];
        Arrays.fill(tooFewLengths, FrameKernels.FRAME_LENGTH);
        try (Arena arena = Arena.ofConfined()) {
            final long frame = arena.allocate(FrameKernels.FRAME_LENGTH).address();
            final long output = arena.allocate(FrameKernels.DIGEST_LENGTH).address();
            for (int call = 0; call < 2; call++) {
                final var failure = assertThrows(
                        ArrayIndexOutOfBoundsException.class,
                        () -> kernels.identifyPadded(
                                R96Rule.MOD96,
                                DigestAlgorithm.BLAKE3,
                                frame,
                                0,
                                16,
                                tooFewLengths,
                                output,
                                0,
                                output,
                                0));
                assertEquals("Index 15 out of bounds for length 15", failure.getMessage());
            }
            assertNull(Kernels.wrongAnswer(kernels));
        }
    }
}
