package io.venation.aeron.internal;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.venation.aeron.EmbeddedDriver;
import io.venation.transfer.Turns;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.AgentTerminationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class AeronThreadsTest {
    @Test
    void shouldCloseAClientAndStopItsAgentsAfterAnErrorOfItsThread() throws Exception {
        final Error error = new StackOverflowError();
        final AtomicBoolean fails = new AtomicBoolean();
        final List<Throwable> reported = new CopyOnWriteArrayList<>();
        try (EmbeddedDriver driver = EmbeddedDriver.launch()) {
            final Aeron.Context own = driver.newClient();
            final Aeron.Context context = AeronClients.context(reported::add)
                    .aeronDirectoryName(own.aeronDirectoryName())
                    .epochClock(own.epochClock())
                    .closeLingerDurationNs(0)
                    .nanoClock(() -> {
                        if (fails.getAndSet(false)) {
                            throw error;
                        }
                        return own.nanoClock().nanoTime();
                    });
            try (Aeron aeron = Aeron.connect(context)) {
                final AgentGate gate = new AgentGate(aeron, () -> {});
                assertNull(AeronThreads.failure(aeron));
                fails.set(true);
                Turns.until(aeron::isClosed);
                assertSame(
                        error,
                        assertThrows(AgentTerminationException.class, gate::enter)
                                .getCause());
                assertTrue(reported.contains(error));
            }
        }
    }
}
