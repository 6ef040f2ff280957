package io.venation.security.internal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decrypts the datagrams that arrive under one key number. It accepts the current key of the chain, the one before,
 * for datagrams that are late, and {@value #NEXT_LIMIT} keys after it, with which it moves on.
 *
 * <p>The driver's sender or its receiver uses a key. Both can use that of a peer's answers, if they arrive at different sockets.
 */
final class ReceiveKey {
    /**
     * A sender takes a new key each hour, also while a firewall drops its datagrams. A TLS handshake replaces the chain
     * after a day.
     */
    private static final int NEXT_LIMIT = 24;

    private final DatagramPeer peer;
    private final boolean isForSender;

    private ChainKey previous;
    private ChainKey current;
    /** The keys after the current one, up to the last that a datagram has named. */
    private final List<ChainKey> next = new ArrayList<>(NEXT_LIMIT);

    private ReplayWindow previousWindow = new ReplayWindow();
    private ReplayWindow currentWindow = new ReplayWindow();

    private PeerAddress source;

    /**
     * Creates a key that has received nothing.
     *
     * @param peer        that sends under the key.
     * @param isForSender whether sending endpoints receive under the key, else receiving endpoints do.
     * @param first       32 bytes, the first key of the chain.
     */
    ReceiveKey(final DatagramPeer peer, final boolean isForSender, final byte[] first) {
        this.peer = peer;
        this.isForSender = isForSender;
        current = ChainKey.first(first);
    }

    DatagramPeer peer() {
        return peer;
    }

    boolean isForSender() {
        return isForSender;
    }

    /**
     * Decrypts adjacent datagrams of one length, as far as they are genuine and new, and have consecutive counters of one key.
     *
     * @param datagrams direct and little-endian.
     * @param length    of the contents of each datagram.
     * @param contents  direct; receives them without gaps.
     * @return the number of accepted datagrams; 0 if the first is forged, repeated or too old.
     */
    synchronized int decrypt(
            final ByteBuffer datagrams,
            final int offset,
            final int length,
            final int count,
            final ByteBuffer contents,
            final int contentsOffset) {
        final long counter = datagrams.getLong(offset + DatagramLayout.COUNTER_OFFSET);
        final ChainKey key = key(counter >>> DatagramLayout.KEY_BITS);
        if (key == null) {
            return 0;
        }
        final int first = DatagramLayout.numberInKey(counter);
        final ReplayWindow known = key == current ? currentWindow : key == previous ? previousWindow : null;
        final int keyCount = Math.min(count, DatagramLayout.countersLeft(counter));
        // A replayed batch must not be decrypted again for each of its datagrams.
        final int newCount = known == null ? keyCount : known.newCount(first, keyCount);
        final int genuineCount =
                newCount == 0 ? 0 : key.cipher().decrypt(datagrams, offset, length, newCount, contents, contentsOffset);
        if (genuineCount == 0) {
            return 0;
        }
        while (current.index() < key.index()) {
            moveOn();
        }
        final ReplayWindow window = key == current ? currentWindow : previousWindow;
        for (int i = 0; i < genuineCount; i++) {
            window.add(first + i);
        }
        return genuineCount;
    }

    /** Returns a key of the chain, or null if it is too old or too far ahead. */
    private ChainKey key(final long index) {
        final long step = index - current.index();
        if (step <= 0) {
            return step == 0 ? current : step == -1 ? previous : null;
        }
        if (step > NEXT_LIMIT) {
            return null;
        }
        while (next.size() < step) {
            next.add((next.isEmpty() ? current : next.getLast()).next());
        }
        return next.get((int) step - 1);
    }

    private void moveOn() {
        if (previous != null) { // a peer can move on with each datagram, faster than the garbage collector frees keys
            previous.cipher().free();
        }
        previous = current;
        current = next.removeFirst();
        final ReplayWindow free = previousWindow;
        previousWindow = currentWindow;
        currentWindow = free;
        free.clear();
    }

    /** Returns the address of a datagram that {@link #decrypt} has accepted, with its peer. */
    synchronized PeerAddress source(final InetSocketAddress address) {
        if (source == null || !source.equals(address)) {
            source = new PeerAddress(address, peer);
        }
        return source;
    }
}
