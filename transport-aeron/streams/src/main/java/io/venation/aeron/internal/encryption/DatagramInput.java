package io.venation.aeron.internal.encryption;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.venation.aeron.internal.socket.ReceiveBatch;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramKeys;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.function.Function;

/**
 * Reads and decrypts the datagrams of one receiving socket: one at a time through the JDK, or in batches.
 *
 * <pre>
 *   socket ──► {@link ReceiveBatch} ──► {@link PlainDatagrams} ──► buffer of the caller
 * </pre>
 *
 * <p>One thread: the driver's receiver.
 */
public final class DatagramInput {
    /** After so many datagrams, forged ones too, the socket is not read again in this turn of the driver. */
    private static final int TURN_LIMIT = 128;

    private final Function<ByteBuffer, InetSocketAddress> socket;
    /** Null if the socket is not encrypted. */
    private final DatagramCipher cipher;

    /** Null while each datagram takes a system call. */
    private volatile ReceiveBatch batch;

    private PlainDatagrams plain;
    private int turnCount;

    /**
     * Creates an input without batches.
     *
     * @param single receives one datagram through the JDK.
     * @param keys   null if the socket is not encrypted.
     */
    public DatagramInput(
            final Function<ByteBuffer, InetSocketAddress> single,
            final DatagramKeys keys,
            final MediaDriver.Context context) {
        socket = buffer -> receivesBatches() ? batch.fill() : single.apply(buffer);
        cipher = keys == null
                ? null
                : new DatagramCipher(
                        keys,
                        false,
                        this::readSingle,
                        context.receiverCachedNanoClock(),
                        context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS));
    }

    /** Returns null if the socket is not encrypted. */
    public DatagramCipher cipher() {
        return cipher;
    }

    /** Receives batches from now on, if the system can do that. */
    public void openBatch(final DatagramChannel channel, final PlainDatagrams.Images images) {
        final ReceiveBatch opened = ReceiveBatch.open(channel);
        plain = opened == null ? null : new PlainDatagrams(cipher, images);
        batch = opened;
    }

    /** Any thread. */
    public boolean receivesBatches() {
        return batch != null;
    }

    public void beginTurn() {
        turnCount = 0;
    }

    /** Returns whether the caller may process further datagrams before the driver has its next turn. */
    public boolean mayContinue() {
        return turnCount < TURN_LIMIT;
    }

    /** Returns whether datagrams have left the socket, and wait here. A selector does not see them. */
    public boolean hasWaiting() {
        return receivesBatches() && (!plain.isEmpty() || batch.hasWaiting());
    }

    /** Returns how many datagrams the last {@link #read} has merged. */
    public int mergedCount() {
        return receivesBatches() ? plain.takenCount() : 1;
    }

    /** Returns the length of the longest datagram that the last {@link #read} has put into a buffer, with its filler. */
    public int sentLength(final ByteBuffer buffer) {
        return receivesBatches() ? plain.takenLength() : buffer.position();
    }

    /**
     * Receives a genuine datagram, or several merged ones.
     *
     * @param buffer receives it at its start. Its position is the length then.
     * @return the source, or null if there is none in this turn.
     */
    public InetSocketAddress read(final ByteBuffer buffer) {
        if (!receivesBatches()) {
            return cipher == null ? readSingle(buffer) : cipher.receive(buffer);
        }
        while (plain.isEmpty()) {
            if (!batch.hasWaiting() && (turnCount >= TURN_LIMIT || socket.apply(buffer) == null)) {
                return null;
            }
            drain(batch);
        }
        return plain.take(buffer);
    }

    private void drain(final ReceiveBatch from) {
        for (int room; from.hasWaiting() && (room = plain.room(from)) > 0; ) {
            final int addedCount = plain.add(from, room);
            turnCount += Math.max(1, addedCount);
            from.remove(Math.max(1, addedCount));
        }
    }

    private InetSocketAddress readSingle(final ByteBuffer buffer) {
        return turnCount++ < TURN_LIMIT ? socket.apply(buffer) : null;
    }

    public void free() {
        if (cipher != null) {
            cipher.free();
        }
        if (batch != null) {
            batch.free();
            plain.free();
        }
    }

    /** Returns the own address to which the last datagram was sent, or null if it is unknown or the only one of the socket. */
    public InetAddress local() {
        return receivesBatches() ? plain.takenLocal() : null;
    }
}
