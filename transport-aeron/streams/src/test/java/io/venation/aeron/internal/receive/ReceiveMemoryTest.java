package io.venation.aeron.internal.receive;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.aeron.ReceiveLimits;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

final class ReceiveMemoryTest {
    private static final int MIB = 1024 * 1024;
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(20);

    @Test
    void shouldCountTermsUntilTheyAreUnmapped() {
        final CachedNanoClock clock = new CachedNanoClock();
        final ReceiveMemory memory = new ReceiveMemory(new ReceiveLimits(MIB, 8L * MIB), LINGER_NS, clock);
        final InetAddress sender = InetAddress.getLoopbackAddress();
        final ReceiveMemory.Share share = memory.take(sender, MIB);
        clock.advance(TimeUnit.HOURS.toNanos(1));
        assertNotNull(memory.refusal(sender, MIB), "the driver has not closed the stream");
        memory.release(share);
        clock.advance(LINGER_NS - 1);
        assertNotNull(memory.refusal(sender, MIB), "a client has the terms mapped");
        clock.advance(1);
        assertNull(memory.refusal(sender, MIB));
    }
}
