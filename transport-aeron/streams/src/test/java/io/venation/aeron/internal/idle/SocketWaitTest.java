package io.venation.aeron.internal.idle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.transfer.Turns;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SocketWaitTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @Test
    void shouldLoseNoWakeUp() throws Exception {
        final AtomicInteger offered = new AtomicInteger();
        final AtomicInteger taken = new AtomicInteger();
        final int count = 2_000;
        try (SocketWait wait = new SocketWait()) {
            final CompletableFuture<Sleeper> sleeper = new CompletableFuture<>();
            Thread.ofPlatform().daemon().start(() -> {
                sleeper.complete(Sleeper.current());
                while (taken.get() < count) {
                    wait.await(Sleeper.current(), HOUR_NS);
                    taken.set(offered.get());
                }
            });
            while (offered.get() < count) {
                offered.getAndIncrement();
                sleeper.join().wake();
                Turns.rapidlyUntil(() -> taken.get() == offered.get());
            }
        }
    }

    /** A driver without agents never sleeps in its selector. */
    @Test
    void shouldFreeThePortOfARemovedDestination() throws Exception {
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.find());
        try (EmbeddedDriver driver = EmbeddedDriver.launch()) {
            final Subscription subscription = driver.aeron().addSubscription("aeron:udp?control-mode=manual", 1);
            final String destination = "aeron:udp?endpoint=127.0.0.1:" + address.getPort();
            subscription.addDestination(destination);
            Turns.until(() -> !subscription.localSocketAddresses().isEmpty());
            subscription.removeDestination(destination);
            Turns.until(() -> isFree(address));
        }
    }

    private static boolean isFree(final SocketAddress address) {
        try (DatagramChannel socket = DatagramChannel.open()) {
            return socket.bind(address).isOpen();
        } catch (final IOException e) {
            return false;
        }
    }

    @Test
    void shouldWakeForADatagramAndFreeThePortOfAClosedSocket() throws IOException {
        try (SocketWait wait = new SocketWait()) {
            final MediaDriver.Context context = new MediaDriver.Context();
            final DriverTurns turns = new DriverTurns(wait, System::nanoTime, 0);
            context.sharedIdleStrategy(new WorkingIdleStrategy(
                    () -> 0, new DriverIdleStrategy(null, turns, context, () -> false, _ -> 0, Profile.Idle.SLEEP)));
            final SocketAddress address;
            try (DatagramChannel socket =
                    DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
                address = socket.getLocalAddress();
                socket.configureBlocking(false);
                SocketWait.watch(socket, context);
                Sleeper.current().park(0); // takes a wake-up that another test has left for this thread
                socket.send(ByteBuffer.allocate(1), address);
                assertTrue(wait.await(Sleeper.current(), HOUR_NS));
                assertEquals(address, socket.receive(ByteBuffer.allocate(1)));
            }
            SocketWait.release(context);
            DatagramChannel.open().bind(address).close();
        }
    }
}
