package io.venation.aeron.internal.socket;

import io.venation.security.internal.DatagramPeer;
import java.nio.ByteBuffer;

/** Takes Aeron's datagrams, and sends them in their order. One thread: the driver's sender. */
public interface DatagramOutput {
    /** Makes room for datagrams of one length. Returns how many fit, or 0 if the output is full. */
    int room(int length);

    /** Adds adjacent datagrams, for which the last {@link #room} has made room. Without keys for the peer, they are lost. */
    void add(ByteBuffer from, int offset, int length, int count, DatagramPeer peer);

    /** Returns how many more bytes than usual each datagram of the last {@link #add} takes on the line. */
    default int extraLength() {
        return 0;
    }

    /** Sends the waiting datagrams. Returns false if some still wait. */
    boolean flush();
}
