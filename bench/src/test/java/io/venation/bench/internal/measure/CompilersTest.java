package io.venation.bench.internal.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompilersTest {
    private int seconds;

    @ParameterizedTest
    @CsvSource({"0, 4", "8, 12", "33, 40", "1000, 92"})
    void shouldWarmUpUntilAQuietPeriodOrTheLimit(final int busySeconds, final int warmUpSeconds) throws Exception {
        Compilers.warmUp(
                () -> seconds++,
                () -> TimeUnit.SECONDS.toNanos(seconds),
                () -> TimeUnit.SECONDS.toNanos(Math.min(seconds, busySeconds)));

        assertEquals(warmUpSeconds, seconds);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldFindTheCompilersOfThisProcess() {
        assertTrue(Compilers.usedNs() > 0);
    }
}
