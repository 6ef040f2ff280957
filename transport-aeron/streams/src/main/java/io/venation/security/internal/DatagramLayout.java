package io.venation.security.internal;

/**
 * Lays out an encrypted datagram. The first 12 bytes are the nonce, so the tag protects them too.
 *
 * <pre>
 *   0  +-------------------------------+
 *      |       key number (u32)        |
 *   4  +-------------------------------+-------------------------------+
 *      |  counter (u64): 41 bits select the key of the chain, 23 count its datagrams
 *  12  +---------------------------------------------------------------+
 *      |  datagram of Aeron, encrypted with AES-256-GCM               ...
 *   n  +---------------------------------------------------------------+
 *      |                        tag (16 bytes)                         |
 *      +---------------------------------------------------------------+
 * </pre>
 */
public final class DatagramLayout {
    static final int KEY_NUMBER_OFFSET = 0;
    static final int COUNTER_OFFSET = 4;
    static final int NONCE_LENGTH = 12;
    static final int TAG_LENGTH = 16;
    /** Bytes that encryption adds to a datagram. */
    public static final int OVERHEAD = NONCE_LENGTH + TAG_LENGTH;

    /** A key serves 2²³ datagrams, the limit of RFC 9001 for AES-GCM. */
    static final int KEY_BITS = 23;

    public static final int KEY_LENGTH = 32;

    /** No UDP datagram is longer. */
    public static final int DATAGRAM_LIMIT = 65_536;

    private DatagramLayout() {}

    /** Returns the lower bits of a counter, which count the datagrams of its key. */
    static int numberInKey(final long counter) {
        return (int) counter & ((1 << KEY_BITS) - 1);
    }

    /** Returns how many counters from this one on belong to the same key. */
    static int countersLeft(final long counter) {
        return (1 << KEY_BITS) - numberInKey(counter);
    }
}
