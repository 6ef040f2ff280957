package io.venation.aeron.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

final class RepairWatchTest {
    /** Repairs one position in each round trip of seven seconds. Returns the times of the stalls. */
    private static List<Long> stallsMs(final long roundTripMs, final LongUnaryOperator positionAtMs) {
        final RepairWatch watch = new RepairWatch();
        final List<Long> stalls = new ArrayList<>();
        for (long nowMs = 0; nowMs < 7_000; nowMs += roundTripMs) {
            if (watch.onRepair(
                    positionAtMs.applyAsLong(nowMs),
                    TimeUnit.MILLISECONDS.toNanos(roundTripMs),
                    TimeUnit.MILLISECONDS.toNanos(nowMs))) {
                stalls.add(nowMs);
            }
        }
        return stalls;
    }

    @Test
    void shouldReportAPositionThatNeverArrivesEveryTwoSeconds() {
        assertEquals(List.of(2_000L, 4_010L, 6_020L), stallsMs(10, _ -> 64));
    }

    @Test
    void shouldWaitForTenRepairsOnALongPath() {
        assertEquals(List.of(5_400L), stallsMs(600, _ -> 64));
    }

    @Test
    void shouldIgnoreLossesThatAreRepaired() {
        assertEquals(List.of(), stallsMs(10, nowMs -> nowMs / 500));
    }

    @Test
    void shouldFindAStallAmongOtherRepairsAfterAnEarlierLoss() {
        assertEquals(
                3_040, stallsMs(10, nowMs -> nowMs == 0 ? 0 : 64 + nowMs % 30).getFirst());
    }
}
