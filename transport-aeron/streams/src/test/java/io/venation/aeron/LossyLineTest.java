package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ChannelUri;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses, duplicates and reorders datagrams. The driver repairs the stream, and the guard must not prevent that. */
final class LossyLineTest {
    private static final int FRAME_COUNT = 3_000;
    private static final int MESSAGE_COUNT = 5_000;
    private static final long SEED = 5;

    @AfterEach
    void clear() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        System.clearProperty(LineOptions.PARITY_PROPERTY);
    }

    /** Once with Aeron's own repair, once with that for lines, and once with parity and three threads. */
    @ParameterizedTest
    @CsvSource({"1440, false, 0", "62400, false, 0", "1440, true, 0", "62400, true, 0", "1440, true, 8"})
    @Tag("slow")
    void shouldDeliverEachFrameInOrder(final int mtu, final boolean isLine, final int parity) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, Boolean.toString(isLine));
        System.setProperty(LineOptions.PARITY_PROPERTY, Integer.toString(parity));
        try (TestStream stream = new TestStream(
                new PlaneContext().threadingMode(parity > 0 ? ThreadingMode.DEDICATED : ThreadingMode.SHARED))) {
            final FrameSubscription subscription = stream.subscribe("aeron:udp?endpoint=127.0.0.1:0");
            Turns.until(() -> subscription.resolvedChannel() != null);
            final String endpoint =
                    ChannelUri.parse(subscription.resolvedChannel()).get("endpoint");
            try (Line line = new Line(Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1)))) {
                final FramePublication publication = stream.plane.addPublication(
                        "aeron:udp?mtu=" + mtu + "|endpoint=127.0.0.1:" + line.port(), stream.streamId);
                final long[] count = {0, 0};
                final FrameHandler handler = new FrameHandler() {
                    @Override
                    public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                        assertEquals(count[0]++, frame.buffer().getLong(0), "seed=" + SEED);
                    }

                    @Override
                    public void onRejected(final long position, final RejectReason reason) {
                        throw new AssertionError("seed=" + SEED + " at " + position + ": " + reason);
                    }
                };
                final UnsafeBuffer value = new UnsafeBuffer(new byte[Long.BYTES]);
                Turns.until(() -> {
                    line.carry();
                    return publication.isConnected();
                });
                Turns.rapidlyUntil(() -> {
                    line.carry();
                    value.putLong(0, count[1]);
                    if (count[1] < FRAME_COUNT && publication.offer(value, 0, Long.BYTES) > 0) {
                        count[1]++;
                    }
                    subscription.poll(handler, 16);
                    return count[0] == FRAME_COUNT;
                });
            }
        }
    }

    /**
     * The streams of control messages and ledgers have short terms, and messages of any length. So a repair can have other borders than the
     * first datagram, and a datagram can end with padding.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void shouldDeliverMessagesOfAnyLength(final int parity) throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        System.setProperty(LineOptions.PARITY_PROPERTY, Integer.toString(parity));
        final int port = FreePort.find();
        try (EmbeddedDriver driver = EmbeddedDriver.launch();
                Line line = new Line(port)) {
            final Subscription subscription = driver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + port, 1);
            final Publication publication = driver.aeron()
                    .addExclusivePublication("aeron:udp?mtu=1440|term-length=64k|endpoint=127.0.0.1:" + line.port(), 1);
            final Random random = new Random(SEED);
            final Deque<byte[]> sent = new ArrayDeque<>();
            final int[] counts = {0, 0};
            final FragmentAssembler handler = new FragmentAssembler((buffer, offset, length, header) -> {
                final byte[] message = new byte[length];
                buffer.getBytes(offset, message);
                assertArrayEquals(sent.remove(), message, "seed=" + SEED);
                counts[1]++;
            });
            Turns.rapidlyUntil(() -> {
                line.carry();
                final byte[] message = new byte[random.nextInt(random.nextInt(10) == 0 ? 4_000 : 100)];
                Arrays.fill(
                        message, 0, random.nextInt(message.length + 1), (byte) counts[0]); // the line omits the zeros
                if (counts[0] < MESSAGE_COUNT
                        && subscription.isConnected()
                        && publication.offer(new UnsafeBuffer(message)) > 0) {
                    sent.add(message);
                    counts[0]++;
                }
                subscription.poll(handler, 16);
                return counts[1] == MESSAGE_COUNT;
            });
        }
    }

    /**
     * The window ends inside the padding of a term, and the last datagrams of that term are lost. The sender's heartbeats are then beyond
     * the window, so Aeron finds no gap. Without a request, the stream would end after a timeout, and begin again without those frames.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    @Tag("slow")
    void shouldRepairTheEndOfATermWhosePaddingLeavesTheWindow(final int arrivingCount) throws Exception {
        final int windowCount = TestStream.TERM_LENGTH / 2 / SealedFrameLayout.STRIDE;
        final int firstOffset = windowCount * SealedFrameLayout.STRIDE;
        final int port = FreePort.find();
        try (TestStream stream = new TestStream(new PlaneContext().windowLength(TestStream.TERM_LENGTH / 2));
                RelayedLine line = new RelayedLine(port)) {
            final int lostOffset = firstOffset + arrivingCount * SealedFrameLayout.STRIDE;
            line.relay((datagram, isToServer) -> {
                final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(datagram));
                if (!isToServer || header.headerType() > HeaderFlyweight.HDR_TYPE_DATA) { // these have no term offset
                    line.send(datagram, isToServer);
                } else if (header.termId() == 1) {
                    line.relay(line::send);
                } else if (header.termOffset() < lostOffset) {
                    line.send(datagram, true);
                }
            });
            final FrameSubscription subscription = stream.subscribe("aeron:udp?endpoint=127.0.0.1:" + port);
            final FramePublication publication = stream.plane.addPublication(
                    "aeron:udp?endpoint=127.0.0.1:" + line.port() + "|mtu=" + SealedFrameLayout.STRIDE
                            + "|init-term-id=0|term-id=0|term-offset=" + firstOffset,
                    stream.streamId);
            final List<Long> received = new ArrayList<>();
            final FrameHandler handler = new FrameHandler() {
                @Override
                public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                    received.add(frame.buffer().getLong(0));
                }

                @Override
                public void onRejected(final long position, final RejectReason reason) {
                    throw new AssertionError("at " + position + ": " + reason);
                }
            };
            final Agent carrier = Turns.of(line::carry);
            Turns.until(subscription::isConnected, carrier);
            final List<Long> sent =
                    LongStream.rangeClosed(0, windowCount).boxed().toList(); // the last is in the next term
            final UnsafeBuffer value = new UnsafeBuffer(new byte[Long.BYTES]);
            for (final long number : sent) {
                value.putLong(0, number);
                Turns.until(() -> publication.offer(value, 0, Long.BYTES) > 0, carrier);
            }
            Turns.until(
                    () -> received.contains(sent.getLast()), carrier, Turns.of(() -> subscription.poll(handler, 16)));
            assertEquals(sent, received);
        }
    }

    /** Loses single datagrams and all requests to repeat them, so that only parity can complete the frames. */
    @Test
    void shouldRebuildLostDatagramsWithoutARequest() throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        System.setProperty(LineOptions.PARITY_PROPERTY, "8");
        try (TestStream stream = new TestStream()) {
            final FrameSubscription subscription = stream.subscribe("aeron:udp?endpoint=127.0.0.1:0");
            Turns.until(() -> subscription.resolvedChannel() != null);
            final String endpoint =
                    ChannelUri.parse(subscription.resolvedChannel()).get("endpoint");
            try (Line line = new Line(Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1)))) {
                line.losesRequests = true;
                final FramePublication publication = stream.plane.addPublication(
                        "aeron:udp?mtu=1440|endpoint=127.0.0.1:" + line.port(), stream.streamId);
                Turns.until(() -> {
                    line.carry();
                    return publication.isConnected();
                });
                final FrameHandler handler = new FrameHandler() {
                    @Override
                    public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                        assertEquals(LatticeFrame.LENGTH, receipt.payloadLength());
                    }

                    @Override
                    public void onRejected(final long position, final RejectReason reason) {
                        throw new AssertionError("at " + position + ": " + reason);
                    }
                };
                final UnsafeBuffer value = new UnsafeBuffer(new byte[LatticeFrame.LENGTH]);
                new Random(SEED).nextBytes(value.byteArray());
                for (int i = 0; i < 100; i++) { // one at a time, so that no socket buffer overflows
                    Turns.until(() -> publication.offer(value, 0, LatticeFrame.LENGTH) > 0);
                    Turns.until(() -> {
                        line.carry();
                        return subscription.poll(handler, 1) == 1;
                    });
                }
                assertTrue(line.lostCount > 80, "lost: " + line.lostCount);
            }
        }
    }

    /**
     * Carries datagrams between a sender and a receiver. It loses one of 20, duplicates one of 20 and delays one of 10.
     */
    private static final class Line implements AutoCloseable {
        private final Random random = new Random(SEED);
        private final DatagramChannel near = DatagramChannel.open();
        private final DatagramChannel far = DatagramChannel.open();
        private final ByteBuffer buffer = ByteBuffer.allocateDirect(65_507);
        private final Deque<ByteBuffer> late = new ArrayDeque<>();
        private final InetSocketAddress receiver;
        private SocketAddress sender;
        private int dataCount;
        private int lostCount;
        /** Loses only every tenth datagram of data, and all requests. */
        private boolean losesRequests;

        Line(final int receiverPort) throws IOException {
            receiver = new InetSocketAddress("127.0.0.1", receiverPort);
            near.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
            far.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
        }

        private int type() {
            return buffer.get(HeaderFlyweight.TYPE_FIELD_OFFSET) & 0xff
                    | buffer.get(HeaderFlyweight.TYPE_FIELD_OFFSET + 1) << 8;
        }

        int port() throws IOException {
            return ((InetSocketAddress) near.getLocalAddress()).getPort();
        }

        void carry() {
            try {
                SocketAddress from;
                while ((from = near.receive(buffer.clear())) != null) {
                    sender = from;
                    buffer.flip();
                    if (losesRequests) {
                        final boolean isData = type() == HeaderFlyweight.HDR_TYPE_DATA && buffer.limit() > 32;
                        if (isData && ++dataCount > 20 && dataCount % 10 == 0) {
                            lostCount++;
                        } else {
                            far.send(buffer, receiver);
                        }
                        continue;
                    }
                    final int fate = random.nextInt(20);
                    if (fate < 2) {
                        late.add(ByteBuffer.allocate(buffer.limit()).put(buffer).flip());
                    } else if (fate > 2) {
                        far.send(buffer, receiver);
                    }
                    if (fate == 3) {
                        far.send(buffer.rewind(), receiver);
                    }
                }
                while (!late.isEmpty() && random.nextInt(4) == 0) {
                    far.send(late.poll(), receiver);
                }
                while (far.receive(buffer.clear()) != null) {
                    buffer.flip();
                    if (!losesRequests || type() != HeaderFlyweight.HDR_TYPE_NAK) {
                        near.send(buffer, sender);
                    }
                }
            } catch (final IOException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() throws IOException {
            near.close();
            far.close();
        }
    }
}
