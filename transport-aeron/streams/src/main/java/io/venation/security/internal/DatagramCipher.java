package io.venation.security.internal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.BufferUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Encrypts and decrypts the datagrams of one socket.
 *
 * <p>One thread: the driver's sender or its receiver. Allocates nothing for a datagram, except in {@link JdkAesGcm}.
 */
public final class DatagramCipher {
    /** So many forged datagrams are dropped before the driver has another turn. */
    private static final int REFUSAL_LIMIT = 32;

    private final DatagramKeys keys;
    private final boolean isSender;
    private final Function<ByteBuffer, InetSocketAddress> socket;
    private final NanoClock clock;
    private final AtomicCounter refusals;
    private ByteBuffer datagram = newBuffer();
    private ByteBuffer encrypted = newBuffer();
    /** Key of the last datagram that was decrypted. */
    private ReceiveKey lastKey;

    private Predicate<DatagramPeer> sendsAnswers = _ -> false;

    /**
     * Creates a cipher for a socket.
     *
     * @param keys     of the driver.
     * @param isSender whether the socket belongs to a sending endpoint, else to a receiving one.
     * @param socket   receives a datagram at the start of a buffer, as {@link #receive} does.
     * @param clock    for the life of the keys.
     * @param refusals counts datagrams that are dropped.
     */
    public DatagramCipher(
            final DatagramKeys keys,
            final boolean isSender,
            final Function<ByteBuffer, InetSocketAddress> socket,
            final NanoClock clock,
            final AtomicCounter refusals) {
        this.keys = keys;
        this.isSender = isSender;
        this.socket = socket;
        this.clock = clock;
        this.refusals = refusals;
    }

    /**
     * Lets a receiving socket also accept the answers of some peers, which have the keys of sending endpoints.
     *
     * @param peers returns whether a peer sends all its datagrams to this socket.
     */
    public void acceptAnswers(final Predicate<DatagramPeer> peers) {
        sendsAnswers = peers;
    }

    private boolean belongsHere(final ReceiveKey key) {
        return key.isForSender() == isSender || (!isSender && sendsAnswers.test(key.peer()));
    }

