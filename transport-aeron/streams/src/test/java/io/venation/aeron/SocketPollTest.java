package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.aeron.internal.idle.DriverIdleStrategy;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.LineLoad;
import io.venation.aeron.internal.idle.SocketPoll;
import io.venation.aeron.internal.idle.SocketWait;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.receive.ReceiveGuard;
import io.venation.aeron.internal.receive.ReceiveMemory;
import io.venation.security.internal.DatagramKeys;
import io.venation.transfer.Turns;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SocketPollTest {
    private static final InetSocketAddress SOURCE = new InetSocketAddress("127.0.0.1", 1);

    @TempDir
    private Path folder;

    private final CachedNanoClock clock = new CachedNanoClock();
    private final ByteBuffer buffer = ByteBuffer.allocate(0);
    /** Sources of the datagrams that wait in the socket. */
    private final Queue<InetSocketAddress> waiting = new ArrayDeque<>();

    private final ReceiveGuard guard = new ReceiveGuard(
            new ReceiveMemory(ReceiveLimits.ofProperties(), 0, clock),
            new DatagramKeys(),
            null,
            new NetworkPaths("", clock, () -> {}),
            clock);
    private final MediaDriver.Context context = new MediaDriver.Context();
    private final SocketWait wait = new SocketWait();
    private final IdleStrategy idle = new DriverIdleStrategy(
            guard, new LineLoad(new DriverTurns(wait), clock), context, () -> 0, Profile.Idle.BACKOFF);

    SocketPollTest() throws IOException {}

    @AfterEach
    void clear() {
        wait.close();
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
    }

    private SocketPoll poll(final IdleStrategy strategy) {
        return new SocketPoll(ignored -> waiting.poll(), clock, strategy);
    }

    @Test
    void shouldNeverSkipASocketWithoutALine() {
        for (final SocketPoll poll : List.of(poll(idle), poll(new SleepingMillisIdleStrategy()), poll(null))) {
            assertFalse(poll.driverSleeps());
            assertNull(poll.apply(buffer));
            waiting.add(SOURCE);
            assertEquals(SOURCE, poll.apply(buffer));
        }
    }

    @Test
    void shouldSkipOnlyAnEmptySocketAndReadItAfterEachSleep() throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        final InetSocketAddress target = new InetSocketAddress("127.0.0.1", FreePort.find());
        try (MediaDriver driver = MediaDriver.launch(
                        context.aeronDirectoryName(folder.resolve("driver").toString())
                                .threadingMode(ThreadingMode.SHARED)
                                .receiveChannelEndpointSupplier(guard)
                                .congestControlSupplier(guard));
                Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
                HostileSender sender = new HostileSender("127.0.0.1", target, 1)) {
            aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:" + target.getPort(), 1);
            final SocketPoll poll = poll(idle);
            sender.setup();
            sender.answer(sender.challenge());
            Turns.until(poll::driverSleeps);

            waiting.addAll(List.of(SOURCE, SOURCE));
            assertEquals(SOURCE, poll.apply(buffer), "a new socket");
            assertEquals(SOURCE, poll.apply(buffer), "a socket that had a datagram");
            assertNull(poll.apply(buffer));
            waiting.add(SOURCE);
            assertNull(poll.apply(buffer), "a socket that was empty");

            final long wakeNs = clock.nanoTime() + DriverIdleStrategy.LINE_SLEEP_NS;
            do { // a busy driver does not sleep, and its attempts must not prolong the pause
                clock.advance(1_000);
                assertTrue(clock.nanoTime() < wakeNs, "the pause is shorter than a sleep");
            } while (poll.apply(buffer) == null);
        }
    }
}
