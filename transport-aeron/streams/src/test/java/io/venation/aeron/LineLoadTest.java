package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LineLoadTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    /** A slow stream and a short line must keep their latency, and a fast line would overflow the socket buffer. */
    @ParameterizedTest
    @CsvSource({"400, 80, 1000", "5, 80, 200", "400, 1, 200", "400, 0, 200", "5000, 80, 200"})
    void shouldSleepLongerOnlyForMuchDataOnALongLine(final long megabits, final long roundTripMs, final long sleepUs) {
        final LineLoad load = new LineLoad();
        final long roundTripNs = TimeUnit.MILLISECONDS.toNanos(roundTripMs);
        load.update(0, roundTripNs, SECOND_NS);
        load.update(megabits * 125_000, roundTripNs, 2 * SECOND_NS);
        assertEquals(sleepUs * 1_000, load.sleepNs(200_000));
        load.update(megabits * 125_000, roundTripNs, 3 * SECOND_NS);
        assertEquals(200_000, load.sleepNs(200_000), "the stream has ended");
    }

    @Test
    void shouldSleepLongerOnlyWithoutFramesAndWithoutWork() {
        final LineLoad load = new LineLoad();
        load.update(0, 0, SECOND_NS);
        load.update(2_000, 0, 2 * SECOND_NS); // heartbeats
        assertFalse(load.updateQuiet(2 * SECOND_NS), "no agent wakes the driver");
        final IdleStrategy agent = load.newAgentStrategy(200_000);
        assertTrue(load.updateQuiet(2 * SECOND_NS));
        assertEquals(1_000_000, load.sleepNs(200_000));

        agent.idle(1);
        assertEquals(200_000, load.sleepNs(200_000), "the driver has not seen the work yet");
        assertFalse(load.updateQuiet(3 * SECOND_NS));
        assertFalse(load.updateQuiet(3 * SECOND_NS + 4_000_000));
        assertEquals(200_000, load.sleepNs(200_000));
        assertTrue(load.updateQuiet(3 * SECOND_NS + 5_000_000));

        load.update(2_000 + 50 * 12_448, 0, 4 * SECOND_NS); // a slow stream
        assertFalse(load.updateQuiet(4 * SECOND_NS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(60)
    void shouldWakeTheOtherThreadOfASlowStream(final boolean isFromDriver) throws InterruptedException {
        final LineLoad load = new LineLoad();
        load.update(0, SECOND_NS, SECOND_NS);
        final IdleStrategy driver = load.newDriverStrategy(TimeUnit.HOURS.toNanos(1));
        final IdleStrategy agent = load.newAgentStrategy(TimeUnit.HOURS.toNanos(1));
        final Thread sleeper = Thread.ofPlatform().daemon().start((isFromDriver ? agent : driver)::idle);
        while (!sleeper.join(Duration.ofMillis(1))) {
            (isFromDriver ? driver : agent).idle(1);
        }
    }
}
