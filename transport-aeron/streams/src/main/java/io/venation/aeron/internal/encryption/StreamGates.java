package io.venation.aeron.internal.encryption;

import io.venation.security.internal.DatagramPeer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits which peers may begin a stream. The keys of a peer are valid at all sockets of a driver, so without a gate, the sink of a link
 * could send on a stream of the application. The driver accepts the data of a stream only from the peer that has begun it. Thread-safe.
 */
public final class StreamGates {
    /** Decides about the Aeron sessions of one stream id. */
    @FunctionalInterface
    public interface Gate {
        /** Returns whether a peer may begin a session. The driver calls this method, so it must not wait. */
        boolean admits(DatagramPeer peer, int sessionId);
    }

    private final Map<Integer, Gate> gates = new ConcurrentHashMap<>();
    private final Set<DatagramPeer> confined = ConcurrentHashMap.newKeySet();

    /** Lets a peer begin only streams that have a gate, until {@link #release}. */
    public void confine(final DatagramPeer peer) {
        confined.add(peer);
    }

    public void release(final DatagramPeer peer) {
        confined.remove(peer);
    }

    /** Guards a stream id at all encrypted sockets. Returns false if it has a gate already. */
    public boolean add(final int streamId, final Gate gate) {
        return gates.putIfAbsent(streamId, gate) == null;
    }

    /** Removes the gate of a stream id. */
    public void remove(final int streamId) {
        gates.remove(streamId);
    }

    /** Returns whether a peer may begin a session. A stream id without a gate admits all peers that are not confined. */
    public boolean admits(final DatagramPeer peer, final int streamId, final int sessionId) {
        final Gate gate = gates.get(streamId);
        return gate == null ? !confined.contains(peer) : gate.admits(peer, sessionId);
    }
}
