package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.AeronCounters;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.internal.congestion.LineRate;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the window, the repairs and the omitted zeros at each end of a line. The test plays the other end. */
@Timeout(30)
final class LineEndsTest {
    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
    /** Bytes of a datagram in its term, and on the line. */
    private static final int FULL_LENGTH = 1_024;

    private static final int TRIMMED_LENGTH = 256;

    private static final int TERM_LENGTH = 2 * 1024 * 1024;
    private static final long ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Bytes of the term. The sender records omitted bytes for parts of a term, and sends only whole datagrams. */
    private static final int TOLERANCE = 16 * FULL_LENGTH;

    private static EmbeddedDriver driver;

    @BeforeAll
    static void launch() throws IOException {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        driver = EmbeddedDriver.launch(LineOptions.ofProperties(), EmbeddedDriver.LINE_SILENCE_NS);
        NetworkPaths.of(driver.aeron()).localUsers().isOpen(true); // the hostile sender answers nothing
    }

    @AfterAll
    static void close() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        driver.close();
    }

    private static UnsafeBuffer payload() {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[FULL_LENGTH - HEADER_LENGTH]);
        payload.setMemory(0, TRIMMED_LENGTH - HEADER_LENGTH, (byte) 1);
        return payload;
    }

    @Test
    void shouldTakeOmittedBytesForReceived() throws Exception {
        final InetSocketAddress target = new InetSocketAddress("127.0.0.1", FreePort.find());
        try (Subscription subscription =
                        driver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + target.getPort(), 1);
                HostileSender sender = new HostileSender("127.0.0.1", target, 1)) {
            sender.setup();
            sender.receive(HeaderFlyweight.HDR_TYPE_SM);
            Turns.until(subscription::isConnected);
            sendTrimmed(sender, 0);
            // This datagram aims at the omitted bytes. It also leaves other bytes than zeros in the receiver's buffer.
            sender.header(0, HeaderFlyweight.HDR_TYPE_DATA, 2 * TRIMMED_LENGTH, TRIMMED_LENGTH);
            sender.datagram.setMemory(HEADER_LENGTH, 2 * TRIMMED_LENGTH - HEADER_LENGTH, (byte) -1);
            sender.send(2 * TRIMMED_LENGTH);
            sendTrimmed(sender, 2 * FULL_LENGTH);

            final NakFlyweight request = new NakFlyweight(sender.receive(HeaderFlyweight.HDR_TYPE_NAK));
            assertEquals(List.of(FULL_LENGTH, FULL_LENGTH), List.of(request.termOffset(), request.length()));
            final UnsafeBuffer report = sender.receive(HeaderFlyweight.HDR_TYPE_SM);
            assertEquals(3 * FULL_LENGTH, report.getInt(LineReport.TERM_OFFSET_OFFSET, ByteOrder.LITTLE_ENDIAN));
            assertEquals(
                    4 * TRIMMED_LENGTH + 3 * LineReport.PACKET_OVERHEAD,
                    report.getLong(LineReport.ARRIVED_BYTES_OFFSET, ByteOrder.LITTLE_ENDIAN));

            sendTrimmed(sender, FULL_LENGTH);
            final List<byte[]> messages = new ArrayList<>();
            Turns.until(() -> {
                subscription.poll(
                        (buffer, offset, length, header) -> {
                            messages.add(new byte[length]);
                            buffer.getBytes(offset, messages.getLast());
                        },
                        1);
                return messages.size() == 3;
            });
            messages.forEach(message -> assertArrayEquals(payload().byteArray(), message));
        }
    }

    /** A repair can combine frames that the sender has first sent one by one. The receiver drops it if its first frame has arrived. */
    @Test
    void shouldRequestTheNewFramesOfADroppedRepair() throws Exception {
        final InetSocketAddress target = new InetSocketAddress("127.0.0.1", FreePort.find());
        final int length = 2 * HEADER_LENGTH;
        try (Subscription subscription =
                        driver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + target.getPort(), 6);
                HostileSender sender = new HostileSender("127.0.0.1", target, 6)) {
            sender.setup();
            sender.receive(HeaderFlyweight.HDR_TYPE_SM);
            Turns.until(subscription::isConnected);
            sender.header(0, HeaderFlyweight.HDR_TYPE_DATA, length, 0);
            sender.send(length);
            sender.header(length, HeaderFlyweight.HDR_TYPE_DATA, length, length);
            sender.send(2 * length);
            sender.header(0, HeaderFlyweight.HDR_TYPE_DATA, length, 3 * length);
            sender.send(length);

            final NakFlyweight request = new NakFlyweight(sender.receive(HeaderFlyweight.HDR_TYPE_NAK));
            assertEquals(List.of(length, 2 * length), List.of(request.termOffset(), request.length()));
        }
    }

    /**
     * Padding that starts in the window can end after it, and the sender's heartbeats have that position. If Aeron did not count them, it
     * would end the stream while the subscriber pauses. A heartbeat beyond the padding must not count: a follower of a cluster
     * that has fallen behind catches up only after its stream has ended.
     */
    @Test
    void shouldCountAHeartbeatAfterPaddingThatLeavesTheWindow() throws Exception {
        final InetSocketAddress target = new InetSocketAddress("127.0.0.1", FreePort.find());
        try (EmbeddedDriver own = EmbeddedDriver.launch(); // its counter has no heartbeats of other tests
                Subscription subscription =
                        own.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + target.getPort(), 7);
                HostileSender sender = new HostileSender("127.0.0.1", target, 7)) {
            NetworkPaths.of(own.aeron()).localUsers().isOpen(true);
            sender.setup();
            sender.receive(HeaderFlyweight.HDR_TYPE_SM);
            Turns.until(subscription::isConnected);
            final int quarter = sender.termLength / 4;
            for (int i = 0; i < 5; i++) { // moves the subscriber into the second term
                sender.termId = sender.initialTermId + i / 4;
                sendPadding(sender, i % 4 * quarter, quarter);
                final long position = (i + 1L) * quarter;
                Turns.until(() -> subscription.poll((_, _, _, _) -> {}, 1) == 0
                        && subscription.imageAtIndex(0).position() == position);
                StatusMessageFlyweight status;
                do {
                    status = new StatusMessageFlyweight(sender.receive(HeaderFlyweight.HDR_TYPE_SM));
                } while (status.consumptionTermOffset() != position % sender.termLength);
            }
            sendPadding(sender, quarter, 3 * quarter);

            sender.termId++; // only the second heartbeat is at the end of the padding
            for (final int termOffset : new int[] {FULL_LENGTH, 0, FULL_LENGTH}) {
                sender.header(0, HeaderFlyweight.HDR_TYPE_DATA, 0, termOffset);
                new DataHeaderFlyweight(sender.datagram).flags(DataHeaderFlyweight.BEGIN_END_AND_EOS_FLAGS);
                sender.send(HEADER_LENGTH);
            }
            final CountersReader counters = own.aeron().countersReader();
            Turns.until(() -> counters.getCounterValue(SystemCounterDescriptor.FLOW_CONTROL_OVER_RUNS.id()) == 3);
            assertEquals(1, counters.getCounterValue(SystemCounterDescriptor.HEARTBEATS_RECEIVED.id()));
            assertFalse(subscription.imageAtIndex(0).isEndOfStream(), "the stream ends before its padding");
        }
    }

    /** Each heartbeat would add a gap, and the receiver would request all of them again and again. */
    @Test
    @Tag("slow")
    void shouldNotFollowHeartbeatsThroughManyTerms() throws Exception {
        final InetSocketAddress target = new InetSocketAddress("127.0.0.1", FreePort.find());
        try (Subscription subscription =
                        driver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + target.getPort(), 8);
                HostileSender sender = new HostileSender("127.0.0.1", target, 8)) {
            sender.setup();
            sender.receive(HeaderFlyweight.HDR_TYPE_SM);
            Turns.until(subscription::isConnected);
            for (int term = 1; term <= 10; term++) {
                sender.termId = sender.initialTermId + term;
                sender.header(0, HeaderFlyweight.HDR_TYPE_DATA, 0, 0);
                sender.send(HEADER_LENGTH);
            }
            for (int i = 0; i < 10; i++) {
                final NakFlyweight request = new NakFlyweight(sender.receive(HeaderFlyweight.HDR_TYPE_NAK));
                assertTrue(request.termId() - sender.initialTermId < 2, request::toString);
            }
        }
    }

    private static void sendPadding(final HostileSender sender, final int termOffset, final int length)
            throws IOException {
        sender.header(0, HeaderFlyweight.HDR_TYPE_PAD, length, termOffset);
        sender.send(HEADER_LENGTH);
    }

    /** The socket buffer has less than this window, and Aeron itself would request only the first gap. */
    @Test
    void shouldOpenHalfATermAndRequestAllGaps() throws Exception {
        final InetSocketAddress target = new InetSocketAddress("127.0.0.1", FreePort.find());
        try (Subscription subscription =
                        driver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + target.getPort(), 3);
                HostileSender sender = new HostileSender("127.0.0.1", target, 3)) {
            sender.termLength = 32 << 20;
            sender.setup();
            final StatusMessageFlyweight status =
                    new StatusMessageFlyweight(sender.receive(HeaderFlyweight.HDR_TYPE_SM));
            assertEquals(16 << 20, status.receiverWindowLength());
            Turns.until(subscription::isConnected);
            final Set<Integer> gaps = new HashSet<>();
            for (int i = 0; i < 20; i++) {
                gaps.add(2 * i * FULL_LENGTH);
                sendTrimmed(sender, (2 * i + 1) * FULL_LENGTH);
            }
            final Set<Integer> requested = new HashSet<>();
            while (requested.size() < gaps.size()) {
                requested.add(new NakFlyweight(sender.receive(HeaderFlyweight.HDR_TYPE_NAK)).termOffset());
            }
            assertEquals(gaps, requested);
        }
    }

    /** A heartbeat divides the missing bytes into two gaps. Aeron's own request would contain both. */
    @Test
    void shouldDropTheRequestsOfAeron() throws Exception {
        final InetSocketAddress target = new InetSocketAddress("127.0.0.1", FreePort.find());
        try (Subscription subscription =
                        driver.aeron().addSubscription("aeron:udp?endpoint=127.0.0.1:" + target.getPort(), 5);
                HostileSender sender = new HostileSender("127.0.0.1", target, 5)) {
            sender.setup();
            sender.receive(HeaderFlyweight.HDR_TYPE_SM);
            Turns.until(subscription::isConnected);
            sender.header(0, HeaderFlyweight.HDR_TYPE_DATA, 0, FULL_LENGTH);
            sender.send(HEADER_LENGTH);
            sendTrimmed(sender, 2 * FULL_LENGTH);
            final CountersReader counters = driver.aeron().countersReader();
            final int[] requestsOfAeron = {-1};
            counters.forEach((id, typeId, key, label) -> {
                if (typeId == AeronCounters.DRIVER_RECEIVER_NAKS_SENT_TYPE_ID
                        && key.getLong(0) == subscription.imageAtIndex(0).correlationId()) {
                    requestsOfAeron[0] = id;
                }
            });
            Turns.until(() -> counters.getCounterValue(requestsOfAeron[0]) >= 3);
            sendTrimmed(sender, 4 * FULL_LENGTH); // the request for this gap follows those of Aeron

            NakFlyweight request;
            do {
                request = new NakFlyweight(sender.receive(HeaderFlyweight.HDR_TYPE_NAK));
                assertEquals(FULL_LENGTH, request.length());
            } while (request.termOffset() != 3 * FULL_LENGTH);
        }
    }

    /** New data waits when the request and the room for it arrive. The repairs exceed a burst, so they need several turns. */
    @Test
    void shouldSendRepairsBeforeNewData() throws Exception {
        try (DatagramChannel receiver = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
                Publication publication = publication(receiver, 4)) {
            receiver.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 20);
            final SocketAddress sender = receiver.receive(ByteBuffer.allocate(FULL_LENGTH));
            final int sentLength = 80 * FULL_LENGTH;
            receiver.send(report(publication, 0, sentLength), sender);
            final UnsafeBuffer payload = payload();
            Turns.until(() -> publication.offer(payload) > sentLength + 4 * FULL_LENGTH);
            while (nextHeartbeat(receiver, publication) < sentLength) {
                // until the window is full
            }

            final ByteBuffer bytes = ByteBuffer.allocateDirect(NakFlyweight.HEADER_LENGTH);
            final NakFlyweight request = new NakFlyweight(bytes);
            request.version(HeaderFlyweight.CURRENT_VERSION)
                    .headerType(HeaderFlyweight.HDR_TYPE_NAK)
                    .frameLength(NakFlyweight.HEADER_LENGTH);
            request.sessionId(publication.sessionId())
                    .streamId(publication.streamId())
                    .termId(publication.initialTermId())
                    .termOffset(0)
                    .length(sentLength);
            receiver.send(bytes, sender);
            receiver.send(report(publication, 0, TERM_LENGTH / 2), sender);
            for (int offset = 0; offset <= sentLength; offset += FULL_LENGTH) {
                assertEquals(offset, next(receiver, false).termOffset());
            }
        }
    }

    private static Publication publication(final DatagramChannel receiver, final int streamId) {
        return driver.aeron()
                .addExclusivePublication(
                        "aeron:udp?term-length=" + TERM_LENGTH + "|mtu=" + FULL_LENGTH + "|endpoint=127.0.0.1:"
                                + receiver.socket().getLocalPort(),
                        streamId);
    }

    private static void sendTrimmed(final HostileSender sender, final int termOffset) throws IOException {
        sender.header(0, HeaderFlyweight.HDR_TYPE_DATA, FULL_LENGTH, termOffset);
        sender.datagram.putBytes(HEADER_LENGTH, payload().byteArray());
        sender.send(TRIMMED_LENGTH);
    }

    /** The receiver reports an arrival only when the sender has stopped. The last window ends in the second term. */
    @Test
    void shouldFillTheWindowOnlyWithBytesOnTheLine() throws Exception {
        final LineRate rate = new LineRate(1, 1, 0);
        rate.onRoundTrip(ROUND_TRIP_NS, 0);
        final long spanLength = rate.windowLength() * FULL_LENGTH / TRIMMED_LENGTH;
        try (DatagramChannel receiver = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
                Publication publication = publication(receiver, 2)) {
            final SocketAddress sender = receiver.receive(ByteBuffer.allocate(FULL_LENGTH));
            long arrivedPosition = 0;
            while (arrivedPosition < TERM_LENGTH) {
                receiver.send(report(publication, arrivedPosition, TERM_LENGTH / 2), sender);
                final long windowEnd = arrivedPosition + spanLength;
                final UnsafeBuffer payload = payload();
                Turns.until(() -> publication.offer(payload) > windowEnd + 2 * TOLERANCE);
                long stopPosition;
                do {
                    stopPosition = nextHeartbeat(receiver, publication);
                } while (stopPosition < windowEnd - TOLERANCE);
                assertTrue(stopPosition <= windowEnd + TOLERANCE, "position=" + stopPosition + " window=" + windowEnd);
                arrivedPosition = stopPosition;
            }
        }
    }

    /** Returns a report without a rate, so that the window keeps its length. */
    private static ByteBuffer report(final Publication publication, final long position, final int windowLength) {
        final int termId = publication.initialTermId() + (int) (position / TERM_LENGTH);
        final int termOffset = (int) (position % TERM_LENGTH);
        final ByteBuffer bytes = ByteBuffer.allocateDirect(LineReport.END);
        final StatusMessageFlyweight status = new StatusMessageFlyweight(bytes);
        status.version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(HeaderFlyweight.HDR_TYPE_SM)
                .frameLength(StatusMessageFlyweight.HEADER_LENGTH);
        status.sessionId(publication.sessionId())
                .streamId(publication.streamId())
                .consumptionTermId(termId)
                .consumptionTermOffset(termOffset)
                .receiverWindowLength(windowLength);
        LineReport.write(status, 0, 0, ROUND_TRIP_NS, termId, termOffset, 0);
        return bytes;
    }

    /** Waits until the sender has stopped, and returns its position. */
    private static long nextHeartbeat(final DatagramChannel receiver, final Publication publication)
            throws IOException {
        final DataHeaderFlyweight header = next(receiver, true);
        return LogBufferDescriptor.computePosition(
                header.termId(), header.termOffset(), publication.positionBitsToShift(), publication.initialTermId());
    }

    /** Waits for the next heartbeat, or for the next datagram with data. */
    private static DataHeaderFlyweight next(final DatagramChannel receiver, final boolean isHeartbeat)
            throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(FULL_LENGTH);
        final DataHeaderFlyweight header = new DataHeaderFlyweight(bytes);
        do {
            receiver.receive(bytes.clear());
        } while (header.headerType() != HeaderFlyweight.HDR_TYPE_DATA || (header.frameLength() == 0) != isHeartbeat);
        return header;
    }
}
