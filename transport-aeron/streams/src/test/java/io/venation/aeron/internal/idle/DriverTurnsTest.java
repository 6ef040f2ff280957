package io.venation.aeron.internal.idle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Publication;
import io.aeron.Subscription;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.transfer.Turns;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class DriverTurnsTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @Test
    @SuppressWarnings("ThreadPriorityCheck") // the yield only makes an overlap more likely
    void shouldSendEachOfferAndNeverRunTheDriverTwiceAtOnce() throws Exception {
        final AtomicInteger offered = new AtomicInteger();
        final AtomicInteger sent = new AtomicInteger();
        final AtomicInteger runners = new AtomicInteger();
        final AtomicBoolean hasOverlapped = new AtomicBoolean();
        final AtomicBoolean isClosed = new AtomicBoolean();
        final DriverTurns.Driver driver = _ -> {
            hasOverlapped.compareAndSet(false, runners.incrementAndGet() > 1);
            sent.set(offered.get());
            Thread.yield();
            runners.decrementAndGet();
            return true;
        };
        try (SocketWait sockets = new SocketWait();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            final DriverTurns turns = new DriverTurns(sockets, System::nanoTime, 0);
            final Future<?> own = threads.submit(() -> {
                turns.admitGuests(driver);
                while (!isClosed.get()) {
                    driver.run(1);
                    turns.pause(() -> Sleeper.current().park(HOUR_NS));
                }
            });
            final Callable<Void> offer = () -> {
                offered.getAndIncrement();
                turns.send();
                return null;
            };
            try {
                for (int round = 0; round < 1_000; round++) {
                    turns.wake();
                    threads.invokeAll(List.of(offer, offer, offer));
                    Turns.rapidlyUntil(() -> sent.get() == offered.get());
                }
            } finally {
                isClosed.set(true);
                turns.wake();
            }
            own.get();
            offer.call();
        }
        assertFalse(hasOverlapped.get());
        assertEquals(offered.get() - 1, sent.get(), "no thread runs a closed driver");
    }

    @Test
    void shouldKeepReceivingWhileAnAgentHangs() throws Exception {
        final String channel = "aeron:udp?term-length=64k|endpoint=" + FreePort.findAddress();
        try (EmbeddedDriver sender = EmbeddedDriver.launch();
                EmbeddedDriver receiver = EmbeddedDriver.launch()) {
            final Subscription subscription = receiver.aeron().addSubscription(channel, 1);
            final Publication publication = sender.aeron().addPublication(channel, 1);
            final IdleStrategy agent = receiver.newIdleStrategy();
            Turns.until(() -> publication.isConnected()
                    && DriverTurns.of(receiver.aeron()).isSignalled());
            for (int i = 0; i < 10; i++) { // this thread takes the sockets, and then never returns to them
                agent.idle(0);
            }
            Turns.until(() -> publication.offer(new UnsafeBuffer(new byte[8])) > 0);
            Turns.until(() -> subscription.poll((_, _, length, _) -> assertEquals(8, length), 1) == 1);
        }
    }

    @Test
    void shouldRefuseToSpinWithoutAFreeCore() {
        final int cores = Runtime.getRuntime().availableProcessors();
        final Profile spinning = Profile.named("low-latency");
        assertEquals(cores > 2, starts(spinning));
        assertEquals(cores > 1, starts(spinning.with(Profile.Key.THREADS, "shared")));
    }

    private static boolean starts(final Profile profile) {
        try (LatticePlane plane = LatticePlane.launch(new PlaneContext(profile))) {
            return !plane.isClosed();
        } catch (final IOException | IllegalArgumentException e) {
            assertTrue(e.getMessage().endsWith("Use the default profile"), e::toString);
            return false;
        }
    }
}
