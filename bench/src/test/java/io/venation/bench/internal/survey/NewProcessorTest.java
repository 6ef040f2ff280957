package io.venation.bench.internal.survey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Gives the guard invented measurements of a processor that {@code guard.json} does not name. */
final class NewProcessorTest {
    private static final String NEW = "new processor";
    private static final String KNOWN = "Intel(R) Xeon(R) Processor @ 2.00GHz";
    private static final String ISA = "avx512/512";
    private static final String SEAL = "seal native / blake3 + r96";
    private static final String BLAKE3 = "blake3 native / scalar";

    private static Guard.Part part(final String name, final double ratio) {
        return _ -> Map.of(name, new double[] {ratio, ratio, ratio});
    }

    private static boolean passes(final Guard guard, final String name, final double ratio) throws Exception {
        return guard.check(part(name, ratio), () -> 0).getFirst().isOk();
    }

    @ParameterizedTest
    @CsvSource({Guard.STREAM + ", 0.35", BLAKE3 + ", 5"})
    void shouldNotApplyTheBaselinesOfAnotherProcessor(final String name, final double ratio) throws Exception {
        final Guard guard = new Guard(NEW, ISA);
        assertFalse(guard.knowsIsa() || guard.knows(name));
        assertTrue(passes(guard, name, ratio));
        assertFalse(passes(guard, name, ratio / 4), "a large loss");
        assertFalse(passes(new Guard(KNOWN, ISA), name, ratio));
    }

    @Test
    void shouldKnowTheStreamOfSkylakeWithTheVectorWidthThatItsJvmChooses() throws IOException {
        assertTrue(new Guard(KNOWN, "avx512/256").knows(Guard.STREAM));
    }

    @Test
    void shouldNotExpectPortableKernelsToBeatScalarOnes() throws Exception {
        final Guard guard = new Guard(NEW, "portable/128");
        assertEquals(List.of(), guard.check(part(BLAKE3, 0.5), () -> 0));
        assertFalse(passes(guard, SEAL, 0.5));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.6, 1, 1.5, 3})
    void shouldNoticeDoubledCostsAtAnyRatio(final double ratio) throws Exception {
        final Guard guard = new Guard(NEW, ISA);
        for (final String name : List.of(SEAL, Guard.STREAM)) {
            final Guard.Part normal = part(name, ratio);
            assertFalse(
                    guard.checkDoubled(part(name, ratio / 2), normal).getFirst().isOk(), name);
            assertTrue(guard.checkDoubled(normal, normal).getFirst().isOk(), name);
        }
    }

    @Test
    void shouldLetDoubledCostsPassIfARecordedBaselineIsOutdated() throws Exception {
        final Guard.Part unused = _ -> fail("a known processor needs no second measurement");
        assertTrue(new Guard(KNOWN, ISA)
                .checkDoubled(part(Guard.STREAM, 5), unused)
                .getFirst()
                .isOk());
    }

    @Test
    void shouldRecordTheStreamForOneProcessorOnly() throws IOException {
        final String saved;
        try (InputStream in = Guard.class.getResourceAsStream("guard.json")) {
            saved = new String(in.readAllBytes(), UTF_8);
        }
        final String first = Guard.withStreamBaseline(saved, NEW, ISA, 1.25);
        assertTrue(first.startsWith(saved.substring(0, saved.lastIndexOf("\n}"))), first);
        final Map<String, Object> expected = JSON.std.mapFrom(saved);
        expected.put(NEW + ", " + ISA, Map.of(Guard.STREAM, 1.5));
        assertEquals(expected, JSON.std.mapFrom(Guard.withStreamBaseline(first, NEW, ISA, 1.5)));
        assertTrue(Guard.hasStreamBaseline(first));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "text", "[]", "{}", "{\"any\": 1}"})
    void shouldRefuseToRecordIntoAnotherFile(final String text) {
        assertFalse(Guard.hasStreamBaseline(text));
    }
}
