package io.venation.aeron;

import io.venation.security.DatagramLayout;
import java.io.IOException;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends several datagrams with one system call. The caller writes them into its buffer. Linux divides a buffer into datagrams of equal length, of which the last can be
 * shorter ({@code UDP_SEGMENT} in udp(7)). The datagrams of a sealed frame have this form. If the system or the network
 * interface refuses such a buffer, each datagram takes a call of its own.
 *
 * <p>All datagrams of the socket must pass through this object, because the length is a setting of the socket. They leave in
 * their order. One thread: the driver's sender. Allocates only when the length changes.
 */
final class DatagramBatch {
    private static final Logger LOGGER = LoggerFactory.getLogger(DatagramBatch.class);
    /** The limit of Linux. */
    private static final int COUNT_LIMIT = 64;

    private static final int LENGTH_LIMIT = 65_504;
    /** A single error can belong to an earlier datagram. */
    private static final int REFUSAL_LIMIT = 2;

    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;

    private final DatagramChannel channel;
    private final ToIntFunction<ByteBuffer> singleSender;
    private final ByteBuffer bytes =
            ByteBuffer.allocateDirect(DatagramLayout.DATAGRAM_LIMIT).order(ByteOrder.LITTLE_ENDIAN);

    /** The waiting datagrams are between these offsets. */
    private int beginOffset;

    private int endOffset;
    /** Length of all waiting datagrams except the last. */
    private int segmentLength;
    /** The socket divides buffers into datagrams of this length; 0 if it does not divide them. */
    private int socketSegmentLength;

    private int refusalCount;
    private boolean canDivide = System.getProperty("os.name").equals("Linux");

    /**
     * Creates an empty batch.
     *
     * @param channel      connected, does not block.
     * @param singleSender sends one datagram through the channel, and reports errors. Returns the length, or 0 if it has sent nothing.
     */
    DatagramBatch(final DatagramChannel channel, final ToIntFunction<ByteBuffer> singleSender) {
        this.channel = channel;
        this.singleSender = singleSender;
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
    int send(final ByteBuffer datagram) {
        return flush() ? sendOne(datagram) : 0;
    }

    /** Sends the waiting datagrams. Returns false if some still wait, because the socket is full. */
    boolean flush() {
        boolean isRefused = false;
        if (endOffset - beginOffset > segmentLength && canDivide && channel.isConnected() && divideAt(segmentLength)) {
            try {
                if (channel.write(bytes.limit(endOffset).position(beginOffset)) == 0) {
                    return false;
                }
                beginOffset = endOffset;
                refusalCount = 0;
            } catch (final PortUnreachableException e) { // the error belongs to an earlier datagram
                return false;
            } catch (final IOException e) {
                isRefused = true;
                divideAt(0);
            }
        }
        while (beginOffset < endOffset) {
            final int length = Math.min(segmentLength, endOffset - beginOffset);
            if (sendOne(bytes.limit(beginOffset + length).position(beginOffset)) == 0) {
                return false;
            }
            beginOffset += length;
        }
        if (isRefused && ++refusalCount == REFUSAL_LIMIT) { // single datagrams pass, so the batches are the reason
            canDivide = false;
        }
        beginOffset = 0;
        endOffset = 0;
        return true;
    }

    private int sendOne(final ByteBuffer datagram) {
        if (datagram.remaining() > socketSegmentLength) {
            divideAt(0);
        }
        final int length = singleSender.applyAsInt(datagram);
        // A socket that divides does not fragment. If the MTU of the path has shrunk, it refuses single datagrams too.
        return length == 0 && socketSegmentLength > 0 && divideAt(0) ? singleSender.applyAsInt(datagram) : length;
    }

    /** Sets the length of the socket's datagrams. Returns false if the system cannot do that. */
    private boolean divideAt(final int length) {
        if (length == socketSegmentLength) {
            return true;
        }
        try {
            RawSocketOption.set(channel, SOL_UDP, UDP_SEGMENT, length);
            socketSegmentLength = length;
            return true;
        } catch (final ReflectiveOperationException | RuntimeException e) {
            LOGGER.debug("each datagram needs a system call of its own", e);
            canDivide = false;
            return false;
        }
    }
}
