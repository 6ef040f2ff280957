package io.venation.security.internal;

import java.nio.ByteBuffer;

/**
 * Encrypts the datagrams of the sending or of the receiving endpoints of a driver to one peer. Each kind of endpoint
 * has its own key, because both count their datagrams from 0.
 *
 * <p>One thread: the driver's sender or its receiver.
 */
final class SendKey {
    private final int number;
    private final long lifeNs;
    private ChainKey key;
    private long counter;
    private long startNs;

    /**
     * Creates the first key of a chain.
     *
     * @param number chosen by the peer.
     * @param first  32 bytes.
     * @param lifeNs time after which the next key of the chain applies.
     */
    SendKey(final int number, final byte[] first, final long lifeNs) {
        this.number = number;
        this.lifeNs = lifeNs;
        key = ChainKey.first(first);
    }

    /**
     * Encrypts adjacent contents of one length into adjacent datagrams.
     *
     * @param contents  direct.
     * @param datagrams direct and little-endian.
     */
    void encrypt(
            final ByteBuffer contents,
            final int contentsOffset,
            final int length,
            final int count,
            final ByteBuffer datagrams,
            final int offset,
            final long nowNs) {
        for (int done = 0; done < count; ) {
            final int runOffset = offset + done * (length + DatagramLayout.OVERHEAD);
            final long first = nextCounter(nowNs);
            final int runCount = Math.min(count - done, DatagramLayout.countersLeft(first));
            counter = first + runCount;
            datagrams.putInt(runOffset + DatagramLayout.KEY_NUMBER_OFFSET, number);
            datagrams.putLong(runOffset + DatagramLayout.COUNTER_OFFSET, first);
            key.cipher().encrypt(contents, contentsOffset + done * length, length, runCount, datagrams, runOffset);
            done += runCount;
        }
    }

    /** Returns the counter of the next datagram, and changes the key if it is time. */
    long nextCounter(final long nowNs) {
        if (counter == 0) {
            startNs = nowNs;
        }
        final long nextKeyCounter = key.index() + 1 << DatagramLayout.KEY_BITS;
        if (counter == nextKeyCounter || nowNs - startNs >= lifeNs) {
            key = key.next();
            counter = nextKeyCounter;
            startNs = nowNs;
        }
        return counter++;
    }
}
