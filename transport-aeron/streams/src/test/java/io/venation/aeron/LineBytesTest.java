package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ChannelUri;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.repair.ParityLayout;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.seal.RejectReason;
import io.venation.transfer.Turns;
import java.nio.ByteOrder;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the bytes that frames take on a line. */
final class LineBytesTest {
    private static final int FRAME_COUNT = 50;

    /** Bytes of data and parity with the headers of their packets. */
    private long carriedBytes;

    private long reportedBytes;

    @AfterEach
    void clear() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        System.clearProperty(LineOptions.PARITY_PROPERTY);
        System.clearProperty(LineOptions.RATE_PROPERTY);
    }

    /** The rate follows the reports. If they lacked the parity, it would fall in each round. */
    @ParameterizedTest
    @CsvSource({"12288, 0, 13250", "100, 0, 1100", "100, 1, 2700", "12288, 1, 26800"})
    void shouldCarryNoZerosAndReportAllBytes(final int payloadLength, final int parity, final int frameBytes)
            throws Exception {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        System.setProperty(LineOptions.PARITY_PROPERTY, Integer.toString(parity));
        carry(payloadLength, true);
        final long bytes = carriedBytes / FRAME_COUNT;
        assertTrue(bytes > payloadLength * (1 + parity) && bytes <= frameBytes, "bytes of a frame: " + bytes);
    }

    @Test
    void shouldNeitherPaceNorTrimLoopback() throws Exception {
        carry(100, false);
        assertEquals(0, reportedBytes);
        assertTrue(carriedBytes / FRAME_COUNT >= 13_240, "bytes: " + carriedBytes);
    }

    /** A busy machine can only make the stream slower. */
    @Test
    void shouldRespectTheLimitOfTheRate() throws Exception {
        final long bytesPerSecond = 500_000;
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        System.setProperty(LineOptions.RATE_PROPERTY, Long.toString(bytesPerSecond));
        final long startNs = System.nanoTime();
        carry(12_288, true);
        final double seconds = (System.nanoTime() - startNs) / 1e9;
        assertTrue(carriedBytes <= seconds * bytesPerSecond + 32 * 1024, carriedBytes + " bytes in " + seconds + " s");
    }

    private void carry(final int payloadLength, final boolean isLine) throws Exception {
        final byte[] payload = new byte[payloadLength];
        new Random(payloadLength).nextBytes(payload);
        try (TestStream stream = new TestStream()) {
            final FrameSubscription subscription = stream.subscribe("aeron:udp?endpoint=127.0.0.1:0");
            Turns.until(() -> subscription.resolvedChannel() != null);
            final String endpoint =
                    ChannelUri.parse(subscription.resolvedChannel()).get("endpoint");
            try (RelayedLine line = new RelayedLine(Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1)))) {
                line.relay((datagram, isToServer) -> {
                    if (count(new UnsafeBuffer(datagram))) {
                        line.send(datagram, isToServer);
                    }
                });
                final FramePublication publication = stream.plane.addPublication(
                        "aeron:udp?mtu=1440|endpoint=127.0.0.1:" + line.port(), stream.streamId);
                final FrameHandler handler = new FrameHandler() {
                    @Override
                    public void onFrame(final FrameView frame, final ReceiptFlyweight receipt, final long position) {
                        final byte[] received = new byte[(int) receipt.payloadLength()];
                        frame.buffer().getBytes(0, received);
                        assertArrayEquals(payload, received);
                    }

                    @Override
                    public void onRejected(final long position, final RejectReason reason) {
                        throw new AssertionError("at " + position + ": " + reason);
                    }
                };
                final UnsafeBuffer message = new UnsafeBuffer(payload);
                for (int i = 0; i < FRAME_COUNT; i++) { // one at a time, so that no socket buffer overflows
                    Turns.until(() -> publication.offer(message, 0, payloadLength) > 0, Turns.of(line::carry));
                    Turns.until(() -> subscription.poll(handler, 1) == 1, Turns.of(line::carry));
                }
                Turns.until(() -> !isLine || reportedBytes == carriedBytes, Turns.of(line::carry));
            }
        }
    }

    /** Returns false for a heartbeat, because heartbeats would change the counts for ever. */
    private boolean count(final UnsafeBuffer datagram) {
        final int type = FrameDescriptor.frameType(datagram, 0);
        if (type == HeaderFlyweight.HDR_TYPE_DATA && DataHeaderFlyweight.isHeartbeat(datagram, datagram.capacity())) {
            return false;
        }
        if (type == HeaderFlyweight.HDR_TYPE_DATA
                || type == HeaderFlyweight.HDR_TYPE_PAD
                || ParityLayout.isParity(type)) {
            carriedBytes += datagram.capacity() + LineReport.PACKET_OVERHEAD;
        } else if (type == HeaderFlyweight.HDR_TYPE_SM && datagram.capacity() == LineReport.END) {
            reportedBytes = datagram.getLong(LineReport.ARRIVED_BYTES_OFFSET, ByteOrder.LITTLE_ENDIAN);
        }
        return true;
    }
}
