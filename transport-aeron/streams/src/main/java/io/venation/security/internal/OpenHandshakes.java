package io.venation.security.internal;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2LongCounterMap;

/**
 * Limits the connections whose other end has not proved that it is a trusted node. At the limit, the address with the most
 * connections loses one: the oldest that has sent nothing, or else its oldest. So many clients behind one address can connect at the
 * same time. The last address of a trusted node has an allowance, so strangers with many addresses cannot lock it out.
 * Thread-safe.
 */
public final class OpenHandshakes {
    public static final int LIMIT = 64;
    static final long LIFE_NS = TimeUnit.SECONDS.toNanos(5);

    /** Number of connections that do not count against the last address of a trusted node. */
    private static final int KNOWN_ALLOWANCE = 4;

    /** An open handshake. */
    static final class Handshake {
        private final Socket socket;
        private final long source;
        private final long startNs;
        private int allowance;
        private volatile boolean isActive;

        private Handshake(final Socket socket, final long startNs) {
            this.socket = socket;
            this.source = source(socket.getInetAddress());
            this.startNs = startNs;
        }

        /** Records whether the other end is sending a handshake. */
        void isActive(final boolean active) {
            isActive = active;
        }
    }

    /** In the order of their start. */
    private final List<Handshake> open = new ArrayList<>();

    private final Long2LongCounterMap counts = new Long2LongCounterMap(0);

    /** By name of a trusted node: the address from which it has last connected. */
    private final Map<String, Long> known = new HashMap<>();

    /**
     * Returns an IPv4 address, or the first half of an IPv6 address. That half identifies a network, and one machine has all
     * addresses in it.
     */
    private static long source(final InetAddress address) {
        final ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return bytes.capacity() < Long.BYTES ? bytes.getInt() : bytes.getLong();
    }

    synchronized Handshake add(final Socket socket, final long nowNs) {
        final Handshake added = new Handshake(socket, nowNs);
        added.allowance = known.containsValue(added.source) ? KNOWN_ALLOWANCE : 0;
        counts.incrementAndGet(added.source);
        if (open.size() == LIMIT) {
            close(open.stream()
                    .max(Comparator.<Handshake>comparingLong(
                                    handshake -> counts.get(handshake.source) - handshake.allowance)
                            .thenComparing(handshake -> !handshake.isActive))
                    .orElseThrow());
        }
        open.add(added);
        return added;
    }

    private void close(final Handshake handshake) {
        remove(handshake);
        CloseHelper.quietClose(handshake.socket);
    }

    synchronized void remove(final Handshake handshake) {
        if (open.remove(handshake)) {
            counts.decrementAndGet(handshake.source);
        }
    }

    /** Records the address of a handshake as that of a trusted node. */
    synchronized void remember(final Handshake handshake, final String node) {
        known.put(node, handshake.source);
    }

    synchronized void closeOld(final long nowNs) {
        while (!open.isEmpty() && nowNs - open.getFirst().startNs >= LIFE_NS) {
            close(open.getFirst());
        }
    }

    synchronized int count() {
        return open.size();
    }
}
