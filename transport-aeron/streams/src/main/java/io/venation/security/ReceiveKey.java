package io.venation.security;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decrypts the datagrams that arrive under one key number. It accepts the current key of the chain, the one before,
 * for datagrams that are late, and {@value #NEXT_LIMIT} keys after it, with which it moves on.
 *
 * <p>One thread: the driver's sender or its receiver.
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

    boolean isForSender() {
        return isForSender;
    }

    /**
     * Decrypts a datagram.
     *
     * @param datagram direct and little-endian.
     * @param length   of the contents.
     * @param contents direct; receives them from index 0 on.
     * @return false if the datagram is forged, repeated or too old.
     */
    boolean decrypt(final ByteBuffer datagram, final int length, final ByteBuffer contents) {
        final long counter = datagram.getLong(DatagramLayout.COUNTER_OFFSET);
        final ChainKey key = key(counter >>> DatagramLayout.KEY_BITS);
        if (key == null || !key.cipher().decrypt(datagram, length, contents)) {
            return false;
        }
        while (current.index() < key.index()) {
            moveOn();
        }
        final ReplayWindow window = key == current ? currentWindow : previousWindow;
        return window.add((int) counter & (1 << DatagramLayout.KEY_BITS) - 1);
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
    PeerAddress source(final InetSocketAddress address) {
        if (source == null || !source.equals(address)) {
            source = new PeerAddress(address, peer);
        }
        return source;
    }
}
