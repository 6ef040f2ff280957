package io.venation.aeron.internal.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeliveryWatchTest {
    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final DeliveryWatch watch = new DeliveryWatch();
    private int round;

    /** Sends datagrams, and then a probe. Returns whether its reply shows a stall. */
    private boolean stalls(final IntPredicate arrives, final int... lengths) {
        int longest = 0;
        for (final int length : lengths) {
            watch.onSent(length);
            longest = arrives.test(length) ? Math.max(longest, length) : longest;
        }
        watch.onRound(++round);
        final boolean result = watch.onReport(round, longest, round * ROUND_NS);
        assertFalse(watch.onReport(round, longest, round * ROUND_NS), "a second reply to the round");
        return result;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 150, 1_300})
    void shouldNoticeTheLossOfAllDataAboveALength(final int limit) {
        final int[] lengths = {32, 1_440, 1_440, 900, 1_440};
        for (int i = 0; i < 10; i++) {
            assertFalse(stalls(_ -> true, lengths));
        }
        int count = 1;
        while (count < 20 && !stalls(length -> length <= limit, lengths)) {
            count++;
        }
        assertEquals(5, count);
    }

    @Test
    void shouldIgnoreRandomLossAndAnIdlePath() {
        final Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            final int[] lengths = random.ints(random.nextInt(8), 32, 1_441).toArray();
            assertFalse(stalls(_ -> random.nextInt(10) >= 3, lengths), "round " + i);
        }
    }
}
