package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.aeron.internal.connection.PeerConnection;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.Waiter;
import io.venation.internal.Timers;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import io.venation.seal.ResultCode;
import io.venation.security.KeyDirectory;
import io.venation.transfer.Turns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends lone messages to sleeping readers while each timer that could find them lasts an hour. So a lost signal stops the test. */
@SmallProfile
@Timeout(120)
final class StreamSignalsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int COUNT = 200;
    private static final int MESSAGES = 1;
    private static final int FRAMES = 2;
    private static final int EXCLUSIVE = 3;

    enum Route {
        IPC,
        LOOPBACK,
        UDP,
        UDP_WITH_KEYS,
        TCP_WITH_KEYS
    }

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<DriverTurns> drivers = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[8]);
    private final String address = FreePort.findAddress();

    private <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    private LatticePlane launch() throws Exception {
        final LatticePlane plane = own(LatticePlane.launch());
        drivers.add(DriverTurns.of(plane.driver().aeron()));
        return plane;
    }

    private void stopTimers() throws Exception {
        Turns.until(() -> drivers.stream().allMatch(DriverTurns::isSignalled));
        Timers.prolong(HOUR.toNanos());
    }

    @AfterEach
    void close() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        System.clearProperty(PeerConnection.TCP_PROPERTY);
        Timers.prolong(0);
        drivers.forEach(DriverTurns::onChange); // ends all sleeps
        CloseHelper.closeAll(resources);
    }

    /** Contains one stream, whose reader has a thread of its own. */
    private record Lane(LongSupplier offer, Semaphore arrived, FutureTask<Void> reader, Thread thread) {
        static Lane start(final Thread.Builder threads, final LongSupplier offer, final Callable<Integer> poll) {
            final Semaphore arrived = new Semaphore(0);
            final FutureTask<Void> reader = new FutureTask<>(() -> {
                for (int count = poll.call(); count > 0; count = poll.call()) {
                    arrived.release(count);
                }
                return null;
            });
            return new Lane(offer, arrived, reader, threads.start(reader));
        }

        boolean isResting() {
            return List.of(thread.getStackTrace()).toString().contains("DriverTurns.rest");
        }

        void pass() throws Exception {
            Turns.rapidlyUntil(() -> offer.getAsLong() >= 0);
            assertTrue(arrived.tryAcquire(30, TimeUnit.SECONDS), reader::toString);
        }
    }

    private Lane lane(final MessagePublication out, final MessageSubscription in) {
        return Lane.start(
                Thread.ofPlatform().daemon(),
                () -> out.offer(message, 0, 8),
                () -> in.poll((_, _, _, _) -> {}, 1, HOUR));
    }

    private Lane lane(final FramePublication out, final FrameSubscription in) {
        final FrameHandler handler = new FrameHandler() {
            @Override
            public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {}

            @Override
            public void onRejected(final long position, final RejectReason reason) {
                throw new AssertionError(reason);
            }
        };
        return Lane.start(Thread.ofVirtual(), () -> out.offer(message, 0, 8), () -> in.poll(handler, 1, HOUR));
    }

    private Lane lane(final ExclusiveMessagePublication out, final MessageSubscription in) {
        return Lane.start(
                Thread.ofPlatform().daemon(),
                () -> {
                    final long result = out.offer(message, 0, 8);
                    while (result >= 0
                            && out.flush() == ResultCode.BACK_PRESSURED) { // the window opens after the connection
                        Thread.onSpinWait();
                    }
                    return result;
                },
                () -> in.poll((_, _, _, _) -> {}, 1, HOUR));
    }

    private List<Lane> plainLanes(final LatticePlane a, final LatticePlane b, final String channel) {
        return List.of(
                lane(a.addMessagePublication(channel, MESSAGES), b.addMessageSubscription(channel, MESSAGES)),
                lane(a.addPublication(channel, FRAMES), b.addSubscription(channel, FRAMES)),
                lane(
                        a.addExclusiveMessagePublication(channel, EXCLUSIVE),
                        b.addMessageSubscription(channel, EXCLUSIVE)));
    }

    private List<Lane> encryptedLanes(final LatticePlane a, final LatticePlane b, final Path folder) throws Exception {
        final KeyDirectory keysA = new KeyDirectory(folder.resolve("a"));
        final KeyDirectory keysB = new KeyDirectory(folder.resolve("b"));
        keysA.trust("b", keysB.key().id(), address, "publish:9");
        keysB.trust("a", keysA.key().id(), "", "publish:" + MESSAGES, "publish:" + FRAMES);
        final EncryptedReceiver receiver = own(EncryptedReceiver.listen(b, keysB, address));
        final MessageSubscription messages = receiver.addMessageSubscription(MESSAGES);
        final FrameSubscription frames = receiver.addSubscription(FRAMES);
        final EncryptedSender sender = own(EncryptedSender.connect(a, keysA, "b"));
        return List.of(
                lane(sender.addMessagePublication(MESSAGES), messages), lane(sender.addPublication(FRAMES), frames));
    }

    /** The frames fill the window more than once, and the readers of a plane pass its sockets to each other. */
    @ParameterizedTest
    @EnumSource
    void shouldWakeEachReader(final Route route, @TempDir final Path folder) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, Boolean.toString(route != Route.LOOPBACK));
        System.setProperty(PeerConnection.TCP_PROPERTY, route == Route.TCP_WITH_KEYS ? "always" : "never");
        final LatticePlane a = launch();
        final List<Lane> lanes = switch (route) {
            case IPC -> plainLanes(a, a, "aeron:ipc");
            case LOOPBACK, UDP -> plainLanes(a, launch(), "aeron:udp?endpoint=" + address);
            case UDP_WITH_KEYS, TCP_WITH_KEYS -> encryptedLanes(a, launch(), folder);
        };
        for (int i = 0; i < COUNT; i++) {
            for (final Lane lane : lanes) {
                lane.pass();
            }
            if (i == 0) {
                stopTimers();
            }
        }
    }

    @Test
    void shouldWakeTheReadersOfSilentStreams(@TempDir final Path folder) throws Exception {
        final List<Lane> lanes = encryptedLanes(launch(), launch(), folder);
        stopTimers();
        for (int i = 0; i < 10; i++) {
            Turns.until(
                    () -> lanes.stream().allMatch(Lane::isResting),
                    Turns.of(() -> drivers.getLast().signal(Waiter.ALL))); // each chooses its sleep again
            lanes.get(i / 2 % 2).pass();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndASleepAfterACloseOrAnInterrupt(final boolean isInterrupt) throws Exception {
        final MessageSubscription in = launch().addMessageSubscription("aeron:udp?endpoint=" + address, 1);
        stopTimers();
        final FutureTask<Integer> poll = new FutureTask<>(() -> in.poll((_, _, _, _) -> {}, 1, HOUR));
        final Thread reader = Thread.ofPlatform().daemon().start(poll);
        Turns.until(() -> List.of(reader.getStackTrace()).toString().contains("Sleeper"));
        if (isInterrupt) {
            reader.interrupt();
            assertInstanceOf(
                    InterruptedException.class,
                    assertThrows(ExecutionException.class, poll::get).getCause());
        } else {
            in.close();
            assertEquals(0, poll.get());
        }
    }

    @Test
    void shouldRunAnInvokedPlaneWhileAPollWaits() throws Exception {
        final LatticePlane plane = own(LatticePlane.launch(new PlaneContext().usesInvoker(true)));
        final MessageSubscription in = plane.addMessageSubscription("aeron:udp?endpoint=" + address, 1);
        final MessagePublication out = plane.addMessagePublication("aeron:udp?endpoint=" + address, 1);
        while (out.offer(message, 0, 8) < 0) {
            assertEquals(0, in.poll((_, _, _, _) -> {}, 1, Duration.ofMillis(1)));
        }
        assertEquals(1, in.poll((_, _, _, _) -> {}, 1, HOUR));
    }

    @Test
    void shouldKeepATimerOnlyIfTheApplicationHasTheClient() throws Exception {
        final LatticePlane plane = launch();
        plane.addMessageSubscription("aeron:ipc", 1);
        Turns.until(drivers.getFirst()::isSignalled);
        assertFalse(plane.aeron().isClosed());
        assertFalse(drivers.getFirst().isSignalled());
    }
}
