package io.venation.aeron.internal.receive;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.internal.congestion.LineReport;
import io.venation.aeron.internal.repair.ImageGaps;
import io.venation.aeron.internal.repair.ImageGaps.Requester;
import io.venation.aeron.internal.repair.ParityDecoder;
import io.venation.aeron.internal.repair.ParityLayout;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Contains what the receiving end of a line does for one image: it counts arrivals, requests gaps, and reports to the
 * sender.
 *
 * <p>The driver's receiver calls all methods except {@link #isReportDue}, which the conductor calls.
 */
final class ImageLine {
    private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long ROUND_TRIP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** After this much data, the next measurement of the round trip is early, so that the sender soon knows of a queue. */
    private static final int ROUND_TRIP_BYTES = 64 * 1024;
    /** A longer round trip is a forged or a belated answer. */
    private static final long LONGEST_ROUND_TRIP_NS = TimeUnit.SECONDS.toNanos(10);

    private final GuardedReceiveEndpoint endpoint;
    private final InetSocketAddress source;
    private final int streamId;
    private final int sessionId;
    private final int termBits;
    private final ByteBuffer nakBytes = ByteBuffer.allocateDirect(NakFlyweight.HEADER_LENGTH);
    private final NakFlyweight nak = new NakFlyweight(nakBytes);
    private final ByteBuffer statusBytes = ByteBuffer.allocateDirect(LineReport.END);
    private final StatusMessageFlyweight status = new StatusMessageFlyweight(statusBytes);
    private final Requester requester = this::request;

    private ImageGaps gaps;
    private ParityDecoder parity;
    private int firstTermId;
    /** From the last status message. */
    private long consumedPosition;

    private long arrivedBytes;
    private long arrivedNs;
    private long roundTripNs;
    private long measuredNs;
    private long measuredBytes;

    private long reportedPosition;
    private long reportedNs;

    ImageLine(
            final GuardedReceiveEndpoint endpoint,
            final InetSocketAddress source,
            final int streamId,
            final int sessionId,
            final int termLength) {
        this.endpoint = endpoint;
        this.source = source;
        this.streamId = streamId;
        this.sessionId = sessionId;
        termBits = LogBufferDescriptor.positionBitsToShift(termLength);
        nak.version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(HeaderFlyweight.HDR_TYPE_NAK)
                .frameLength(NakFlyweight.HEADER_LENGTH);
        nak.sessionId(sessionId).streamId(streamId);
    }

    /** Counts datagrams with the total length that they had on the line. */
    void onArrival(final int length, final int count, final long nowNs) {
        arrivedBytes += length + (long) count * LineReport.PACKET_OVERHEAD;
        arrivedNs = nowNs;
    }

    /**
     * Records the position of a datagram that has arrived, or was rebuilt.
     *
     * @param spanLength bytes of its frames in the term, 0 for a heartbeat.
     */
    void onData(final int termId, final int termOffset, final int spanLength, final long nowNs) {
        if (gaps == null) {
            return; // the image has not announced its first position
        }
        final long position = position(termId, termOffset);
        // A hostile heartbeat can be anywhere. An honest sender is at most a window and a padding ahead of the
        // subscriber.
        if (position - gaps.highestPosition() <= 1L << termBits && position - consumedPosition <= 2L << termBits) {
            gaps.onData(position, spanLength, nowNs, requester);
        }
    }

    /**
     * Keeps new datagrams, if the sender sends parity. Call this before {@link #onData}.
     *
     * @param count of the datagrams. If there are several, each is one frame.
     */
    void keep(
            final int termId,
            final int termOffset,
            final UnsafeBuffer datagrams,
            final int length,
            final int spanLength,
            final int count) {
        final long position = position(termId, termOffset);
        if (parity == null || gaps == null || position < gaps.highestPosition()) {
            return;
        }
        if (count == 1) {
            parity.add(position, datagrams, 0, length, spanLength);
            return;
        }
        for (int offset = 0; offset < length; ) {
            final int frameLength = BitUtil.align(
                    DataHeaderFlyweight.fragmentLength(datagrams, offset), FrameDescriptor.FRAME_ALIGNMENT);
            parity.add(position + offset, datagrams, offset, frameLength, frameLength);
            offset += frameLength;
        }
    }

