package io.venation.aeron.internal.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.concurrent.NanoClock;

/**
 * Applies {@link LocalUsers} to the peers of one UDP socket without keys. UDP has no connections, so another user can take the port of a
 * peer that has ended. The filter therefore repeats the lookup in each turn that sends to a peer or begins its stream. Such a user never
 * learns the random ids of a running stream, so the lookup for received data is valid for {@link #VALID_NS}.
 *
 * <p>One thread. It allocates only for a new peer.
 */
public final class PeerFilter {
    static final long VALID_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Most lookups within {@link #VALID_NS} for peers that are not admitted. A flood thus cannot displace the others. */
    static final int LOOKUP_LIMIT = 64;

    private static final int PEER_LIMIT = 1_024;
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(10);

    private static final class Peer {
        final InetSocketAddress address;
        final IntSupplier owner;
        long checkedNs;
        /** Whether the last owner that a lookup has found is admitted. */
        boolean isAdmitted;
        /** The lookups in a row that have found no socket. */
        long missCount;

        Peer(final InetSocketAddress address, final IntSupplier owner) {
            this.address = address;
            this.owner = owner;
        }
    }

    private final LocalUsers users;
    private final DatagramChannel socket;
    private final boolean isLoopbackOnly;
    private final NanoClock clock;
    private final Map<InetSocketAddress, Peer> peers = new HashMap<>();
    private Peer last;
    private long periodNs;
    private int lookupCount;

    /**
     * Creates a filter that knows no peer.
     *
     * @param isLoopbackOnly whether to refuse other addresses. Any user can send to loopback from another address of this machine.
     * @param clock          cached by the thread.
     */
    public PeerFilter(
            final LocalUsers users, final DatagramChannel socket, final boolean isLoopbackOnly, final NanoClock clock) {
        this.users = users;
        this.socket = socket;
        this.isLoopbackOnly = isLoopbackOnly;
        this.clock = clock;
        periodNs = clock.nanoTime();
    }

    /** Returns whether a datagram may continue a stream. The last ones of a peer can arrive after it has closed its socket. */
    public boolean mayContinue(final InetSocketAddress source) {
        return admits(source, false, true);
    }

    /** Returns whether a datagram may begin a stream. */
    public boolean mayBegin(final InetSocketAddress source) {
        return admits(source, true, true);
    }

    /** Returns whether a datagram may go to an address. */
    public boolean maySend(final InetSocketAddress destination) {
        return destination.isUnresolved() || admits(destination, true, false);
    }

    private boolean admits(final InetSocketAddress address, final boolean needsSocket, final boolean hasSent) {
        if (users.isOpen()) {
            return true;
        }
        if (!address.getAddress().isLoopbackAddress()) {
            return !isLoopbackOnly;
        }
        final long nowNs = clock.nanoTime();
        Peer peer = last != null && last.address.equals(address) ? last : peers.get(address);
        if (peer == null
                || nowNs - peer.checkedNs >= (needsSocket && peer.isAdmitted && peer.missCount == 0 ? 1 : VALID_NS)) {
            if ((peer == null || !peer.isAdmitted) && !mayLookUp(nowNs)) {
                return false;
            }
            peer = peer == null ? add(address, nowNs) : peer;
            check(peer, hasSent, nowNs);
        }
        last = peer;
        return peer.isAdmitted && !(needsSocket && peer.missCount > 0);
    }

    private boolean mayLookUp(final long nowNs) {
        if (nowNs - periodNs >= VALID_NS) {
            periodNs = nowNs;
            lookupCount = 0;
        }
        return lookupCount++ < LOOKUP_LIMIT;
    }

    private Peer add(final InetSocketAddress address, final long nowNs) {
        if (peers.size() >= PEER_LIMIT) {
            peers.values().removeIf(old -> !old.isAdmitted || nowNs - old.checkedNs > UNUSED_NS);
        }
        final Peer peer = new Peer(address, users.udp(local(address), address));
        peers.put(address, peer);
        return peer;
    }

    private void check(final Peer peer, final boolean hasSent, final long nowNs) {
        final int user = peer.owner.getAsInt();
        peer.checkedNs = nowNs;
        if (user != SocketOwners.NONE) {
            peer.missCount = 0;
            peer.isAdmitted = users.admits(user);
            if (!peer.isAdmitted) {
                users.report(peer.address, user);
            }
        } else if (++peer.missCount == 2 && !peer.isAdmitted && (hasSent || isBlind(peer.address))) {
            users.report(peer.address, user); // after the first miss, the peer may just have ended
        }
    }

    /** Returns whether the system does not even show this socket. Otherwise a destination without a socket has just not started. */
    private boolean isBlind(final InetSocketAddress peer) {
        return users.udp(/* local= */ peer, /* peer= */ local(peer)).getAsInt() == SocketOwners.NONE;
    }

    private InetSocketAddress local(final InetSocketAddress peer) {
        try {
            final InetSocketAddress bound = (InetSocketAddress) socket.getLocalAddress();
            return bound.getAddress().isAnyLocalAddress()
                    ? new InetSocketAddress(peer.getAddress(), bound.getPort())
                    : bound;
        } catch (final IOException _) {
            return new InetSocketAddress(peer.getAddress(), 0); // the socket is closed
        }
    }
}
