package io.venation.aeron.internal.connection;

import io.venation.security.internal.DatagramKeys;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.agrona.DirectBuffer;

/** One end of the connection of encrypted streams, which exchanges notices. Thread-safe. */
public abstract class StreamConnection extends PeerConnection {
    protected StreamConnection(
            final DatagramKeys keys, final int features, final InetSocketAddress server, final Server own) {
        super(keys, features, server, own);
    }

    @Override
    public void onMessage(final DirectBuffer message, final int length) throws IOException {
        onNotice(StreamNotice.decode(message, length));
    }

    protected abstract void onNotice(StreamNotice notice) throws IOException;

    /** Sends a notice. If the connection is lost, the sender connects and asks again. */
    public boolean trySend(final StreamNotice notice) {
        return trySend(notice.encode());
    }

    /** Returns whether both ends have paths. */
    public boolean hasPath() {
        return path() != null && path().isSupported();
    }
}
