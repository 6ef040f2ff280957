package io.venation.aeron.internal.receive;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.PeerAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records which bytes of one image have arrived, and finds the part of a datagram that Aeron may write.
 *
 * <p>Frames are verified and used in the term buffer. Aeron writes each datagram whose first four bytes in the term are
 * zero, so a datagram that starts inside a received frame could change that frame after its verification. If a frame is
 * longer than its datagram, a later datagram could fill in the rest. {@link #newLength} detects both.
 *
 * <p>A ring of bits over four terms has one bit per 32 bytes. Aeron accepts a datagram that starts in the window, which
 * is half a term long, and padding can be a term long. When data arrives, the bits two terms ahead are cleared.
 *
 * <pre>
 * consumed        │ window: a bit says whether 32 bytes have been received │ clear
 * ────────────────┼──────────────────────────── highest ───────────────────┼──────► position
 * </pre>
 *
 * <p>One thread: the driver's receiver. Allocates nothing after the first datagram of each source.
 */
final class ImageGuard {
    /** The datagram violates Aeron's protocol. */
    static final int MALFORMED = -1;

    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int UNIT_BITS = 5;
    private static final int TERMS = 4;

    private final InetSocketAddress source;
    private final ImageLine line;
    private final int termLength;
    private final int termBits;
    private final long[] received;

    /** By destination of the subscription: the source of the last encrypted datagram. */
    private InetSocketAddress[] lastSources = {};

    private boolean isStarted;
    private boolean isSenderAhead;
    private int firstTermId;
    private long highestPosition;
    private long lastPosition;
    private long beginPosition;
    private long endPosition;

    /**
     * Creates a guard for an image that has received nothing.
     *
     * @param source     address that announced the image.
     * @param line       to the source, or null if Aeron's own repair suffices.
     * @param termLength bytes, a power of two of at least 64 KiB.
     */
    ImageGuard(final InetSocketAddress source, final ImageLine line, final int termLength) {
        this.source = source;
        this.line = line;
        this.termLength = termLength;
        termBits = Integer.numberOfTrailingZeros(termLength);
        received = new long[(int) ((long) TERMS * termLength >>> UNIT_BITS + 6)];
    }

    /**
     * Returns whether datagrams from an address belong to this image. If they are encrypted, the peer decides. Others can
     * copy a datagram, and send it from their address before the original arrives.
     */
    boolean isFrom(final InetSocketAddress address) {
        final DatagramPeer peer = peer();
        return peer == null
                ? PeerAddress.peer(address) == null && source.equals(address)
                : peer.sharesStreams(PeerAddress.peer(address));
    }

    /** Records the source of an encrypted datagram of this image. */
    void onSource(final int transportIndex, final InetSocketAddress address) {
        if (transportIndex >= lastSources.length) {
            lastSources = Arrays.copyOf(lastSources, transportIndex + 1);
        }
        lastSources[transportIndex] = address;
    }

    /** Returns the last recorded source if it differs from an address, otherwise null. */
    InetSocketAddress otherSource(final int transportIndex, final InetSocketAddress address) {
        final InetSocketAddress last = transportIndex < lastSources.length ? lastSources[transportIndex] : null;
        return address.equals(last) ? null : last;
    }

    /** Returns the peer that sends the image, or null if it is not encrypted. */
    DatagramPeer peer() {
        return PeerAddress.peer(source);
    }

    /** Returns the line to the source, or null if Aeron's own repair suffices. */
    ImageLine line() {
        return line;
    }

    /** Returns how many bytes of the term the part that {@link #newLength} returned fills, with padding. */
    int spanLength() {
        return (int) (endPosition - beginPosition);
    }

    /**
     * Checks a datagram of one or more frames. The last frame can be padding.
     *
     * @param datagram starts with the header of its first frame.
     * @param length   bytes that have arrived, at least a header.
     * @return the length of the whole frames at the start of the datagram that are new; 0 if the first frame overlaps
     *     received data; {@link #MALFORMED} if the lengths or positions of the frames are inconsistent.
     */
    int newLength(final UnsafeBuffer datagram, final int length) {
        final int sessionId = DataHeaderFlyweight.sessionId(datagram, 0);
        final int streamId = DataHeaderFlyweight.streamId(datagram, 0);
        final int termId = DataHeaderFlyweight.termId(datagram, 0);
        int termOffset = DataHeaderFlyweight.termOffset(datagram, 0);
        if (termOffset < 0 || termOffset >= termLength || (termOffset & FrameDescriptor.FRAME_ALIGNMENT - 1) != 0) {
            return MALFORMED;
        }
        if (!isStarted) {
            firstTermId = termId;
        }
        beginPosition = position(termId, termOffset);
        endPosition = beginPosition;
        int offset = 0;
        while (offset < length) {
            if (length - offset < HEADER_LENGTH
                    || DataHeaderFlyweight.termOffset(datagram, offset) != termOffset
                    || DataHeaderFlyweight.termId(datagram, offset) != termId
                    || DataHeaderFlyweight.sessionId(datagram, offset) != sessionId
                    || DataHeaderFlyweight.streamId(datagram, offset) != streamId) {
                return MALFORMED;
            }
            final int frameLength = DataHeaderFlyweight.fragmentLength(datagram, offset);
            if (frameLength < HEADER_LENGTH || frameLength > termLength - termOffset) {
                return MALFORMED;
            }
            final int alignedLength = BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
            final boolean isPadding = FrameDescriptor.isPaddingFrame(datagram, offset);
            if (isPadding ? length - offset != HEADER_LENGTH : length - offset < alignedLength) {
                return MALFORMED;
            }
            if (!isMissing(endPosition, alignedLength)) {
                return offset;
            }
            endPosition += alignedLength;
            termOffset += alignedLength;
            offset += isPadding ? HEADER_LENGTH : alignedLength;
        }
        return offset;
    }

    /** Records that Aeron has written the part that the last call of {@link #newLength} returned. */
    void received() {
        if (!isStarted) {
            isStarted = true;
            highestPosition = beginPosition;
        }
        if (endPosition > highestPosition) {
            final long ahead = (TERMS / 2L) << termBits;
            mark(highestPosition + ahead, endPosition + ahead, false);
            highestPosition = endPosition;
        }
        mark(beginPosition, endPosition, true);
        lastPosition = beginPosition;
    }

    /**
     * Returns whether a heartbeat is at the end of the received data. A sender that is further ahead must not keep the image alive,
     * because it may no longer have the missing data.
     */
    boolean hasReached(final DataHeaderFlyweight heartbeat) {
        return isStarted && position(heartbeat.termId(), heartbeat.termOffset()) == highestPosition;
    }

    /** Returns whether a position follows all received data. */
    boolean isAhead(final int termId, final int termOffset) {
        return isStarted && position(termId, termOffset) >= highestPosition;
    }

    /** Records a heartbeat that is beyond both the window and the received data. */
    void onSenderAhead() {
        isSenderAhead = true;
    }

    /**
     * Finds the part of a window that follows the received data. Returns it only once after {@link #onSenderAhead}.
     *
     * @param termId       of the beginning of the window.
     * @param termOffset   of the beginning of the window.
     * @param windowLength bytes.
     * @param missing      receives the term, offset and length of the part. It does not cross the end of a term.
     * @return whether there is such a part.
     */
    boolean takeMissingEnd(final int termId, final int termOffset, final int windowLength, final NakFlyweight missing) {
        if (!isSenderAhead) {
            return false;
        }
        isSenderAhead = false;
        final long windowPosition = position(termId, termOffset);
        final long position = isStarted ? Math.max(windowPosition, highestPosition) : windowPosition;
        final int offset = (int) position & termLength - 1;
        final long length = Math.min(windowPosition + windowLength - position, termLength - offset);
        missing.termId(firstTermId + (int) (position >> termBits))
                .termOffset(offset)
                .length((int) length);
        return length > 0;
    }

    /** Writes the position of the last received datagram into a header. That position was in the window. */
    void writeLastPosition(final DataHeaderFlyweight header) {
        header.termId(firstTermId + (int) (lastPosition >> termBits)).termOffset((int) lastPosition & termLength - 1);
    }

    private long position(final int termId, final int termOffset) {
        return ((long) (termId - firstTermId) << termBits) + termOffset;
    }

    private boolean isMissing(final long position, final int length) {
        final long end = position + length >> UNIT_BITS;
        long unit = position >> UNIT_BITS;
        while (unit < end) {
            final int count = unitsInWord(unit, end);
            if ((received[word(unit)] & mask(unit, count)) != 0) {
                return false;
            }
            unit += count;
        }
        return true;
    }

    private void mark(final long position, final long limit, final boolean isReceived) {
        final long end = limit >> UNIT_BITS;
        long unit = position >> UNIT_BITS;
        while (unit < end) {
            final int count = unitsInWord(unit, end);
            final long mask = mask(unit, count);
            final int word = word(unit);
            received[word] = isReceived ? received[word] | mask : received[word] & ~mask;
            unit += count;
        }
    }

    private static int unitsInWord(final long unit, final long end) {
        return (int) Math.min(Long.SIZE - (unit & Long.SIZE - 1), end - unit);
    }

    private static long mask(final long unit, final int count) {
        return -1L >>> Long.SIZE - count << (int) unit;
    }

    private int word(final long unit) {
        return (int) (unit >> 6) & received.length - 1;
    }
}
