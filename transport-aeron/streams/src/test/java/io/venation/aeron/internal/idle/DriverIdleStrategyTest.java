package io.venation.aeron.internal.idle;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.driver.status.SystemCounters;
import io.venation.tuning.Profile;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class DriverIdleStrategyTest {
    private static final class OnePath implements Arrivals {
        @Override
        public boolean hasLine() {
            return true;
        }

        @Override
        public long setupCount() {
            return 0;
        }

        @Override
        public long shortestRoundTripNs() {
            return 0;
        }
    }

    @Test
    void shouldWakeAnAgentForADatagramThatAeronDoesNotReport() throws Exception {
        final SystemCounters counters = new SystemCounters(new CountersManager(
                new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 18)),
                new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 16))));
        final CachedNanoClock clock = new CachedNanoClock();
        clock.update(TimeUnit.SECONDS.toNanos(1));
        final MediaDriver.Context context =
                new MediaDriver.Context().systemCounters(counters).senderCachedNanoClock(clock);
        final SocketWait wait = new SocketWait();
        final LineLoad load = new LineLoad(new DriverTurns(wait), clock);
        final IdleStrategy sleep = load.newAgentStrategy(TimeUnit.HOURS.toNanos(1));
        load.update(0, 0, clock.nanoTime());
        load.onChange(clock.nanoTime()); // otherwise the first turn would wake the agent for a new stream
        final AtomicBoolean hasArrived = new AtomicBoolean();
        final CountDownLatch isRegistered = new CountDownLatch(1);
        final Thread agent = Thread.ofPlatform().daemon().start(() -> {
            sleep.idle(0); // the first call does not sleep
            isRegistered.countDown();
            do {
                sleep.idle(0);
            } while (!hasArrived.get());
        });
        isRegistered.await();

        try (wait) {
            hasArrived.set(true);
            counters.get(SystemCounterDescriptor.BYTES_RECEIVED).getAndAdd(100);
            new DriverIdleStrategy(new OnePath(), load, context, () -> 0, Profile.Idle.SLEEP).idle(0);
        }

        assertTrue(agent.join(Duration.ofSeconds(30)));
    }
}
