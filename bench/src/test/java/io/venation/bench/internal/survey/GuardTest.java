package io.venation.bench.internal.survey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives invented measurements to the guard. {@code .ci/run} gives it real ones with a doubled cost. */
final class GuardTest {
    private static final String UNKNOWN_ISA = "unknown/128";
    private static final double[] DOUBLED = {2, 2, 2};

    /** Checks a ratio whose cost is these multiples of the baseline's, in the short and in the long measurement. */
    private static boolean passes(final String name, final double[] shortCosts, final double[] longCosts)
            throws Exception {
        final Guard guard = new Guard("unknown", UNKNOWN_ISA);
        final double baseline = guard.check(_ -> Map.of(name, new double[3]), () -> 0)
                .getFirst()
                .baseline();
        return guard.check(
                        isLong -> Map.of(
                                name,
                                Arrays.stream(isLong ? longCosts : shortCosts)
                                        .map(cost -> baseline / cost)
                                        .toArray()),
                        () -> 0)
                .getFirst()
                .isOk();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                Guard.STREAM,
                "seal native / blake3 + r96",
                "ring sealed / raw + seal",
                "ipc sealed / raw + seal",
                "ping-pong ipc raw + seal / sealed",
                "message codec / plain loop",
                "exclusive sender / plain loop",
                "compressed blocks / zstd"
            })
    void shouldFailADoubledCostOnAnUnknownProcessor(final String name) throws Exception {
        assertFalse(passes(name, DOUBLED, DOUBLED));
        assertTrue(passes(name, new double[] {1.35, 1.35, 1.35}, DOUBLED), "another processor");
        assertTrue(passes(name, DOUBLED, new double[] {1, 1, 1}), "a disturbed first measurement");
    }

    @Test
    void shouldIgnoreOneOddRoundOfTheStream() throws Exception {
        assertFalse(passes(Guard.STREAM, new double[] {1, 2, 2}, new double[] {2, 1, 2}));
        assertTrue(passes(Guard.STREAM, new double[] {1, 5, 1}, DOUBLED));
    }

    /** Aeron takes 112 µs. A driver that sleeps for 200 µs adds half of that in each direction, on average. */
    @Test
    void shouldFailADriverThatSleepsBeforeItSends() throws Exception {
        final Guard guard = new Guard("unknown", UNKNOWN_ISA);
        final double[] sleeping = {112 / 230.0, 112 / 230.0, 112 / 230.0};
        final double[] disturbed = {112 / 3_000.0, 112 / 67.0, 112 / 900.0};
        assertFalse(guard.check(_ -> Map.of(Guard.ROUND_TRIP, sleeping), () -> 0)
                .getFirst()
                .isOk());
        assertTrue(guard.check(_ -> Map.of(Guard.ROUND_TRIP, disturbed), () -> 0)
                .getFirst()
                .isOk());
    }

    /** Each measurement is a ratio and the share of the hypervisor. All of them must be used. */
    private static Guard.Verdict verdict(final double[]... measurements) throws Exception {
        final Iterator<double[]> next = List.of(measurements).iterator();
        final double[] stolen = {0};
        final Guard.Part part = _ -> {
            final double[] measurement = next.next();
            stolen[0] = measurement[1];
            return Map.of(Guard.ROUND_TRIP, new double[] {measurement[0]});
        };
        final Guard.Verdict verdict =
                new Guard("unknown", UNKNOWN_ISA).check(part, () -> stolen[0]).getFirst();
        assertFalse(next.hasNext());
        return verdict;
    }

    @Test
    void shouldLetOnlyAnUndisturbedMeasurementConfirmAFailure() throws Exception {
        final double[] slow = {0.1, 0.05};
        final double[] disturbed = {0.1, 0.4};
        assertTrue(verdict(disturbed, slow).fails());
        assertTrue(verdict(slow, disturbed, disturbed, slow).fails());
        assertTrue(verdict(slow, disturbed, new double[] {1, 0.4}).isOk());

        final Guard.Verdict open = verdict(slow, disturbed, disturbed, disturbed);
        assertTrue(open.isInDoubt());
        assertFalse(open.isOk() || open.fails());
    }

    /** The commit has no ratio on a fast disk, but a disturbance can make the disk look slow. */
    @Test
    void shouldNotFailARatioThatTheLongerMeasurementOmits() throws Exception {
        final Guard.Part part = isLong -> isLong ? Map.of() : Map.of(Guard.ROUND_TRIP, new double[3]);
        assertEquals(List.of(), new Guard("unknown", UNKNOWN_ISA).check(part, () -> 0));
    }

    @Test
    void shouldCheckRatiosThatDependOnTheProcessorOnlyWithItsBaseline() throws Exception {
        final Guard.Part part = _ -> Map.of("ipc sealed / raw", new double[3]);
        assertEquals(List.of(), new Guard("unknown", UNKNOWN_ISA).check(part, () -> 0));
        assertFalse(new Guard("Intel(R) Xeon(R) Processor", "avx512/512")
                .check(part, () -> 0)
                .getFirst()
                .isOk());
    }
}