    /**
     * Rebuilds a lost datagram from a parity datagram.
     *
     * @return the length of the {@link #rebuilt} datagram, see {@code ParityDecoder.rebuild}.
     */
    int rebuild(final int termId, final int termOffset, final UnsafeBuffer datagram, final int length) {
        if (parity == null) { // from now on, keep the datagrams
            parity = new ParityDecoder();
            return 0;
        }
        final int rebuiltLength = parity.rebuild(position(termId, termOffset), datagram, length);
        if (rebuiltLength > 0 && FrameDescriptor.frameType(datagram, 0) == ParityLayout.SHORT_TYPE) {
            final long position = parity.rebuiltPosition();
            rebuilt()
                    .sessionId(sessionId)
                    .streamId(streamId)
                    .termId(firstTermId + (int) (position >> termBits))
                    .termOffset((int) position & (1 << termBits) - 1);
        }
        return rebuiltLength;
    }

    DataHeaderFlyweight rebuilt() {
        return parity.rebuilt();
    }

    /** Requests gaps that are due. Returns whether the round trip should be measured. */
    boolean onTurn(final long nowNs) {
        if (gaps != null) {
            gaps.onTurn(nowNs, requester);
        }
        final long intervalNs =
                arrivedBytes - measuredBytes < ROUND_TRIP_BYTES ? ROUND_TRIP_INTERVAL_NS : REPORT_INTERVAL_NS;
        if (arrivedNs == 0 || nowNs - measuredNs < intervalNs) {
            return false;
        }
        measuredNs = nowNs;
        measuredBytes = arrivedBytes;
        return true;
    }

    /** Returns the last measured round trip, or 0. */
    long roundTripNs() {
        return roundTripNs;
    }

    void onRoundTrip(final long durationNs) {
        if (durationNs > 0 && durationNs <= LONGEST_ROUND_TRIP_NS) {
            roundTripNs = durationNs;
            if (gaps != null) {
                gaps.onRoundTrip(durationNs);
            }
        }
    }

    /** Returns a status message of Aeron with a {@link LineReport}. */
    ByteBuffer report(final ByteBuffer statusMessage) {
        statusBytes.clear().put(0, statusMessage, 0, LineReport.OFFSET);
        if (gaps == null) { // the first status message contains the position at which the image begins
            firstTermId = status.consumptionTermId();
            gaps = new ImageGaps(status.consumptionTermOffset());
        }
        consumedPosition = position(status.consumptionTermId(), status.consumptionTermOffset());
        gaps.onConsumed(consumedPosition);
        final long highestPosition = gaps.highestPosition();
        LineReport.write(
                status,
                arrivedBytes,
                arrivedNs,
                roundTripNs,
                firstTermId + (int) (highestPosition >>> termBits),
                (int) highestPosition & (1 << termBits) - 1,
                endpoint.receivesBatches() ? LineReport.FILLER : 0);
        return statusBytes;
    }

    /** Returns whether the driver should send a status message, because data has arrived since the last one. */
    boolean isReportDue(final long highestPosition, final long nowNs) {
        if (highestPosition == reportedPosition || nowNs - reportedNs < REPORT_INTERVAL_NS) {
            return false;
        }
        reportedPosition = highestPosition;
        reportedNs = nowNs;
        return true;
    }

    private long position(final int termId, final int termOffset) {
        return ((long) (termId - firstTermId) << termBits) + termOffset;
    }

    private void request(final long position, final long endPosition) {
        final int termLength = 1 << termBits;
        long begin = position;
        while (begin < endPosition) {
            final int termOffset = (int) begin & termLength - 1;
            final int length = (int) Math.min(endPosition - begin, termLength - termOffset);
            nak.termId(firstTermId + (int) (begin >>> termBits))
                    .termOffset(termOffset)
                    .length(length);
            endpoint.sendTo(nakBytes.clear(), source);
            begin += length;
        }
    }
}
