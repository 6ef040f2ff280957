package io.venation.aeron.internal.connection;

import io.venation.security.ConnectionHandler;
import io.venation.security.ConnectionKeys;
import io.venation.security.DatagramKeys;
import io.venation.security.DatagramPeer;
import io.venation.security.KeyNumbers;
import io.venation.security.MessageOutput;
import java.io.IOException;
import org.agrona.DirectBuffer;

/** One end of the TLS connections of encrypted streams. It passes their keys to the driver, and exchanges notices. Thread-safe. */
public abstract class StreamConnection implements ConnectionHandler {
    public final DatagramPeer peer;

    private final DatagramKeys keys;
    private volatile MessageOutput output;

    public StreamConnection(final DatagramKeys keys, final boolean isSender) {
        this.keys = keys;
        peer = keys.add(isSender);
    }

    @Override
    public KeyNumbers onConnect(final ConnectionKeys connected) {
        return keys.accept(peer, connected);
    }

    @Override
    public void onReady(final ConnectionKeys connected, final KeyNumbers numbers) {
        keys.sendUnder(peer, connected, numbers);
    }

    @Override
    public void onOpen(final MessageOutput opened) {
        output = opened;
    }

    @Override
    public void onMessage(final DirectBuffer message, final int length) throws IOException {
        onNotice(StreamNotice.decode(message, length));
    }

    protected abstract void onNotice(StreamNotice notice) throws IOException;

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        keys.remove(peer);
    }

    public boolean hasOpened() {
        return output != null;
    }

    /** Sends a notice, which can wait for the peer. Returns false if the connection is lost. The sender then connects and asks again. */
    public boolean trySend(final StreamNotice notice) {
        try {
            if (hasOpened()) {
                output.send(notice.encode());
                return true;
            }
            return false;
        } catch (final IOException _) {
            return false;
        }
    }
}
