package io.venation.aeron.internal.idle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Without a signal, the threads of this test sleep for a day. */
@Timeout(60)
final class WorkSignalTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private WorkSignal signal;

    @BeforeEach
    void setUp() throws IOException {
        signal = new WorkSignal(DAY_MS);
    }

    @AfterEach
    void tearDown() {
        signal.close();
    }

    private static Thread sleepIn(final IdleStrategy idleStrategy) {
        return Thread.ofPlatform().daemon().start(() -> idleStrategy.idle(0));
    }

    private static void awaitSleep(final Thread thread, final Thread.State state) {
        while (thread.getState() != state) {
            Thread.onSpinWait();
        }
    }

    @Test
    void shouldWakeThreadAfterWorkOfAnotherOne() throws InterruptedException {
        final Thread sleeper = sleepIn(signal.newIdleStrategy());
        awaitSleep(sleeper, Thread.State.TIMED_WAITING);

        signal.newIdleStrategy().idle(1);

        sleeper.join();
    }

    @Test
    void shouldTakeAnotherTurnAfterWorkBeforeItSleeps() throws InterruptedException {
        final IdleStrategy idleStrategy = signal.newIdleStrategy();
        final CountDownLatch turn = new CountDownLatch(1);
        final Thread thread = Thread.ofPlatform().daemon().start(() -> {
            idleStrategy.idle(1);
            idleStrategy.idle(0);
            turn.countDown();
            idleStrategy.idle(0);
        });
        turn.await();
        awaitSleep(thread, Thread.State.TIMED_WAITING);

        signal.raise();

        thread.join();
    }

    @Test
    void shouldNotSleepAfterSignalDuringTheTurn() {
        final IdleStrategy idleStrategy = signal.newIdleStrategy();

        signal.raise();

        idleStrategy.idle(0);
    }

    @Test
    void shouldWakeDriverWhenDatagramArrives() throws IOException, InterruptedException {
        final NodeSleep idleStrategy = signal.newDriverStrategy();
        try (DatagramChannel socket = DatagramChannel.open();
                DatagramChannel sender = DatagramChannel.open()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            socket.configureBlocking(false);
            idleStrategy.watch(socket);
            final Thread driver = sleepIn(idleStrategy);

            sender.send(ByteBuffer.allocate(1), socket.getLocalAddress());

            driver.join();
        }
    }

    @Test
    void shouldSignalOnceForABurstOfTheDriver() {
        final IdleStrategy driver = signal.newDriverStrategy();
        driver.idle(1);
        driver.idle(1);
        assertEquals(0, signal.count());
        driver.idle(0);
        assertEquals(1, signal.count(), "the burst has ended");

        for (int i = 0; i < 2 * WorkSignal.BURST_LIMIT; i++) {
            driver.idle(1);
        }
        assertEquals(3, signal.count(), "the other threads also work during a long burst");
    }

    @Test
    void shouldBeBusyOnlyAfterALongBurst() {
        final IdleStrategy driver = signal.newDriverStrategy();
        for (final int turnCount : new int[] {WorkSignal.BUSY_TURNS - 1, WorkSignal.BUSY_TURNS}) {
            assertFalse(signal.isBusy());
            for (int i = 0; i < turnCount; i++) {
                driver.idle(1);
            }
            driver.idle(0);
        }
        assertTrue(signal.isBusy());

        for (int i = 0; i < WorkSignal.BUSY_SIGNALS; i++) {
            signal.raise();
        }
        assertFalse(signal.isBusy());
    }

    @Test
    void shouldReleasePortOfClosedSocket() throws IOException {
        final DatagramChannel socket = DatagramChannel.open();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        socket.configureBlocking(false);
        final NodeSleep sleep = signal.newDriverStrategy();
        sleep.watch(socket);
        final SocketAddress address = socket.getLocalAddress();
        socket.close();

        sleep.releaseClosed();

        try (DatagramChannel next = DatagramChannel.open()) {
            next.bind(address);
        }
    }

    @Test
    void shouldWakeDriverAfterWorkOfAnotherThread() throws InterruptedException {
        final Thread driver = sleepIn(signal.newDriverStrategy());

        signal.raise();

        driver.join();
    }

    @Test
    void shouldTellListenerOnceForEachWait() {
        final AtomicInteger count = new AtomicInteger();
        final WorkSignal.Listener listener = signal.newListener(count::incrementAndGet);

        signal.raise();
        assertEquals(0, count.get(), "nobody waits");

        listener.runAfter(signal.count());
        assertEquals(0, count.get(), "there was no signal since then");
        signal.raise();
        signal.raise();
        assertEquals(1, count.get());

        listener.runAfter(signal.count() - 1);
        assertEquals(2, count.get(), "the caller has missed a signal");
    }
}
