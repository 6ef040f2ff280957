package io.venation.security.internal;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.venation.security.DatagramPeer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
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

    /** Creates an object that admits all peers. */
    public StreamGates() {}

    /** Guards a stream id at all encrypted sockets. Returns false if it has a gate already. */
    public boolean add(final int streamId, final Gate gate) {
        return gates.putIfAbsent(streamId, gate) == null;
    }

    /** Removes the gate of a stream id. */
    public void remove(final int streamId) {
        gates.remove(streamId);
    }

    /** Returns how many of some adjacent, decrypted datagrams of one length precede the first refused one. */
    public int admit(
            final DatagramPeer peer, final ByteBuffer datagrams, final int offset, final int length, final int count) {
        if (length < SetupFlyweight.HEADER_LENGTH || gates.isEmpty()) {
            return count;
        }
        for (int i = 0; i < count; i++) {
            final int start = offset + i * length;
            if ((intAt(datagrams, start + HeaderFlyweight.TYPE_FIELD_OFFSET) & 0xFFFF)
                    == HeaderFlyweight.HDR_TYPE_SETUP) {
                // Session and stream have the same offsets as in a datagram of data.
                final Gate gate = gates.get(intAt(datagrams, start + DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET));
                if (gate != null
                        && !gate.admits(peer, intAt(datagrams, start + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET))) {
                    return i;
                }
            }
        }
        return count;
    }

    private static int intAt(final ByteBuffer buffer, final int offset) {
        final int value = buffer.getInt(offset);
        return buffer.order() == ByteOrder.LITTLE_ENDIAN ? value : Integer.reverseBytes(value);
    }
}
