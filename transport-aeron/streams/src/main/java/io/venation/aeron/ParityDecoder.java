package io.venation.aeron;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Rebuilds lost datagrams of one image. It keeps a copy of the last datagrams, because Aeron's subscribers may already
 * have released them. One thread: the driver's receiver.
 */
final class ParityDecoder {
    private static final int DATAGRAMS = 128;

    private final long[] positions = new long[DATAGRAMS];
    private final UnsafeBuffer[] datagrams = new UnsafeBuffer[DATAGRAMS];
    private final int[] lengths = new int[DATAGRAMS];
    private final int[] spanLengths = new int[DATAGRAMS];
    private int count;

    /** Keeps a datagram that is new, and fills a number of bytes in the term. */
    void add(final long position, final DirectBuffer datagram, final int length, final int spanLength) {
        if (length > ParityLayout.DATAGRAM_LIMIT) {
            return;
        }
        final int index = count++ & DATAGRAMS - 1;
        if (datagrams[index] == null || datagrams[index].capacity() < length) {
            datagrams[index] = new UnsafeBuffer(new byte[length]);
        }
        datagrams[index].putBytes(0, datagram, 0, length);
        positions[index] = position;
        lengths[index] = length;
        spanLengths[index] = spanLength;
    }

    /**
     * Rebuilds the missing datagram of a group.
     *
     * @param position of the group.
     * @param parity   the parity datagram, which this method changes.
     * @param length   of the parity datagram.
     * @return the length of the rebuilt datagram, which starts at {@link ParityLayout#DATA_OFFSET} in the parity; 0 if
     *     not exactly one is missing, or the parity is malformed.
     */
    int rebuild(final long position, final UnsafeBuffer parity, final int length) {
        int missingSpan = parity.getInt(ParityLayout.SPAN_OFFSET);
        final long end = position + missingSpan;
        final int missing = (parity.getShort(ParityLayout.COUNT_OFFSET) & 0xffff) - 1;
        int found = 0;
        int rebuiltLength = parity.getShort(ParityLayout.LENGTH_OFFSET) & 0xffff;
        for (int i = Math.max(0, count - DATAGRAMS); i < count; i++) {
            final int index = i & DATAGRAMS - 1;
            if (positions[index] >= position && positions[index] < end) {
                if (ParityLayout.DATA_OFFSET + lengths[index] > length || ++found > missing) {
                    return 0;
                }
                missingSpan -= spanLengths[index];
                rebuiltLength ^= lengths[index];
                ParityEncoder.xor(parity, ParityLayout.DATA_OFFSET, datagrams[index], 0, lengths[index]);
                lengths[index] = 0; // each datagram has one parity; more of them must not cause this work again
            }
        }
        // The sender may have repeated two datagrams as one, and then the count says nothing.
        return found == missing && rebuiltLength == missingSpan && ParityLayout.DATA_OFFSET + rebuiltLength <= length
                ? rebuiltLength
                : 0;
    }
}
