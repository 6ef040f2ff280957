package io.venation.aeron.internal.socket;

import io.venation.security.internal.DatagramLayout;
import java.io.IOException;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.function.ToIntFunction;
import org.agrona.BufferUtil;

/**
 * Sends several datagrams with one system call. The caller writes them into its buffer. Linux divides a buffer into datagrams of equal length, of which the last can be
 * shorter ({@code UDP_SEGMENT} in udp(7)). The datagrams of a sealed frame have this form. If the system or the network
 * interface refuses such a buffer, each datagram takes a call of its own.
 *
 * <p>The datagrams leave in their order. One thread: the driver's sender. Allocates only when the length changes.
 */
public final class DatagramBatch {
    /** The limit of Linux. */
    private static final int COUNT_LIMIT = 64;

    private static final int LENGTH_LIMIT = 65_504;
    /** A single error can belong to an earlier datagram. */
    private static final int REFUSAL_LIMIT = 2;

    /** After the refusals, so many batches leave as single datagrams. The reason can pass, as the MTU of a path does. */
    private static final int REFUSED_BATCHES = 1_000;

    /** Sends through the socket of a batch. Both methods return the length, or 0 if the socket is full. */
    public interface Target {
        boolean takesBatches();

        int sendBatch(ByteBuffer datagrams) throws IOException;

        int sendOne(ByteBuffer datagram);
    }

    private record Connected(DatagramChannel channel, ToIntFunction<ByteBuffer> singleSender) implements Target {
        @Override
        public boolean takesBatches() {
            return channel.isConnected();
        }

        @Override
        public int sendBatch(final ByteBuffer datagrams) throws IOException {
            return channel.write(datagrams);
        }

        @Override
        public int sendOne(final ByteBuffer datagram) {
            return singleSender.applyAsInt(datagram);
        }
    }

    private final SegmentedSocket socket;
    private final Target target;
    private final ByteBuffer bytes =
            ByteBuffer.allocateDirect(DatagramLayout.DATAGRAM_LIMIT).order(ByteOrder.LITTLE_ENDIAN);

    /** The waiting datagrams are between these offsets. */
    private int beginOffset;

    private int endOffset;
    /** Length of all waiting datagrams except the last. */
    private int segmentLength;

    private int refusalCount;
    private int skippedCount;

    /**
     * Creates an empty batch for a socket that nothing else sends through.
     *
     * @param channel      connected, does not block.
     * @param singleSender sends one datagram through the channel, and reports errors. Returns the length, or 0 if it has sent nothing.
     */
    public DatagramBatch(final DatagramChannel channel, final ToIntFunction<ByteBuffer> singleSender) {
        this(new SegmentedSocket(channel), new Connected(channel, singleSender));
    }

    public DatagramBatch(final SegmentedSocket socket, final Target target) {
        this.socket = socket;
        this.target = target;
    }

    /**
     * Makes room for datagrams of one length. The caller writes them to {@link #bytes()} at {@link #endOffset()}, and calls {@link #added}.
     *
     * @return how many fit; 0 if the socket is full.
     */
    int room(final int length) {
        if (endOffset > 0 && !canAppend(length) && !flush()) {
            return 0;
        }
        if (endOffset == 0) {
            segmentLength = length;
        }
        return length < segmentLength ? 1 : Math.clamp(LENGTH_LIMIT / length, 1, COUNT_LIMIT) - endOffset / length;
    }

    /** Returns the buffer, which is little-endian. */
    ByteBuffer bytes() {
        return bytes.clear();
    }

    int endOffset() {
        return endOffset;
    }

    /** Takes the bytes of whole datagrams, which can wait until {@link #flush()}. */
    void added(final int length) {
        endOffset += length;
    }

    private boolean canAppend(final int length) {
        return length <= segmentLength
                && endOffset % segmentLength == 0
                && endOffset < COUNT_LIMIT * segmentLength
                && length <= LENGTH_LIMIT - endOffset;
    }

    /** Sends the waiting datagrams, and then this one. Returns its length, or 0 if the socket is full. */
    public int send(final ByteBuffer datagram) {
        return flush() ? sendOne(datagram) : 0;
    }

    /** Sends the waiting datagrams. Returns false if some still wait, because the socket is full. */
    public boolean flush() {
        if (endOffset == 0) {
            return true;
        }
        synchronized (socket) {
            return sendWaiting();
        }
    }

    private boolean sendWaiting() {
        boolean isRefused = false;
        if (endOffset - beginOffset > segmentLength && mayDivide() && socket.divideAt(segmentLength)) {
            try {
                if (target.sendBatch(bytes.limit(endOffset).position(beginOffset)) == 0) {
                    return false;
                }
                beginOffset = endOffset;
                refusalCount = 0;
            } catch (final PortUnreachableException e) { // the error belongs to an earlier datagram
                return false;
            } catch (final IOException e) {
                isRefused = true;
                socket.divideAt(0);
            }
        }
        while (beginOffset < endOffset) {
            final int length = Math.min(segmentLength, endOffset - beginOffset);
            if (sendOne(bytes.limit(beginOffset + length).position(beginOffset)) == 0) {
                return false;
            }
            beginOffset += length;
        }
        if (isRefused && ++refusalCount >= REFUSAL_LIMIT) { // single datagrams pass, so the batches are the reason
            skippedCount = REFUSED_BATCHES;
        }
        beginOffset = 0;
        endOffset = 0;
        return true;
    }

    private boolean mayDivide() {
        skippedCount = Math.max(0, skippedCount - 1);
        return skippedCount == 0 && target.takesBatches();
    }

    private int sendOne(final ByteBuffer datagram) {
        if (datagram.remaining() > socket.segmentLength()) {
            socket.divideAt(0);
        }
        final int length = target.sendOne(datagram);
        // A socket that divides does not fragment. If the MTU of the path has shrunk, it refuses single datagrams too.
        return length == 0 && socket.segmentLength() > 0 && socket.divideAt(0) ? target.sendOne(datagram) : length;
    }

    public void free() {
        BufferUtil.free(bytes);
    }
}
