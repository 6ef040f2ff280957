package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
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
