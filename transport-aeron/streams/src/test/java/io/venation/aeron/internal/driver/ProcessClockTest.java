package io.venation.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ProcessClockTest {
    private static final long START_NS = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(2); // the clock can overflow
    private static final long START_MS = 1_000_000;

    private final AtomicLong systemNs = new AtomicLong(START_NS);
    private final ProcessClock clock = new ProcessClock(systemNs::get, () -> START_MS);

    private long advance(final long milliseconds) {
        systemNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(milliseconds));
        final long elapsedMs = clock.time() - START_MS;
        assertEquals(elapsedMs, TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - START_NS));
        return elapsedMs;
    }

    @Test
    void shouldFollowTheSystemClockWhileItIsRead() {
        for (int i = 1; i <= 10_000; i++) {
            assertEquals(i * 7L, advance(7));
        }
        assertEquals(70_900, advance(900));
    }

    @Test
    void shouldStopWhileNobodyReadsIt() {
        assertEquals(1_000, advance(15_000));
        assertEquals(1_001, advance(1));
        assertEquals(2_000, advance(TimeUnit.DAYS.toMillis(300)), "since the last recorded reading");
        assertEquals(2_010, advance(10));
    }

    @Test
    void shouldCountAPauseOnceForAllThreads() throws Exception {
        final int threadCount = 4;
        final int pauseCount = 2_000;
        try (ExecutorService threads = Executors.newFixedThreadPool(threadCount)) {
            final List<Future<Long>> readers = new ArrayList<>();
            final Callable<Long> reader = () -> {
                long lastNs = START_NS;
                while (systemNs.get() - START_NS < pauseCount * TimeUnit.MINUTES.toNanos(1)) {
                    final long nowNs = clock.nanoTime();
                    assertTrue(nowNs - lastNs >= 0, () -> "the clock went backwards");
                    lastNs = nowNs;
                }
                return lastNs;
            };
            for (int i = 0; i < threadCount; i++) {
                readers.add(threads.submit(reader));
            }
            for (int i = 0; i < pauseCount; i++) {
                systemNs.addAndGet(TimeUnit.MINUTES.toNanos(1));
                clock.nanoTime();
            }
            for (final Future<Long> last : readers) {
                assertTrue(last.get() - START_NS <= pauseCount * ProcessClock.STEP_LIMIT_NS);
            }
        }
        assertEquals(pauseCount * ProcessClock.STEP_LIMIT_NS, clock.nanoTime() - START_NS);
    }
}
