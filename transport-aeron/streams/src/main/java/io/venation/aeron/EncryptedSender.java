package io.venation.aeron;

import io.venation.aeron.internal.connection.StreamNotice;
import io.venation.security.KeyDirectory;
import java.io.IOException;

/**
 * Sends encrypted streams. It connects to one {@link EncryptedReceiver}, or listens for any number of them. It can subscribe to their
 * answers.
 *
 * <p>Any thread. Stop the threads that use the streams, then close this sender, then its plane.
 */
public final class EncryptedSender extends EncryptedEndpoint {
    private EncryptedSender(final LatticePlane plane, final KeyDirectory keys, final String text, final boolean listens)
            throws IOException {
        super(plane, keys, text, listens);
    }

    /**
     * Connects to a receiver, and waits for the handshake.
     *
     * @param plane    from {@link LatticePlane#launch}.
     * @param keys     the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param receiver {@code NAME} or {@code NAME:PORT} of a trusted node with an address, or {@code HOST:PORT} for any trusted node.
     * @return the sender, without streams.
     * @throws IOException              if the receiver does not answer for 4 s, or one node does not trust the other.
     * @throws IllegalArgumentException if the address is invalid.
     * @throws IllegalStateException    if the plane has an external driver.
     */
    public static EncryptedSender connect(final LatticePlane plane, final KeyDirectory keys, final String receiver)
            throws IOException {
        return new EncryptedSender(plane, keys, receiver, false);
    }

    /**
     * Starts to listen for receivers, which can {@linkplain EncryptedReceiver#connect connect} and leave at any time.
     *
     * @param plane   from {@link LatticePlane#launch}.
     * @param keys    the key of this node and the trusted nodes. Changes take effect within seconds.
     * @param address {@code HOST:PORT} of this machine.
     * @return the sender, without streams.
     * @throws IOException as {@link EncryptedReceiver#listen} does.
     */
    public static EncryptedSender listen(final LatticePlane plane, final KeyDirectory keys, final String address)
            throws IOException {
        return new EncryptedSender(plane, keys, address, true);
    }

    /**
     * Opens a stream of frames, and waits until the receiver has joined it.
     *
     * @param streamId of the receiver's subscription.
     * @return the connected publication, which {@link #close()} closes.
     * @throws IOException           as {@link #addMessagePublication(int)} does.
     * @throws IllegalStateException if this sender listens.
     */
    public synchronized FramePublication addPublication(final int streamId) throws IOException {
        if (connection == null) {
            throw new IllegalStateException("a sender that listens sends only messages. Call addMessagePublication");
        }
        return outbound.add(
                connection,
                StreamNotice.OPEN_FRAMES,
                streamId,
                plane::addPublication,
                FramePublication::aeronPublication);
    }

    /**
     * Closes the streams, waits until the handler of each receiver has got all data, and ends the connections. Answers that were not polled
     * are lost, which their publishers learn. Closing twice has no effect.
     *
     * @throws IOException if data can be lost, because a receiver has ended, or has polled nothing for {@link
     *     PlaneContext#closeTimeoutNs()}. A receiver that has {@linkplain ReceiverHandler.Change#LEFT left} earlier counts only if no other
     *     one has got the last message. The sender is closed in this case too.
     */
    @Override
    public void close() throws IOException {
        closeAll();
    }
}
