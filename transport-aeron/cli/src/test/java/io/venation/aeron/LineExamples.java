package io.venation.aeron;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.path.PathLayout;
import io.venation.aeron.internal.repair.ParityEncoder;
import io.venation.aeron.internal.repair.ZeroTail;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** Makes the datagrams that docs/internals/protocols shows. They belong to session 7, stream 10 and term 1. */
public final class LineExamples {
    private static final int SESSION_ID = 7;
    private static final int STREAM_ID = 10;
    private static final int TERM_ID = 1;
    private static final int DATAGRAM_LENGTH = 1_440;

    private LineExamples() {}

    /** Returns a status message with a report. */
    public static byte[] report() {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[LineReport.END]);
        final StatusMessageFlyweight status = new StatusMessageFlyweight(bytes);
        status.headerType(HeaderFlyweight.HDR_TYPE_SM).frameLength(StatusMessageFlyweight.HEADER_LENGTH);
        status.sessionId(SESSION_ID)
                .streamId(STREAM_ID)
                .consumptionTermId(TERM_ID)
                .receiverWindowLength(1 << 20);
        LineReport.write(bytes, 240, 1_000_000_000, 80_000_000, TERM_ID, 2 * DATAGRAM_LENGTH, LineReport.FILLER);
        return bytes.byteArray();
    }

    /** Returns the fields of a probe. */
    public static byte[] probe() {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[40]);
        PathLayout.putProbe(bytes, PathLayout.PROBE_TYPE, 4, 5, 0x1122_3344_5566_7788L, 128, 1_400);
        PathLayout.putAddress(bytes, new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 40_000));
        return bytes.byteArray();
    }

    /** Returns the second half of a datagram that ends with zeros. */
    public static byte[] piece() {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[10 + DATAGRAM_LENGTH / 2]);
        PathLayout.putPiece(bytes, 0, 7, 1, DATAGRAM_LENGTH);
        return bytes.byteArray();
    }

    /** Returns a datagram as it crosses a line. */
    public static byte[] trimmed() {
        return trim(datagram(0, "hello"));
    }

    /** Returns the parity of that datagram and the next one, as it crosses a line. */
    public static byte[] parity(final boolean isShort) {
        final ParityEncoder encoder = new ParityEncoder(2);
        encoder.add(datagram(0, "hello"), 0, DATAGRAM_LENGTH, DATAGRAM_LENGTH);
        final DataHeaderFlyweight next = new DataHeaderFlyweight(datagram(DATAGRAM_LENGTH, "world"));
        encoder.add(next.reservedValue(isShort ? 0 : 1), 0, DATAGRAM_LENGTH, DATAGRAM_LENGTH);
        final ByteBuffer parity = encoder.finish();
        final byte[] bytes = new byte[parity.remaining()];
        parity.get(bytes);
        return trim(new UnsafeBuffer(bytes));
    }

    private static UnsafeBuffer datagram(final int termOffset, final String text) {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[DATAGRAM_LENGTH]);
        final DataHeaderFlyweight header = new DataHeaderFlyweight(bytes);
        header.headerType(HeaderFlyweight.HDR_TYPE_DATA)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .frameLength(DATAGRAM_LENGTH);
        header.sessionId(SESSION_ID).streamId(STREAM_ID).termId(TERM_ID).termOffset(termOffset);
        bytes.putBytes(DataHeaderFlyweight.HEADER_LENGTH, text.getBytes(US_ASCII));
        return bytes;
    }

    private static byte[] trim(final UnsafeBuffer datagram) {
        return Arrays.copyOf(datagram.byteArray(), ZeroTail.trimmedLength(datagram, datagram.capacity()));
    }
}
