package io.venation.aeron.internal.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.DriverInternals;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.repair.ParityLayout;
import io.venation.aeron.internal.socket.DatagramBatch;
import io.venation.aeron.internal.socket.SocketOutput;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.Random;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the datagrams of a paced stream. The test plays the receiver. */
@Timeout(60)
final class LineOutputTest {
    private static final long SEED = 66;
    private static final int MTU = 1_440;
    private static final int TERM_LENGTH = 1 << 20;

    private final Random random = new Random(SEED);
    private final ByteBuffer bytes = ByteBuffer.allocate(65_507);
    private final DataHeaderFlyweight received = new DataHeaderFlyweight(bytes);
    private EmbeddedDriver driver;
    private DatagramChannel receiver;
    private Publication publication;
    private SocketAddress sender;

    @AfterEach
    void close() {
        CloseHelper.closeAll(driver, receiver);
    }

    private void connect(final int mtu, final int parity) throws Exception {
        driver = EmbeddedDriver.launch(new LineOptions(LineOptions.NO_LIMIT, parity), EmbeddedDriver.LINE_SILENCE_NS);
        receiver = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        receiver.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 20);
        publication = driver.aeron()
                .addExclusivePublication(
                        "aeron:udp?term-length=" + TERM_LENGTH + "|mtu=" + mtu + "|endpoint=127.0.0.1:"
                                + receiver.socket().getLocalPort(),
                        1);
        sender = receiver.receive(bytes);
        report(LineReport.END, 0);
    }

    private void report(final int length, final int flags) throws IOException {
        final ByteBuffer report = ByteBuffer.allocate(LineReport.END);
        final StatusMessageFlyweight status = new StatusMessageFlyweight(report);
        status.flags((short) flags).headerType(HeaderFlyweight.HDR_TYPE_SM).frameLength(LineReport.OFFSET);
        status.sessionId(publication.sessionId())
                .streamId(1)
                .consumptionTermId(publication.initialTermId())
                .receiverWindowLength(TERM_LENGTH / 2);
        LineReport.write(status, 0, 0, 0, publication.initialTermId(), 0, 0);
        receiver.send(report.limit(length), sender);
    }

    private long offer(final int length) throws Exception {
        final byte[] message = new byte[length];
        random.nextBytes(message);
        Turns.until(() -> publication.offer(new UnsafeBuffer(message)) > 0);
        return publication.position();
    }

    /** Waits for a datagram of a type that is no heartbeat, and returns its length. */
    private int next(final int type) throws IOException {
        do {
            receiver.receive(bytes.clear());
        } while (received.headerType() != type || received.frameLength() == 0);
        return bytes.position();
    }

    /** The last MTU exceeds the least burst of the pacer. */
    @ParameterizedTest
    @ValueSource(ints = {256, MTU, 32_768})
    void shouldSendWholeFramesWithinTheMtuAndAnnounceIt(final int mtu) throws Exception {
        connect(mtu, 0);
        long end = offer(33_000);
        for (int i = 0; i < 20; i++) {
            end = offer(1 + random.nextInt(i % 2 == 0 ? 100 : 3_000));
        }
        for (int offset = 0; offset < end; ) {
            final int length = next(HeaderFlyweight.HDR_TYPE_DATA);
            assertEquals(offset, received.termOffset(), "seed=" + SEED);
            int spanLength = 0;
            while (spanLength < length) {
                spanLength += BitUtil.align(
                        DataHeaderFlyweight.fragmentLength(received, spanLength), FrameDescriptor.FRAME_ALIGNMENT);
            }
            assertTrue(spanLength <= mtu, "seed=" + SEED + " length=" + spanLength);
            offset += spanLength;
        }
        report(LineReport.OFFSET, StatusMessageFlyweight.SEND_SETUP_FLAG);
        next(HeaderFlyweight.HDR_TYPE_SETUP);
        assertEquals(mtu, new SetupFlyweight(bytes).mtuLength());
    }

    @Test
    void shouldSendParityWithinTheMtu() throws Exception {
        connect(MTU, 1);
        offer(publication.maxPayloadLength());
        assertEquals(MTU, next(ParityLayout.SHORT_TYPE));
    }

    /** Each message is a long datagram and a short one. */
    @Test
    void shouldEndAGroupBeforeADatagramThatIsTooLongForParity() throws Exception {
        connect(4_096, 2);
        final int length = publication.maxPayloadLength() + 96;
        for (int i = 0; i < 20; i++) { // more than the pacer's first burst, so that messages wait
            offer(length);
        }
        for (int i = 0; i < 20; i++) {
            next(ParityLayout.SHORT_TYPE);
            assertEquals(1, received.getShort(ParityLayout.COUNT_OFFSET));
        }
    }

    @Test
    void shouldBeginAutomaticParityAfterALoss() throws Exception {
        connect(MTU, LineOptions.PARITY_AUTO);
        offer(100);
        next(HeaderFlyweight.HDR_TYPE_DATA);
        final ByteBuffer request = ByteBuffer.allocate(NakFlyweight.HEADER_LENGTH);
        new NakFlyweight(request)
                .sessionId(publication.sessionId())
                .streamId(1)
                .termId(publication.initialTermId())
                .length(bytes.position())
                .headerType(HeaderFlyweight.HDR_TYPE_NAK)
                .frameLength(NakFlyweight.HEADER_LENGTH);
        receiver.send(request, sender);
        do {
            receiver.receive(bytes.clear());
            assertFalse(ParityLayout.isParity(received.headerType()));
        } while (received.frameLength() == 0);

        do { // the report and the next message can arrive in any order
            report(LineReport.END, 0);
            offer(100);
            receiver.receive(bytes.clear());
        } while (received.headerType() != ParityLayout.SHORT_TYPE);
    }

    /** The socket is often full within a run. Aeron then passes the same frames again. */
    @ParameterizedTest
    @CsvSource({"2, 1, 1000, 1440", "0, 1, 1000, 1216", "2, 80, 1000, 1216", "2, 1, 100, 1216"})
    void shouldSendEachDatagramOnceAndFillThemOnlyOnAFastLocalLine(
            final int features, final long roundTripMs, final int megabits, final int shortestLength)
            throws IOException {
        final ByteBuffer term = ByteBuffer.allocateDirect(200 * MTU);
        int end = 0;
        for (int i = 0; i < 200; i++) {
            final int length = i % 9 == 8 ? 1_216 : MTU;
            final DataHeaderFlyweight frame = new DataHeaderFlyweight(term.slice(end, length));
            frame.setMemory(DataHeaderFlyweight.HEADER_LENGTH, length - DataHeaderFlyweight.HEADER_LENGTH, (byte) 1);
            frame.termOffset(end).headerType(HeaderFlyweight.HDR_TYPE_DATA).frameLength(length);
            end += length;
        }
        final PacedFlow flow = new PacedFlow(null, new LineOptions(LineOptions.NO_LIMIT, 0), null, null);
        flow.onOwnSetup(new SetupFlyweight(ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH)).mtuLength(MTU));
        flow.beginPacing(0);
        flow.chooseFormat(features, roundTripMs * 1_000_000, megabits / 8_000.0);
        final ByteBuffer sent = ByteBuffer.allocate(end);
        try (DatagramChannel unconnected = DatagramChannel.open()) { // each datagram takes the function below
            final DatagramBatch batch = new DatagramBatch(unconnected, datagram -> {
                final int length = random.nextInt(4) == 0 ? 0 : datagram.remaining();
                if (length > 0) {
                    final ByteBuffer copy = ByteBuffer.allocate(length).put(datagram);
                    final int frameLength = new DataHeaderFlyweight(copy).frameLength();
                    assertEquals(Math.max(frameLength, shortestLength), length);
                    assertEquals(ByteBuffer.allocate(length - frameLength), copy.position(frameLength));
                    sent.put(copy.slice(0, frameLength));
                }
                return length;
            });
            final LineOutput output = new LineOutput(new SocketOutput(batch, null));
            int refusalCount = 0;
            while (!output.addNew(term.limit(end).position(0), flow)) {
                refusalCount++;
            }
            while (!batch.flush()) {
                refusalCount++;
            }
            assertTrue(refusalCount > 10, "refusals: " + refusalCount);
        }
        assertEquals(term.limit(end).position(0), sent.flip(), "seed=" + SEED);
    }

    /** Another version of Aeron could otherwise make the driver slower without notice. */
    @Test
    void shouldFindTheFieldsOfAeron(@TempDir final Path folder) {
        assertTrue(DriverInternals.hasRunLength());
        try (MediaDriver own = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(folder.resolve("driver").toString())
                .threadingMode(ThreadingMode.INVOKER))) {
            assertNotNull(DriverInternals.commands(own.context()));
            assertNotNull(DriverInternals.conductor(own.context()));
        }
    }
}
