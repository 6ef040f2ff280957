package io.venation.aeron.internal.idle;

import java.nio.channels.DatagramChannel;
import org.agrona.concurrent.IdleStrategy;

/** Lets the driver of a node sleep until a datagram arrives, or another thread of the node has done something. */
public interface NodeSleep extends IdleStrategy {
    void watch(DatagramChannel socket);

    /** Frees the ports of closed sockets, which a selector keeps until its next use. */
    void releaseClosed();
}
