package io.venation.aeron.internal.idle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.driver.status.SystemCounters;
import io.venation.tuning.Profile;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.CachedNanoClock;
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
        public long takeStreams() {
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
        final MediaDriver.Context context = new MediaDriver.Context().systemCounters(counters);
        final AtomicLong signalled = new AtomicLong();
        try (SocketWait wait = new SocketWait()) {
            final DriverTurns turns = new DriverTurns(wait, new CachedNanoClock(), 0);
            turns.add(events -> signalled.getAndSet(events) != 0);
            counters.get(SystemCounterDescriptor.BYTES_RECEIVED).getAndAdd(100);
            new DriverIdleStrategy(new OnePath(), turns, context, () -> false, _ -> 0, Profile.Idle.SLEEP).idle(0);
        }

        assertEquals(Waiter.OTHER, signalled.get());
    }
}
