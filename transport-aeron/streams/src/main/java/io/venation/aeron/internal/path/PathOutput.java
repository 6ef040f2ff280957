package io.venation.aeron.internal.path;

import io.venation.aeron.internal.socket.DatagramBatch;
import io.venation.aeron.internal.socket.DatagramOutput;
import io.venation.aeron.internal.socket.SocketOutput;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramPeer;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends the datagrams of one stream along its path: over TCP, or over UDP in pieces that fit. One thread: the driver's sender. Allocates
 * only for the first piece, and if the path gets another socket.
 */
public final class PathOutput implements DatagramOutput, DatagramBatch.Target {
    /** More than the pieces of the longest datagram, and of the longest batch. */
    private static final int STAGING_LENGTH = 68 * 1024;

    private final NetworkPath path;
    /** Null if the path is not encrypted. */
    private final DatagramCipher cipher;

    private final UnsafeBuffer source = new UnsafeBuffer(0, 0);
    private UnsafeBuffer staging;

    private PathSocket socket;
    private SocketOutput udp;

    // as the last call of room has chosen
    private boolean isTcp;
    private int pieceCount;
    private int pieceLength;

    private int extraLength;
    private boolean hasTcpData;

    /** Creates an output that encrypts with the cipher of the stream's endpoint, which can be null. */
    public PathOutput(final NetworkPath path, final DatagramCipher cipher) {
        this.path = path;
        this.cipher = cipher;
    }

    /** Sends one datagram at once. Returns false if there is no room, or no way to the peer yet. */
    public boolean send(final ByteBuffer datagram, final DatagramPeer peer) {
        if (room(datagram.remaining()) == 0) {
            return false;
        }
        add(datagram, datagram.position(), datagram.remaining(), 1, peer);
        flush();
        return true;
    }

    @Override
    public int room(final int length) {
        isTcp = path.usesTcp();
        if (isTcp) {
            final int room = path.tunnel().room(length);
            if (room == 0) {
                flushTcp();
            }
            return room;
        }
        if (!path.canSendUdp()) {
            return 0;
        }
        if (socket != path.socket()) {
            free();
            socket = path.socket();
            udp = new SocketOutput(new DatagramBatch(socket.segments(), this), cipher);
        }
        final int limit = path.datagramLimit();
        pieceCount = length <= limit ? 1 : Math.ceilDiv(length, limit - PathLayout.PIECE_HEADER_LENGTH);
        pieceLength = pieceCount == 1 ? length : PathLayout.PIECE_HEADER_LENGTH + Math.ceilDiv(length, pieceCount);
        int room = udp.room(pieceLength);
        if (room > 0 && room < pieceCount) { // otherwise a full socket would lose the last pieces
            room = udp.flush() ? udp.room(pieceLength) : 0;
        }
        return room == 0 ? 0 : Math.max(1, room / pieceCount);
    }

    @Override
    public void add(
            final ByteBuffer from, final int offset, final int length, final int count, final DatagramPeer peer) {
        extraLength = 0;
        if (isTcp) {
            source.wrap(from);
            for (int i = 0; i < count; i++) {
                path.tunnel().add(source, offset + i * length, length);
            }
            hasTcpData = true;
            return;
        }
        path.onSent(pieceLength);
        if (pieceCount == 1) {
            udp.add(from, offset, length, count, peer);
            return;
        }
        split(from, offset, length, count);
        extraLength = PathLayout.extraLength(length, pieceCount, pieceLength);
        // The pieces of a long datagram can exceed a batch. If the socket is full then, the datagram is lost.
        for (int done = 0, room; done < count * pieceCount && (room = udp.room(pieceLength)) > 0; done += room) {
            udp.add(
                    staging.byteBuffer(),
                    done * pieceLength,
                    pieceLength,
                    Math.min(room, count * pieceCount - done),
                    peer);
        }
    }

    /** Writes the pieces of datagrams. All have one length, so that they fit one batch. Zeros complete the last. */
    private void split(final ByteBuffer from, final int offset, final int length, final int count) {
        if (staging == null) {
            staging = new UnsafeBuffer(ByteBuffer.allocateDirect(STAGING_LENGTH));
        }
        source.wrap(from);
        final int partLength = pieceLength - PathLayout.PIECE_HEADER_LENGTH;
        int end = 0;
        for (int i = 0; i < count; i++) {
            final int number = path.nextDatagramNumber();
            for (int index = 0; index < pieceCount; index++) {
                final int copiedLength = Math.min(partLength, length - index * partLength);
                PathLayout.putPiece(staging, end, number, index, length);
                end += PathLayout.PIECE_HEADER_LENGTH;
                staging.putBytes(end, source, offset + i * length + index * partLength, copiedLength);
                staging.setMemory(end + copiedLength, partLength - copiedLength, (byte) 0);
                end += partLength;
            }
        }
    }

    @Override
    public int extraLength() {
        return extraLength;
    }

    @Override
    public boolean flush() {
        flushTcp();
        return udp == null || udp.flush();
    }

    private void flushTcp() {
        if (hasTcpData) {
            hasTcpData = false;
            path.tunnel().flush();
        }
    }

    @Override
    public boolean takesBatches() {
        return path.tryBatch();
    }

    @Override
    public int sendBatch(final ByteBuffer datagrams) throws IOException {
        return socket.segments().write(datagrams, path.route().destination());
    }

    @Override
    public int sendOne(final ByteBuffer datagram) {
        final int length = datagram.remaining();
        final Route route = path.route();
        return !route.trySpend(length, 0) || socket.segments().send(datagram, route.destination()) ? length : 0;
    }

    public void free() {
        BufferUtil.free(staging);
        staging = null;
        if (udp != null) {
            udp.batch().free();
        }
    }
}
