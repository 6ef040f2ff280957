package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.transfer.Turns;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs planes on the client, the endpoints and the thread of an application. */
@SmallProfile
final class ApplicationClientTest {
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    @AfterEach
    void requireNoErrors() {
        assertEquals(List.of(), errors);
    }

    private MediaDriver.Context driver() {
        return StockAeron.driver(folder).errorHandler(errors::add);
    }

    private PlaneContext context() {
        return new PlaneContext().isOpen(true).errorHandler(errors::add);
    }

    @Test
    void shouldLeaveTheClientAsItWas() throws Exception {
        final List<Integer> announced = new CopyOnWriteArrayList<>();
        try (var _ = MediaDriver.launch(driver());
                Aeron aeron = Aeron.connect(StockAeron.client(folder)
                        .availableImageHandler(
                                image -> announced.add(image.subscription().streamId())))) {
            final Subscription own = aeron.addSubscription("aeron:ipc", 1);
            final LatticePlane plane = LatticePlane.connect(context().aeron(aeron));
            final MessagePublication publication = plane.addMessagePublication("aeron:ipc", 2);
            StockAeron.exchange(publication, 100, () -> {}, plane.addMessageSubscription("aeron:ipc", 2));
            assertSame(aeron, plane.aeron());
            plane.close();

            assertTrue(plane.isClosed() && publication.isClosed());
            assertThrows(AeronException.class, () -> plane.addSubscription("aeron:ipc", 3));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> LatticePlane.launch(context().aeron(aeron)));
            StockAeron.exchangePlain(aeron.addPublication("aeron:ipc", 1), own, 10);
            Turns.until(() -> !announced.isEmpty());
            assertEquals(List.of(1), announced);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "|so-rcvbuf=64k|rcv-wnd=64k", "|so-rcvbuf=8m|alias=my stream", "|tags=5"})
    void shouldShareAnEndpointOfTheApplication(final String parameters) throws Exception {
        final String channel = "aeron:udp?endpoint=" + FreePort.findAddress();
        try (var _ = MediaDriver.launch(driver());
                Aeron aeron = Aeron.connect(StockAeron.client(folder));
                LatticePlane plane = LatticePlane.connect(context().aeronDirectoryName(folder.toString()))) {
            final Subscription own = aeron.addSubscription(channel + parameters, 1);
            final Publication ownPublication = aeron.addPublication(channel, 1);
            final MessageSubscription subscription = plane.addMessageSubscription(channel, 2);
            StockAeron.exchange(plane.addMessagePublication(channel, 2), 500, () -> {}, subscription);
            StockAeron.exchangePlain(ownPublication, own, 10);
        }
    }

    @Test
    void shouldRunInTheDutyCycleOfAnApplicationWithoutThreads() throws Exception {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (MediaDriver driver = MediaDriver.launch(
                        driver().threadingMode(ThreadingMode.INVOKER).asyncExecutorEnabled(false));
                Aeron aeron = Aeron.connect(StockAeron.client(folder)
                        .useConductorAgentInvoker(true)
                        .driverAgentInvoker(driver.sharedAgentInvoker()));
                LatticePlane plane = LatticePlane.connect(context().aeron(aeron).usesInvoker(true))) {
            exchangeWithoutThreads(plane, before, () -> {
                driver.sharedAgentInvoker().invoke();
                aeron.conductorAgentInvoker().invoke();
                plane.doWork();
            });
        }
    }

    @Test
    void shouldRunItsOwnClientWithoutThreads() throws Exception {
        try (var _ = MediaDriver.launch(driver())) {
            final Set<Thread> before = Thread.getAllStackTraces().keySet();
            try (LatticePlane plane = LatticePlane.connect(
                    context().aeronDirectoryName(folder.toString()).usesInvoker(true))) {
                exchangeWithoutThreads(plane, before, plane::doWork);
            }
        }
    }

    @Test
    void shouldRunItsOwnDriverWithoutThreads() throws Exception {
        final Set<Thread> before = Thread.getAllStackTraces().keySet();
        final LatticePlane plane = LatticePlane.launch(context().threadingMode(ThreadingMode.INVOKER));
        try (plane) {
            exchangeWithoutThreads(plane, before, plane::doWork);
        }
        assertEquals(0, plane.doWork());
    }

    private static void exchangeWithoutThreads(
            final LatticePlane plane, final Set<Thread> before, final Runnable dutyCycle) throws Exception {
        for (final String channel : List.of("aeron:ipc", "aeron:udp?endpoint=" + FreePort.findAddress())) {
            final MessageSubscription subscription = plane.addMessageSubscription(channel, 2);
            StockAeron.exchange(plane.addMessagePublication(channel, 2), 3_000, dutyCycle, subscription);
        }
        assertEquals(
                List.of(),
                Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> !before.contains(thread))
                        .filter(thread ->
                                Thread.currentThread().getThreadGroup().equals(thread.getThreadGroup()))
                        .toList());
    }

    @Test
    void shouldRunTheDriverWhileItCloses() throws Exception {
        final String channel = "aeron:udp?endpoint=" + FreePort.findAddress();
        try (LatticePlane receiver = LatticePlane.launch(context())) {
            final MessageSubscription subscription = receiver.addMessageSubscription(channel, 2);
            try (LatticePlane sender = LatticePlane.launch(context().usesInvoker(true))) {
                final MessagePublication publication = sender.addMessagePublication(channel, 2);
                Turns.until(() -> publication.offer(new UnsafeBuffer(new byte[5]), 0, 5) > 0, Turns.of(sender::doWork));
            }
            Turns.until(() -> subscription.poll((_, _, length, _) -> assertEquals(5, length), 1) == 1);
        }
    }
}
