package io.venation.aeron.internal.congestion;

import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.security.internal.DatagramLayout;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/**
 * Lays out the report that {@code GuardedReceiveEndpoint} appends to Aeron's status messages. {@link LineRate} uses it.
 * Drivers that do not know the report ignore it, and a sender that gets none sends as Aeron does. A receiver that sends
 * reports must restore omitted zeros ({@code ZeroTail}).
 *
 * <pre>
 *   0  status message of Aeron                                          36 bytes
 *  36  +---------------------------------------------------------------+
 *      |            arrived bytes of whole packets (total)             |
 *  44  +---------------------------------------------------------------+
 *      |       time of the last arrival, by the receiver's clock       |
 *  52  +---------------------------------------------------------------+
 *      |              last measured round trip, 0 for none             |
 *  60  +-------------------------------+-------------------------------+
 *      |  term id of the highest byte  |  its term offset              |
 *  68  +-------------------------------+-------------------------------+
 *      |   features of the receiver    |
 *  72  +-------------------------------+
 * </pre>
 */
public final class LineReport {
    public static final int OFFSET = StatusMessageFlyweight.HEADER_LENGTH;
    public static final int ARRIVED_BYTES_OFFSET = OFFSET;
    public static final int ARRIVED_NS_OFFSET = OFFSET + 8;
    public static final int ROUND_TRIP_NS_OFFSET = OFFSET + 16;
    public static final int TERM_ID_OFFSET = OFFSET + 24;
    public static final int TERM_OFFSET_OFFSET = OFFSET + 28;
    public static final int FEATURES_OFFSET = OFFSET + 32;
    /** Bytes of a status message with a report. */
    public static final int END = FEATURES_OFFSET + Integer.BYTES;

    /** Feature: the receiver removes zeros that follow the only frame of a datagram. Neither end counts them. */
    public static final int FILLER = 2;

    /** Both ends add this to the length of each datagram: the headers of IPv4, UDP and the encryption, also on open lines. */
    public static final int PACKET_OVERHEAD = 28 + DatagramLayout.OVERHEAD;

    private LineReport() {}

    public static void write(
            final MutableDirectBuffer message,
            final long arrivedBytes,
            final long arrivedNs,
            final long roundTripNs,
            final int termId,
            final int termOffset,
            final int features) {
        message.putLong(ARRIVED_BYTES_OFFSET, arrivedBytes, ByteOrder.LITTLE_ENDIAN);
        message.putLong(ARRIVED_NS_OFFSET, arrivedNs, ByteOrder.LITTLE_ENDIAN);
        message.putLong(ROUND_TRIP_NS_OFFSET, roundTripNs, ByteOrder.LITTLE_ENDIAN);
        message.putInt(TERM_ID_OFFSET, termId, ByteOrder.LITTLE_ENDIAN);
        message.putInt(TERM_OFFSET_OFFSET, termOffset, ByteOrder.LITTLE_ENDIAN);
        message.putInt(FEATURES_OFFSET, features, ByteOrder.LITTLE_ENDIAN);
    }
}
