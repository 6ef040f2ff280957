package io.venation.hashing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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

    /**
     * Only C2 removes the objects of vectors, and its result depends on the earlier work of the JVM. So each check has a
     * JVM of its own, in which {@code -Xbatch} fixes the order of compilation. The options force two states that an
     * application can reach by chance: a call has no type profile yet, or C2 no longer relies on type profiles.
     */
    @Test
    @Override
    void shouldAllocateNothingOnceWarm() throws Exception {
        final int bits = Integer.parseInt(create().isa());
        for (final String option : new String[] {"-XX:-UseTypeProfile", "-XX:PerMethodTrapLimit=0"}) {
            final Process child = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "@" + Path.of(System.getProperty("venation.root"), ".config/jvm.options"),
                            "@" + Path.of(System.getProperty("venation.root"), ".config/command.options"),
                            "-Xbatch",
                            "-XX:MaxVectorSize=" + bits / Byte.SIZE,
                            option,
                            "-cp",
                            System.getProperty("java.class.path"),
                            WarmKernels.class.getName())
                    .redirectErrorStream(true)
                    .start();
            final String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, child.waitFor(), output);
            assertTrue(output.endsWith("bits=" + bits + " bytes=0"), option + ": " + output);
        }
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
