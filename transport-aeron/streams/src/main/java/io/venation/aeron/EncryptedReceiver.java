package io.venation.aeron;

import io.venation.aeron.internal.connection.StreamNotice;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Receives encrypted streams. It listens for any number of {@link EncryptedSender}s, or connects to one. It can publish answers.
 *
 * <p>Any thread. Stop the threads that use the streams, then close this receiver, then its plane.
 */
public final class EncryptedReceiver extends EncryptedEndpoint {
    private EncryptedReceiver(
            final LatticePlane plane, final KeyDirectory keys, final String text, final boolean listens)
            throws IOException {
        super(plane, keys, text, listens);
    }

    /**
     * Starts to listen.
     *
     * @param plane   from {@link LatticePlane#launch}.
     * @param keys    the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param address {@code HOST:PORT} of this machine.
     * @return the receiver, without streams.
     * @throws IOException              if the key cannot be read, or the port is in use.
     * @throws IllegalArgumentException if the address is invalid.
     * @throws IllegalStateException    if the plane has an external driver.
     */
    public static EncryptedReceiver listen(final LatticePlane plane, final KeyDirectory keys, final String address)
            throws IOException {
        return new EncryptedReceiver(plane, keys, address, true);
    }

    /**
     * Connects to a sender that {@linkplain EncryptedSender#listen listens}, and waits for the handshake.
     *
     * @param plane  from {@link LatticePlane#launch}.
     * @param keys   the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param sender {@code NAME} or {@code NAME:PORT} of a trusted node with an address, or {@code HOST:PORT} for any trusted node.
     * @return the receiver, without streams.
     * @throws IOException as {@link EncryptedSender#connect} does.
     */
    public static EncryptedReceiver connect(final LatticePlane plane, final KeyDirectory keys, final String sender)
            throws IOException {
        return new EncryptedReceiver(plane, keys, sender, false);
    }

    /**
     * Opens a stream of frames, as {@link #addMessageSubscription(int)} does for messages.
     *
     * @param streamId chosen by the application.
     * @return the subscription.
     * @throws IllegalStateException also if this receiver has connected.
     */
    public FrameSubscription addSubscription(final int streamId) {
        if (connection != null) {
            throw new IllegalStateException("a sender that listens sends only messages. Call addMessageSubscription");
        }
        return subscribe(
                streamId, StreamNotice.OPEN_FRAMES, channel -> plane.addSubscription(channel, streamId), own -> own);
    }

    /**
     * Closes the streams and the connections. Data that was not polled is lost. Each sender learns how far its streams were read, which
     * takes at most 2 s. If this receiver has publications, it first waits as {@link EncryptedSender#close()} does. Closing twice has no effect.
     *
     * @throws UncheckedIOException if data of its publications can be lost. The receiver is closed in this case too.
     */
    @Override
    public void close() {
        try {
            closeAll();
        } catch (final IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
