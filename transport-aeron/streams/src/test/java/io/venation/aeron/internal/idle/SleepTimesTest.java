package io.venation.aeron.internal.idle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SleepTimesTest {
    private final CachedNanoClock clock = new CachedNanoClock();
    private final SleepTimes times = new SleepTimes(clock, 250_000);

    private boolean passSecond(final long megabits, final long roundTripUs) {
        clock.advance(TimeUnit.SECONDS.toNanos(1));
        assertTrue(times.add(megabits * 125_000));
        return times.measure(TimeUnit.MICROSECONDS.toNanos(roundTripUs));
    }

    /** A slow stream and a short line must keep their latency, and a fast line would overflow the socket buffer. */
    @ParameterizedTest
    @CsvSource({"400, 80000, 1000", "0, 80000, 0", "50, 2000, 0", "5000, 0, 200", "5000, 80000, 200"})
    void shouldPauseLongerForMuchDataOnALongLine(final long megabits, final long roundTripUs, final long pauseUs) {
        passSecond(megabits, roundTripUs);
        assertEquals(pauseUs * 1_000, times.batchNs());
        passSecond(0, roundTripUs);
        assertEquals(0, times.batchNs(), "the stream has ended");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 200, 2_000, 80_000})
    void shouldHaveNoStepBetweenALightAndAHeavyLoad(final long roundTripUs) {
        long formerNs = 0;
        for (int megabits = 1; megabits <= 2_000; megabits++) {
            passSecond(megabits, roundTripUs);
            assertTrue(Math.abs(times.batchNs() - formerNs) <= 60_000, megabits + " Mbit/s");
            formerNs = times.batchNs();
        }
    }

    @Test
    void shouldLookAtTheSocketsBeforeTheyAreFull() {
        assertFalse(passSecond(1, 0));
        assertEquals(SleepTimes.LONGEST_BACKUP_NS, times.backupNs());
        assertTrue(passSecond(1_000, 0), "the driver's thread must wake up");
        assertEquals(2_000_000, times.backupNs());
        assertFalse(passSecond(1_000, 0));
    }

    @Test
    void shouldSleepLongerWhileThereIsNoWork() {
        passSecond(0, 0);
        assertEquals(SleepTimes.LONGEST_NS, times.timerNs());
        times.onWork();
        assertEquals(SleepTimes.SHORT_NS, times.timerNs());
        clock.advance(1_000_000);
        assertEquals(1_000_000, times.timerNs());
        assertTrue(times.onChange());
        assertEquals(SleepTimes.SHORT_NS, times.timerNs());
    }

    @ParameterizedTest
    @CsvSource({"100, 8", "640, 20", "3600000, 100"})
    void shouldLetAServiceSleepLongerAfterEachChange(final long sinceMs, final long sleepMs) {
        assertEquals(200_000, times.serviceNs(200_000));
        clock.update(TimeUnit.MILLISECONDS.toNanos(sinceMs));
        times.measure(0);
        assertEquals(TimeUnit.MILLISECONDS.toNanos(sleepMs), times.serviceNs(200_000));
    }
}
