package io.venation.tuning.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LinkMemoryTest {
    private static final int MIB = 1024 * 1024;

    @Test
    void shouldCarry280MegabitsWithTermsOf16Mebibytes() {
        assertEquals(280, Math.round(LinkMemory.rate(16 * MIB, 80_000_000) * 8 / 1e6));
    }

    @ParameterizedTest
    @CsvSource({"279, 80, 16", "281, 80, 32", "559, 80, 32", "10000, 80, 1024", "100000, 80, 1024", "10000, 1, 8"})
    void shouldFindTheShortestTerm(final long megabits, final long roundTripMs, final int mebibytes) {
        assertEquals(mebibytes * MIB, LinkMemory.termLength(megabits * 125_000, roundTripMs * 1_000_000));
    }

    @Test
    void shouldAcceptALineWithoutDelay() {
        assertEquals(512 * 1024, LinkMemory.termLength(1_250_000_000, 0));
    }
}
