package io.venation.link.internal.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows that the audit finds a break of each rule of {@code link promote --alone}. */
@Tag("slow")
final class PlantedAloneBugsTest {
    @ParameterizedTest
    @CsvSource({"1, 23, is no longer alone", "0, 27, is still alone"})
    void shouldFindOriginalThatEndsItTooEarlyOrNever(final int result, final long seed, final String failure)
            throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.source.AloneWatch",
                        "hasCaughtUp(",
                        code -> code.loadConstant(result).ireturn())
                .assertFound(seed, failure, LinkFault.ALONE);
    }

    @Test
    void shouldFindWriterThatStillWaitsForACopy() throws ReflectiveOperationException {
        new PlantedBug(
                        "io.venation.link.internal.write.CommitTracker",
                        "waived(",
                        code -> code.lconst_0().lreturn())
                .assertFound(2, "although its site is alone", LinkFault.ALONE);
    }
}
