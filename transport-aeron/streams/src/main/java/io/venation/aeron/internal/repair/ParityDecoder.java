package io.venation.aeron.internal.repair;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Rebuilds lost datagrams of one image. It keeps a copy of the last datagrams, because Aeron's subscribers may already
 * have released them. One thread: the driver's receiver.
 */
public final class ParityDecoder {
    private static final int DATAGRAMS = 128;
    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;

    private final long[] positions = new long[DATAGRAMS];
    private final UnsafeBuffer[] datagrams = new UnsafeBuffer[DATAGRAMS];
    private final int[] lengths = new int[DATAGRAMS];
    private final int[] spanLengths = new int[DATAGRAMS];
    private final DataHeaderFlyweight rebuilt =
            new DataHeaderFlyweight(ByteBuffer.allocate(ParityLayout.DATAGRAM_LIMIT));
    /** The kept datagrams have the numbers between these two, and ascending positions. */
    private long firstNumber;

    private long endNumber;
    private long rebuiltPosition;

    /**
     * Keeps a datagram that follows all earlier ones, and fills a number of bytes in the term. A repair must not be kept, because the sender
     * can divide its frames in another way than before.
     */
    public void add(
            final long position, final DirectBuffer buffer, final int offset, final int length, final int spanLength) {
        if (length > ParityLayout.DATAGRAM_LIMIT) {
            return;
        }
        final int index = index(endNumber++);
        firstNumber = Math.max(firstNumber, endNumber - DATAGRAMS);
        if (datagrams[index] == null || datagrams[index].capacity() < length) {
            datagrams[index] = new UnsafeBuffer(new byte[length]);
        }
        datagrams[index].putBytes(0, buffer, offset, length);
        positions[index] = position;
        lengths[index] = length;
        spanLengths[index] = spanLength;
    }

    private static int index(final long number) {
        return (int) number & (DATAGRAMS - 1);
    }

    /**
     * Rebuilds the missing datagram of a group. Each kept datagram serves one parity, so a sender cannot cause this work again.
     *
     * @param position of the group.
     * @param parity   the parity datagram, in either form.
     * @param length   of the parity datagram, at least a header.
     * @return the length of the {@link #rebuilt} datagram; 0 if not exactly one is missing, or the parity is malformed.
     */
    public int rebuild(final long position, final UnsafeBuffer parity, final int length) {
        final boolean isShort = FrameDescriptor.frameType(parity, 0) == ParityLayout.SHORT_TYPE;
        final int sumLength = isShort ? length : length - ParityLayout.DATA_OFFSET;
        int missingSpan = isShort
                ? field(parity, ParityLayout.SPAN_OFFSET) * ParityLayout.SHORT_SPAN_UNIT
                : parity.getInt(ParityLayout.SPAN_OFFSET, LITTLE_ENDIAN);
        int rebuiltLength = field(parity, ParityLayout.LENGTH_OFFSET);
        final long endPosition = position + missingSpan;
        while (firstNumber < endNumber && positions[index(firstNumber)] < position) {
            firstNumber++;
        }
        final long groupNumber = firstNumber;
        int longest = 0;
        rebuiltPosition = position;
        for (; firstNumber < endNumber && positions[index(firstNumber)] < endPosition; firstNumber++) {
            final int index = index(firstNumber);
            rebuiltPosition += positions[index] == rebuiltPosition ? spanLengths[index] : 0;
            missingSpan -= spanLengths[index];
            rebuiltLength ^= lengths[index];
            longest = Math.max(longest, lengths[index]);
        }
        if (firstNumber - groupNumber != field(parity, ParityLayout.COUNT_OFFSET) - 1
                || rebuiltLength != missingSpan
                || rebuiltLength < HEADER_LENGTH
                || Math.max(rebuiltLength, longest) > Math.min(sumLength, rebuilt.capacity())) {
            return 0;
        }
        combine(parity, isShort, groupNumber, rebuiltLength);
        return rebuiltLength;
    }

    private void combine(final UnsafeBuffer parity, final boolean isShort, final long groupNumber, final int length) {
        rebuilt.putBytes(0, parity, isShort ? 0 : ParityLayout.DATA_OFFSET, length);
        if (isShort) {
            rebuilt.reservedValue(0).frameLength(field(parity, ParityLayout.SHORT_FRAME_LENGTH_OFFSET));
        }
        for (long number = groupNumber; number < firstNumber; number++) {
            ParityLayout.xor(rebuilt, datagrams[index(number)], 0, Math.min(length, lengths[index(number)]));
        }
        if (isShort) {
            rebuilt.version(HeaderFlyweight.CURRENT_VERSION).headerType(HeaderFlyweight.HDR_TYPE_DATA);
        }
    }

    private static int field(final UnsafeBuffer parity, final int offset) {
        return Short.toUnsignedInt(parity.getShort(offset, LITTLE_ENDIAN));
    }

    /** Returns the last rebuilt datagram. After a short parity, the caller must write its ids and its position. */
    public DataHeaderFlyweight rebuilt() {
        return rebuilt;
    }

    public long rebuiltPosition() {
        return rebuiltPosition;
    }
}
