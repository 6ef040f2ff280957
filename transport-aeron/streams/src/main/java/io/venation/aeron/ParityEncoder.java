package io.venation.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Builds the parity datagrams of one stream. One thread: the driver's sender. Allocates when a datagram is longer. */
final class ParityEncoder {
    private final int groupLength;
    private final DataHeaderFlyweight header = new DataHeaderFlyweight();
    private ByteBuffer bytes = ByteBuffer.allocateDirect(ParityLayout.DATA_OFFSET + ChannelProfile.NETWORK_MTU);
    private UnsafeBuffer parity = new UnsafeBuffer(bytes);
    private int count;
    private int length;
    private int lengths;
    private int spanLength;

    /**
     * Creates an encoder without datagrams.
     *
     * @param groupLength datagrams for each parity datagram, 1..64.
     */
    ParityEncoder(final int groupLength) {
        this.groupLength = groupLength;
    }

    boolean isEmpty() {
        return count == 0;
    }

    boolean isComplete() {
        return count >= groupLength;
    }

    /**
     * Adds the next datagram of the stream.
     *
     * @param datagram       starts with the header of its first frame.
     * @param datagramLength bytes.
     * @param datagramSpan   bytes that its frames fill in the term.
     */
    void add(final DirectBuffer datagram, final int datagramLength, final int datagramSpan) {
        if (ParityLayout.DATA_OFFSET + datagramLength > bytes.capacity()) {
            final ByteBuffer longer = ByteBuffer.allocateDirect(ParityLayout.DATA_OFFSET + datagramLength);
            longer.put(bytes.clear()).clear();
            bytes = longer;
            parity = new UnsafeBuffer(longer);
        }
        if (count == 0) {
            parity.putBytes(0, datagram, 0, DataHeaderFlyweight.HEADER_LENGTH);
        }
        xor(parity, ParityLayout.DATA_OFFSET, datagram, 0, datagramLength);
        count++;
        length = Math.max(length, datagramLength);
        lengths ^= datagramLength;
        spanLength += datagramSpan;
    }

    /** Returns the parity of the group. Send it, and then call {@link #reset()}. */
    ByteBuffer finish() {
        header.wrap(parity);
        header.headerType(ParityLayout.TYPE).frameLength(ParityLayout.DATA_OFFSET + length);
        header.version(HeaderFlyweight.CURRENT_VERSION);
        parity.putShort(ParityLayout.COUNT_OFFSET, (short) count);
        parity.putShort(ParityLayout.LENGTH_OFFSET, (short) lengths);
        parity.putInt(ParityLayout.SPAN_OFFSET, spanLength);
        return bytes.clear().limit(ParityLayout.DATA_OFFSET + length);
    }

    /** Begins the next group. */
    void reset() {
        parity.setMemory(ParityLayout.DATA_OFFSET, length, (byte) 0);
        count = 0;
        length = 0;
        lengths = 0;
        spanLength = 0;
    }

    /** Combines bytes of a source into a target. */
    static void xor(
            final UnsafeBuffer target,
            final int targetOffset,
            final DirectBuffer source,
            final int sourceOffset,
            final int length) {
        int i = 0;
        for (; i <= length - Long.BYTES; i += Long.BYTES) {
            target.putLong(targetOffset + i, target.getLong(targetOffset + i) ^ source.getLong(sourceOffset + i));
        }
        for (; i < length; i++) {
            target.putByte(
                    targetOffset + i, (byte) (target.getByte(targetOffset + i) ^ source.getByte(sourceOffset + i)));
        }
    }
}
