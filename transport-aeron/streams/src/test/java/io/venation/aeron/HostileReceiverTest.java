package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends hostile requests and reports to the sender of a line. Its other streams must not notice. */
@Timeout(120)
@Tag("slow")
final class HostileReceiverTest {
    private static final long SEED = 7;
    private static final int MESSAGE_LENGTH = 1_024;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(LineReport.END);
    private EmbeddedDriver driver;

    /** A stream through a socket that can add datagrams to those of the receiver. */
    private final class Stream implements AutoCloseable {
        private final DatagramChannel near = open();
        private final DatagramChannel far = open();
        private final ByteBuffer carried = ByteBuffer.allocateDirect(2_048);
        private final SocketAddress receiver;
        private final Subscription subscription;
        private final Publication publication;
        private SocketAddress sender;
        private long receivedCount;

        Stream(final int streamId) throws Exception {
            final int port = FreePort.find();
            receiver = new InetSocketAddress("127.0.0.1", port);
            subscription = driver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, streamId);
            publication = driver.aeron()
                    .addPublication(
                            "aeron:udp?term-length=64k|mtu=1408|endpoint=127.0.0.1:"
                                    + near.socket().getLocalPort(),
                            streamId);
            Turns.until(() -> carry() && publication.isConnected());
        }

        private static DatagramChannel open() throws IOException {
            final DatagramChannel channel = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
            channel.configureBlocking(false);
            return channel;
        }

        /** Passes on what has arrived. */
        private boolean carry() {
            try {
                for (SocketAddress from = near.receive(carried.clear());
                        from != null;
                        from = near.receive(carried.clear())) {
                    sender = from;
                    far.send(carried.flip(), receiver);
                }
                while (far.receive(carried.clear()) != null) {
                    near.send(carried.flip(), sender);
                }
                return true;
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Sends a datagram as if it came from the receiver. */
        void inject(final ByteBuffer datagram) throws IOException {
            near.send(datagram, sender);
        }

        void send(final int count) throws Exception {
            final long expected = receivedCount + count;
            final int[] left = {count};
            Turns.rapidlyUntil(() -> {
                carry();
                if (left[0] > 0 && publication.offer(message) > 0) {
                    left[0]--;
                }
                receivedCount += subscription.poll((buffer, offset, length, header) -> {}, 16);
                return receivedCount == expected;
            });
        }

        @Override
        public void close() throws IOException {
            publication.close();
            subscription.close();
            near.close();
            far.close();
        }
    }

    @BeforeEach
    void launch() throws IOException {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        driver = EmbeddedDriver.launch(
                ThreadingMode.SHARED,
                errors::add,
                ReceiveLimits.ofProperties(),
                LineOptions.ofProperties(),
                EmbeddedDriver.LOCAL_SILENCE_NS);
    }

    @AfterEach
    void close() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        driver.close();
        assertEquals(List.of(), errors);
    }

    private void request(final Stream stream, final int termId, final int termOffset, final int length)
            throws IOException {
        final NakFlyweight nak = new NakFlyweight(bytes.clear());
        nak.version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(HeaderFlyweight.HDR_TYPE_NAK)
                .frameLength(NakFlyweight.HEADER_LENGTH);
        nak.sessionId(stream.publication.sessionId())
                .streamId(stream.publication.streamId())
                .termId(termId)
                .termOffset(termOffset)
                .length(length);
        stream.inject(bytes.limit(NakFlyweight.HEADER_LENGTH));
    }

    /** The data inside a frame can look like the header of a very long frame. With zeros in between, that frame is padding. */
    @ParameterizedTest
    @CsvSource({"0x7fffffff, 8", "0x7fffffe0, 8", "0x7fffffff, 4", "0x7fffffe0, 4"})
    void shouldSurviveRequestsThatStartInsideAFrame(final int number, final int distance) throws Exception {
        for (int offset = 0; offset < MESSAGE_LENGTH; offset += distance) {
            message.putInt(offset, number);
        }
        try (Stream stream = new Stream(1);
                Stream other = new Stream(2)) {
            stream.send(20);
            for (int offset = 0; offset < 20 * MESSAGE_LENGTH; offset += 32) {
                request(stream, stream.publication.initialTermId(), offset, Integer.MAX_VALUE);
            }
            other.send(1_000);
            stream.send(20);
        }
    }

    @Test
    void shouldSurviveAbsurdReports() throws Exception {
        final SplittableRandom random = new SplittableRandom(SEED);
        final long[] numbers = {0, 1, -1, Long.MAX_VALUE, Long.MIN_VALUE, Integer.MAX_VALUE, Integer.MIN_VALUE};
        try (Stream stream = new Stream(1);
                Stream other = new Stream(2)) {
            stream.send(20);
            final StatusMessageFlyweight status = new StatusMessageFlyweight(bytes);
            for (int i = 0; i < 5_000; i++) {
                status.version(HeaderFlyweight.CURRENT_VERSION)
                        .headerType(HeaderFlyweight.HDR_TYPE_SM)
                        .frameLength(StatusMessageFlyweight.HEADER_LENGTH);
                status.sessionId(stream.publication.sessionId() + (i & 1))
                        .streamId(stream.publication.streamId())
                        .consumptionTermId(stream.publication.initialTermId())
                        .consumptionTermOffset(0)
                        .receiverWindowLength(32 * 1_024);
                for (int offset = LineReport.OFFSET; offset < LineReport.FEATURES_OFFSET; offset += Long.BYTES) {
                    bytes.putLong(
                            offset, random.nextBoolean() ? random.nextLong() : numbers[random.nextInt(numbers.length)]);
                }
                stream.inject(bytes.clear().putInt(LineReport.FEATURES_OFFSET, random.nextInt()));
                stream.publication.offer(message);
                if (i % 50 == 0) {
                    other.send(1);
                }
            }
            other.send(100);
        }
    }
}
