package io.venation.aeron.internal.socket;

import java.net.InetSocketAddress;
import java.util.function.IntSupplier;

/** Finds the user who owns the socket of a peer on this machine. Any thread. */
public interface SocketOwners {
    /** The peer has no socket here: it has closed it, or is in another network namespace, or the system cannot tell. */
    int NONE = -1;

    /** The protocol of a socket. */
    enum Transport {
        TCP,
        UDP
    }

    /** Returns the id of the user of this process. */
    int self();

    /**
     * Prepares a lookup of the socket that receives the packets from {@code local} to {@code peer}.
     *
     * @return a supplier of the present owner's id, or of {@link #NONE}.
     */
    IntSupplier lookup(Transport transport, InetSocketAddress local, InetSocketAddress peer);
}
