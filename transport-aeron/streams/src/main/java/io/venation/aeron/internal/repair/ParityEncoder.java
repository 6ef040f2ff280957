package io.venation.aeron.internal.repair;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;

/** Builds the parity datagrams of one stream. One thread: the driver's sender. Allocates nothing. */
public final class ParityEncoder {
    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;

    private final ByteBuffer bytes = ByteBuffer.allocateDirect(ParityLayout.DATA_OFFSET + ParityLayout.DATAGRAM_LIMIT);
    private final DataHeaderFlyweight parity = new DataHeaderFlyweight(bytes);
    private final DataHeaderFlyweight sum =
            new DataHeaderFlyweight(ByteBuffer.allocateDirect(ParityLayout.DATAGRAM_LIMIT));
    private int groupLength;
    private int count;
    private int length;
    private int lengths;
    private int spanLength;
    private boolean hasPadding;

    /** Creates an encoder without datagrams, see {@link #groupLength}. */
    public ParityEncoder(final int groupLength) {
        this.groupLength = groupLength;
    }

    /** Sets the number of datagrams for each parity datagram, 1..64. */
    public void groupLength(final int datagramCount) {
        groupLength = datagramCount;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns how many datagrams the group lacks. It is complete if the result is not positive. */
    public int room() {
        return groupLength - count;
    }

    /**
     * Adds the next datagram of the stream.
     *
     * @param offset         of the header of its first frame.
     * @param datagramLength bytes, up to {@link ParityLayout#DATAGRAM_LIMIT}.
     * @param datagramSpan   bytes that its frames fill in the term.
     */
    public void add(final DirectBuffer buffer, final int offset, final int datagramLength, final int datagramSpan) {
        if (count == 0) {
            parity.putBytes(0, buffer, offset, HEADER_LENGTH);
        }
        ParityLayout.xor(sum, buffer, offset, datagramLength);
        count++;
        length = Math.max(length, datagramLength);
        lengths ^= datagramLength;
        spanLength += datagramSpan;
        hasPadding |= buffer.getShort(offset + HeaderFlyweight.TYPE_FIELD_OFFSET) == HeaderFlyweight.HDR_TYPE_PAD
                || datagramSpan != datagramLength;
    }

    /**
     * Returns the parity of the group, which is valid until the next {@link #add}, and begins the next group. It has the short form,
     * unless the group has padding or reserved values, for which that form has no room.
     */
    public ByteBuffer finish() {
        final boolean isShort = !hasPadding && sum.reservedValue() == 0;
        final int omittedLength = isShort ? HEADER_LENGTH : 0;
        final int parityLength = ParityLayout.DATA_OFFSET + length - omittedLength;
        parity.version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(isShort ? ParityLayout.SHORT_TYPE : ParityLayout.TYPE)
                .frameLength(parityLength);
        parity.putShort(ParityLayout.COUNT_OFFSET, (short) count, LITTLE_ENDIAN);
        parity.putShort(ParityLayout.LENGTH_OFFSET, (short) lengths, LITTLE_ENDIAN);
        if (isShort) {
            parity.flags(sum.flags());
            parity.putShort(
                    ParityLayout.SPAN_OFFSET, (short) (spanLength / ParityLayout.SHORT_SPAN_UNIT), LITTLE_ENDIAN);
            parity.putShort(ParityLayout.SHORT_FRAME_LENGTH_OFFSET, (short) sum.frameLength(), LITTLE_ENDIAN);
        } else {
            parity.putInt(ParityLayout.SPAN_OFFSET, spanLength, LITTLE_ENDIAN);
        }
        parity.putBytes(ParityLayout.DATA_OFFSET, sum, omittedLength, length - omittedLength);
        sum.setMemory(0, length, (byte) 0);
        count = 0;
        length = 0;
        lengths = 0;
        spanLength = 0;
        hasPadding = false;
        return bytes.clear().limit(parityLength);
    }

    public void free() {
        BufferUtil.free(bytes);
        BufferUtil.free(sum);
    }
}
