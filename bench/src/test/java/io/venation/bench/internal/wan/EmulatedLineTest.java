package io.venation.bench.internal.wan;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.bench.internal.wan.EmulatedLine.Site;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends numbered datagrams over emulated lines. */
@Timeout(120)
final class EmulatedLineTest {
    private static final long OUTAGE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(300);

    @TempDir
    private Path folder;

    @Test
    void shouldCutTheLineAgainAndAgain() throws Exception {
        final String cause = EmulatedLine.unavailabilityCause();
        assumeTrue(cause == null, cause);
        final LineSettings settings = new LineSettings(1_000_000, 0, PERIOD_NS, 0, 1, 0, OUTAGE_NS, PERIOD_NS);
        try (EmulatedLine line = EmulatedLine.start(EmulatedLine.compile(folder), folder, settings, 1)) {
            line.startJava(Site.A, Probe.class.getName(), "send");
            line.startJava(Site.B, Probe.class.getName(), "receive").output();
        }
    }

    /** A sender at full speed overflows the queue. The receiver ends when it has seen each setting. */
    @Test
    void shouldHaveARateADelayAQueueBurstsAndLatePackets() throws Exception {
        final String cause = EmulatedLine.unavailabilityCause();
        assumeTrue(cause == null, cause);
        final LineSettings settings = new LineSettings(
                Flood.BYTES_PER_SECOND, 2 * Flood.DELAY_NS, Flood.QUEUE_NS, 0.05, Flood.BURST, 0.02, 0, PERIOD_NS);
        try (EmulatedLine line = EmulatedLine.start(EmulatedLine.compile(folder), folder, settings, 1)) {
            line.startJava(Site.A, Flood.class.getName(), "send");
            line.startJava(Site.B, Flood.class.getName(), "receive").output();
        }
    }

    /**
     * Runs one end. The sender floods the line in turns, so the first packets of each turn find an empty queue. The test needs one turn in
     * which the sender is three times as fast as the line.
     */
    static final class Flood {
        static final long BYTES_PER_SECOND = 1_000_000;
        static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(30);
        static final long QUEUE_NS = TimeUnit.MILLISECONDS.toNanos(60);
        static final int BURST = 7;

        /** With the headers, a packet takes the line for a millisecond. So the queue holds 60. */
        private static final int LENGTH = 1_000 - 28;

        private static final int TURN_COUNT = 200;
        private static final long TOLERANCE_NS = TimeUnit.MILLISECONDS.toNanos(6);

        private Flood() {}

        public static void main(final String[] args) throws Exception {
            final InetSocketAddress address = new InetSocketAddress(Site.B.address(), 40_912);
            final ByteBuffer datagram = ByteBuffer.allocate(LENGTH);
            try (DatagramChannel channel = DatagramChannel.open()) {
                if (args[0].equals("receive")) {
                    receive(channel.bind(address), datagram);
                    return;
                }
                for (long number = 0; ; number++) {
                    final long nowNs = System.nanoTime();
                    datagram.clear().putLong(0, number).putLong(8, nowNs);
                    if (number % TURN_COUNT == 0) {
                        datagram.putLong(16, nowNs); // each datagram contains the start time of its turn
                    }
                    channel.send(datagram, address);
                    if ((number + 1) % TURN_COUNT == 0) {
                        TimeUnit.NANOSECONDS.sleep(2 * QUEUE_NS);
                    }
                }
            }
        }

        private static void receive(final DatagramChannel channel, final ByteBuffer datagram) throws IOException {
            final Set<String> seen = new HashSet<>();
            long lastWaitedNs = 0;
            long lastInTurnNs = 0;
            int arrivedCount = 0; // in this turn
            for (long last = 0; seen.size() < 5; ) {
                channel.receive(datagram.clear());
                final long number = datagram.getLong(0);
                final long index = number % TURN_COUNT;
                final long departedNs = System.nanoTime() - DELAY_NS;
                final long waitedNs = departedNs - datagram.getLong(8);
                final long inTurnNs = departedNs - datagram.getLong(16);
                if (index == 0 && Math.abs(waitedNs) < TOLERANCE_NS) {
                    seen.add("delay");
                }
                if (index == 50 && Math.abs(inTurnNs - TimeUnit.MILLISECONDS.toNanos(50)) < TOLERANCE_NS) {
                    seen.add("rate");
                }
                if (index == 0
                        && Math.abs(lastWaitedNs - QUEUE_NS) < TOLERANCE_NS
                        && arrivedCount < 2 * TURN_COUNT / 3
                        && TimeUnit.MILLISECONDS.toNanos(arrivedCount) < lastInTurnNs + TOLERANCE_NS) {
                    seen.add("queue");
                }
                if (index < 50 && number == last + BURST + 1) {
                    seen.add("burst");
                }
                if (number < last) {
                    seen.add("late");
                }
                arrivedCount = number / TURN_COUNT == last / TURN_COUNT ? arrivedCount + 1 : 1;
                last = number;
                lastWaitedNs = waitedNs;
                lastInTurnNs = inTurnNs;
            }
        }
    }

    /** Runs one end. The receiver ends when it has seen two gaps with about the length of an outage. */
    static final class Probe {
        private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

        private Probe() {}

        public static void main(final String[] args) throws IOException {
            final InetSocketAddress address = new InetSocketAddress(Site.B.address(), 40_912);
            try (DatagramChannel channel = DatagramChannel.open()) {
                if (args[0].equals("send")) {
                    send(channel, address);
                } else {
                    receive(channel.bind(address));
                }
            }
        }

        private static void send(final DatagramChannel channel, final InetSocketAddress address) throws IOException {
            final ByteBuffer datagram = ByteBuffer.allocate(2 * Long.BYTES);
            for (long number = 0; ; number++) {
                channel.send(
                        datagram.clear()
                                .putLong(number)
                                .putLong(System.nanoTime())
                                .flip(),
                        address);
                LockSupport.parkNanos(INTERVAL_NS);
            }
        }

        private static void receive(final DatagramChannel channel) throws IOException {
            final ByteBuffer datagram = ByteBuffer.allocate(2 * Long.BYTES);
            channel.receive(datagram);
            for (int outageCount = 0; outageCount < 2; ) {
                final long lastNumber = datagram.getLong(0);
                final long lastNs = datagram.getLong(Long.BYTES);
                channel.receive(datagram.clear());
                final long gapNs = datagram.getLong(Long.BYTES) - lastNs;
                if (datagram.getLong(0) > lastNumber + 1 && Math.abs(gapNs - OUTAGE_NS) < OUTAGE_NS / 4) {
                    outageCount++;
                }
            }
        }
    }
}