    /** Returns a buffer for any datagram. */
    static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect(DatagramLayout.DATAGRAM_LIMIT).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Encrypts a datagram.
     *
     * @param message direct, from its position to its limit, which do not change.
     * @param peer    to send it to, or null.
     * @return the encrypted datagram, {@link DatagramLayout#OVERHEAD} bytes longer, valid until the next call; null if
     *     there are no keys for the peer.
     */
    public ByteBuffer encrypt(final ByteBuffer message, final DatagramPeer peer) {
        final int length = message.remaining();
        return encryptRun(message, message.position(), length, 1, encrypted.clear(), 0, peer)
                ? encrypted.limit(length + DatagramLayout.OVERHEAD)
                : null;
    }

    /**
     * Encrypts adjacent datagrams of one length. No position or limit changes.
     *
     * @param contents       direct.
     * @param contentsOffset of the first datagram.
     * @param length         of each datagram, before the encryption.
     * @param count          of the datagrams.
     * @param datagrams      direct and little-endian; receives them without gaps, each {@link DatagramLayout#OVERHEAD} bytes longer.
     * @param offset         for the first of them.
     * @param peer           to send them to, or null.
     * @return false if there are no keys for the peer.
     */
    public boolean encryptRun(
            final ByteBuffer contents,
            final int contentsOffset,
            final int length,
            final int count,
            final ByteBuffer datagrams,
            final int offset,
            final DatagramPeer peer) {
        requireLittleEndian(datagrams);
        final SendKey key = peer == null ? null : peer.sendKey(isSender);
        if (key != null) {
            key.encrypt(contents, contentsOffset, length, count, datagrams, offset, clock.nanoTime());
        }
        return key != null;
    }

    /** In the other byte order, the counters of two runs could overlap. */
    private static void requireLittleEndian(final ByteBuffer datagrams) {
        if (datagrams.order() != ByteOrder.LITTLE_ENDIAN) {
            throw new IllegalArgumentException("order=" + datagrams.order() + ": must be little-endian");
        }
    }

    /**
     * Encrypts an answer to the source of a stream.
     *
     * @param message as for {@link #encrypt}.
     * @param source  from {@link #receive} or {@link #source}.
     * @return as for {@link #encrypt}.
     */
    public ByteBuffer encryptAnswer(final ByteBuffer message, final InetSocketAddress source) {
        return encrypt(message, keys.current(PeerAddress.peer(source)));
    }

    /**
     * Receives a datagram from the socket and decrypts it. Datagrams that fail are dropped and counted.
     *
     * @param buffer direct; receives the datagram. Its position is the length then.
     * @return the source with its peer, a {@link PeerAddress}; null if no datagram has arrived.
     */
    public InetSocketAddress receive(final ByteBuffer buffer) {
        for (int i = 0; i < REFUSAL_LIMIT; i++) {
            final InetSocketAddress address = socket.apply(datagram);
            if (address == null) {
                return null;
            }
            if (decrypt(datagram.position(), buffer)) {
                return source(address);
            }
        }
        return null;
    }

    /**
     * Decrypts a datagram in its place. Counts it if that fails.
     *
     * @param buffer direct; contains the datagram up to its position, which is the length of the contents then.
     * @return false if the datagram is forged or repeated.
     */
    public boolean decrypt(final ByteBuffer buffer) {
        datagram.put(0, buffer, 0, buffer.position());
        return decrypt(buffer.position(), buffer);
    }

    /** Decrypts {@link #datagram}, which has this length. If it is genuine, the buffer has its contents up to the position. */
    private boolean decrypt(final int length, final ByteBuffer buffer) {
        if (decryptRun(datagram, 0, length, 1, buffer.clear(), 0) == 0) {
            return false;
        }
        buffer.position(length - DatagramLayout.OVERHEAD);
        return true;
    }

    /**
     * Decrypts adjacent datagrams of one length. It ends before a datagram that is forged or repeated, or that does not have the next
     * counter. No position or limit changes.
     *
     * @param datagrams      direct and little-endian.
     * @param offset         of the first datagram.
     * @param length         of each encrypted datagram.
     * @param count          of the datagrams, ≥ 1.
     * @param contents       direct; receives their contents without gaps.
     * @param contentsOffset for the first contents.
     * @return the number of accepted datagrams, which have one {@link #source}. If it is 0, the first datagram is counted as dropped.
     */
    public int decryptRun(
            final ByteBuffer datagrams,
            final int offset,
            final int length,
            final int count,
            final ByteBuffer contents,
            final int contentsOffset) {
        requireLittleEndian(datagrams);
        final int plainLength = length - DatagramLayout.OVERHEAD;
        final boolean fits = plainLength >= 0 && (long) plainLength * count <= contents.limit() - contentsOffset;
        final ReceiveKey key =
                fits ? keys.receiveKey(datagrams.getInt(offset + DatagramLayout.KEY_NUMBER_OFFSET)) : null;
        final int acceptedCount = key == null || !belongsHere(key)
                ? 0
                : key.decrypt(datagrams, offset, plainLength, count, contents, contentsOffset);
        if (acceptedCount == 0) {
            refusals.increment();
        } else {
            lastKey = key;
        }
        return acceptedCount;
    }

    /**
     * Returns the source of the last datagram that {@link #decrypt} has accepted.
     *
     * @param address from which it came.
     * @return the address with its peer, a {@link PeerAddress}.
     */
    public InetSocketAddress source(final InetSocketAddress address) {
        return lastKey.source(address);
    }

    /** Frees the direct memory now, instead of leaving it to the garbage collector. Call it after the last datagram. */
    public void free() {
        BufferUtil.free(datagram);
        BufferUtil.free(encrypted);
        datagram = null;
        encrypted = null;
    }
}
