package io.venation.bench;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.bench.EmulatedLine.Site;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends numbered datagrams over an emulated line whose only faults are outages. */
@Timeout(30)
final class LineOutageTest {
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
