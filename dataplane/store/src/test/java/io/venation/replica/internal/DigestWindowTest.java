package io.venation.replica.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.internal.OffHeap;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.Test;

final class DigestWindowTest {
    private static final int BIT_COUNT = 256;

    /** Digests with one bit each make the deepest possible tree. The digest of zeroes is at its end. */
    @Test
    void shouldFindDigestsThatDifferInOneBitAndForgetThem() {
        try (Arena arena = Arena.ofConfined()) {
            final long digests = arena.allocate((BIT_COUNT + 1) * 32L).address();
            for (int bit = 0; bit < BIT_COUNT; bit++) {
                OffHeap.putU8(digests + 32L * bit + bit / 8, 1 << (bit % 8));
            }
            final DigestWindow window = new DigestWindow(BIT_COUNT + 1);
            for (final int step : new int[] {1, 100, BIT_COUNT}) { // three orders
                for (int i = 0; i <= BIT_COUNT; i++) {
                    final long digest = digests + 32L * (i * step % (BIT_COUNT + 1));
                    assertEquals(DigestWindow.ABSENT, window.positionOf(digest));
                    assertEquals(i, window.add(digest));
                }
                for (int i = 0; i <= BIT_COUNT; i++) {
                    assertEquals(i, window.positionOf(digests + 32L * (i * step % (BIT_COUNT + 1))));
                }
                window.clear();
            }
        }
    }
}
