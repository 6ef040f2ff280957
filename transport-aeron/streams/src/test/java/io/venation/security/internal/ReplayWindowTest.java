package io.venation.security.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReplayWindowTest {
    private static final int LENGTH = ReplayWindow.LENGTH;

    private final ReplayWindow window = new ReplayWindow();

    @Test
    void shouldAcceptTheWholeWindowOnce() {
        assertTrue(window.add(LENGTH));
        assertFalse(window.add(0));
        for (int i = 1; i < LENGTH; i++) {
            assertTrue(window.add(i));
            assertFalse(window.add(i));
        }
        assertFalse(window.add(LENGTH));
    }

    /** Compares the window with a set of all counters. */
    @Test
    void shouldAgreeWithASet() {
        final long seed = 14;
        final Random random = new Random(seed);
        final Set<Integer> seen = new HashSet<>();
        int highest = 0;
        int acceptedCount = 0;
        for (int i = 0; i < 1_000_000; i++) {
            final int step = random.nextInt(1_000) == 0 ? random.nextInt(3 * LENGTH) : random.nextInt(8);
            final int counter =
                    random.nextBoolean() ? highest + step : Math.max(0, highest - random.nextInt(2 * LENGTH));
            final boolean isExpected = counter > highest - LENGTH && seen.add(counter);
            assertEquals(isExpected, window.add(counter), "seed=" + seed + " i=" + i + " counter=" + counter);
            highest = Math.max(highest, counter);
            acceptedCount += isExpected ? 1 : 0;
        }
        assertTrue(acceptedCount > 500_000 && acceptedCount < 900_000, "accepted=" + acceptedCount);
    }

    @Test
    void shouldForgetEverythingWhenCleared() {
        assertTrue(window.add(3 * LENGTH));
        window.clear();
        assertTrue(window.add(0));
        assertTrue(window.add(3 * LENGTH));
    }
}
