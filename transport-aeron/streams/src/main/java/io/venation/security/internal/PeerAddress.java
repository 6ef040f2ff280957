package io.venation.security.internal;

import java.net.InetSocketAddress;

/**
 * Contains the source of a decrypted datagram. Aeron stores it and passes it back when it answers, so the answer is
 * encrypted for the same peer.
 */
public final class PeerAddress extends InetSocketAddress {
    private static final long serialVersionUID = 1L;

    private final transient DatagramPeer peer;

    PeerAddress(final InetSocketAddress address, final DatagramPeer peer) {
        super(address.getAddress(), address.getPort());
        this.peer = peer;
    }

    /**
     * Returns the source of a datagram that has arrived over the TLS connection of a peer.
     *
     * @param address of the other end of the connection.
     * @param peer    that the connection has authenticated.
     * @return the address with the peer.
     */
    public static PeerAddress of(final InetSocketAddress address, final DatagramPeer peer) {
        return new PeerAddress(address, peer);
    }

    /**
     * Returns the peer at an address.
     *
     * @param address any address.
     * @return null if the address is not that of a decrypted datagram.
     */
    public static DatagramPeer peer(final InetSocketAddress address) {
        return address instanceof final PeerAddress source ? source.peer : null;
    }
}
