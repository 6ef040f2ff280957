package io.venation.aeron;

import io.aeron.protocol.DataHeaderFlyweight;

/**
 * Lays out a parity datagram: the XOR of consecutive datagrams of one stream. With it, the receiver rebuilds one lost
 * datagram of the group without a round trip. Aeron ignores the type of the frame.
 *
 * <pre>
 *   0  +---------------------------------------------------------------+
 *      |  header of an Aeron data frame, type {@link #TYPE},                  |
 *      |  with the position of the first datagram of the group         |
 *  24  +-------------------------------+-------------------------------+
 *      |      datagrams (u16)          |   XOR of their lengths (u16)  |
 *  28  +-------------------------------+-------------------------------+
 *      |              bytes of the term that they fill                 |
 *  32  +---------------------------------------------------------------+
 *      |  XOR of the datagrams, as long as the longest                ...
 * </pre>
 */
final class ParityLayout {
    /** Aeron keeps this type for extensions. */
    static final int TYPE = 0xffff;

    static final int COUNT_OFFSET = DataHeaderFlyweight.RESERVED_VALUE_OFFSET;
    static final int LENGTH_OFFSET = COUNT_OFFSET + 2;
    static final int SPAN_OFFSET = COUNT_OFFSET + 4;
    /** Longer datagrams are not rebuilt, because a receiver keeps copies of the last ones of each image. */
    static final int DATAGRAM_LIMIT = 2_048;

    static final int DATA_OFFSET = DataHeaderFlyweight.HEADER_LENGTH;

    private ParityLayout() {}
}
