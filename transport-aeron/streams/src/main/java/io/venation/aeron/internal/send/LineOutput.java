package io.venation.aeron.internal.send;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.venation.aeron.internal.repair.ParityEncoder;
import io.venation.aeron.internal.repair.ParityLayout;
import io.venation.aeron.internal.repair.ZeroTail;
import io.venation.aeron.internal.socket.DatagramOutput;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Turns the frames of paced streams into the datagrams of one socket or path. It divides them by the MTU, adds parity, and omits zeros.
 *
 * <p>One thread: the driver's sender. Allocates nothing.
 */
final class LineOutput {
    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;

    private final DatagramOutput batch;
    private final UnsafeBuffer term = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer datagram = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer filled = new UnsafeBuffer(ByteBuffer.allocateDirect(ZeroTail.DATAGRAM_LIMIT));

    /** The stream that has added the last datagram to {@link #batch}. */
    private PacedFlow batchFlow;
    /** Bytes of the term that the last measured datagram fills. Padding is sent as a header only. */
    private int spanLength;

    LineOutput(final DatagramOutput batch) {
        this.batch = batch;
    }

    /** Sends the batch if this stream has added its last datagram. */
    void flush(final PacedFlow flow) {
        if (flow.equals(batchFlow) && batch.flush()) {
            batchFlow = null;
        }
    }

    /**
     * Adds the next frames of a stream.
     *
     * @param frames a term buffer, with whole frames between its position and its limit.
     * @return false if the socket is full. Aeron then passes the same frames again, and this method skips those that it has added.
     */
    boolean addNew(final ByteBuffer frames, final PacedFlow flow) {
        term.wrap(frames);
        final int end = frames.limit();
        final long termPosition = flow.position(DataHeaderFlyweight.termId(term, frames.position()), 0);
        int offset = Math.clamp(flow.addedPosition() - termPosition, frames.position(), end);
        while (offset < end) {
            final int fullLength = flow.fullLength();
            final int length = grow(offset, measure(offset, end, flow.mtu()), Math.min(end - offset, fullLength), flow);
            if (length == 0) {
                return true; // a client has overwritten its frames
            }
            final ParityEncoder parity = length <= ParityLayout.DATAGRAM_LIMIT ? flow.parity() : null;
            if (parity == null && flow.parity() != null && !flow.parity().isEmpty()) {
                addParity(flow); // a group has no holes, because the receiver computes the position of a lost datagram
            }
            datagram.wrap(frames, offset, length);
            final int trimmedLength = ZeroTail.trimmedLength(datagram, length);
            final boolean isFilled = trimmedLength == length && shouldFill(offset, length, fullLength, flow);
            final int room = batch.room(isFilled ? fullLength : trimmedLength);
            if (room == 0) {
                return false;
            }
            final int count = trimmedLength == spanLength && !isFilled
                    ? equalCount(offset, end, length, parity == null ? room : Math.min(room, parity.room()))
                    : 1;
            if (isFilled) {
                filled.putBytes(0, term, offset, length);
                filled.setMemory(length, fullLength - length, (byte) 0);
                add(filled.byteBuffer(), 0, fullLength, 1, flow);
            } else {
                add(frames, offset, trimmedLength, count, flow);
            }
            flow.onSent(trimmedLength + batch.extraLength(), count);
            flow.onAdded(termPosition + offset, spanLength, count, length - trimmedLength);
            if (parity != null) {
                for (int i = 0; i < count; i++) {
                    parity.add(term, offset + i * length, length, spanLength);
                }
                if (parity.room() <= 0) {
                    addParity(flow);
                }
            }
            offset += count * length;
        }
        return true;
    }

    /**
     * Adds one datagram of frames that were sent before.
     *
     * @return the bytes of the term that they fill; 0 if the request began inside a frame; or {@link PacedSendEndpoint#BLOCKED}.
     */
    int addRepair(final ByteBuffer frames, final PacedFlow flow) {
        term.wrap(frames);
        if (measure(frames.position(), frames.limit(), flow.mtu()) != frames.remaining()) {
            return 0;
        }
        return addTrimmed(frames, flow) ? spanLength : PacedSendEndpoint.BLOCKED;
    }

    /** Adds the parity of the datagrams since the last one. It is dropped if the socket is full. */
    void addParity(final PacedFlow flow) {
        final ByteBuffer parity = flow.parity().finish();
        // The system refuses a whole batch if it would have to fragment a datagram, but not a single datagram.
        final boolean needsOwnCall = parity.remaining() > flow.mtu();
        if ((!needsOwnCall || batch.flush()) && addTrimmed(parity, flow) && needsOwnCall) {
            batch.flush();
        }
    }

    /**
     * Returns whether a datagram lacks at most a quarter of its full length, and whether its stream fills such datagrams. Without a path,
     * the receiver removes filler only after a single frame.
     */
    private boolean shouldFill(final int offset, final int length, final int fullLength, final PacedFlow flow) {
        return flow.fillsDatagrams()
                && fullLength <= filled.capacity()
                && length < fullLength
                && length >= fullLength - fullLength / 4
                && (fullLength > flow.mtu() ? length == spanLength : alignedLength(offset) == length);
    }

    /** Extends a measured datagram by the next frames of data, if its path carries more than the MTU. Frames that end with zeros stay alone. */
    private int grow(final int offset, final int length, final int limit, final PacedFlow flow) {
        if (limit <= flow.mtu() || length == 0 || length != spanLength || !endsWithData(offset, length)) {
            return length;
        }
        while (limit - spanLength >= HEADER_LENGTH) {
            final int next = offset + spanLength;
            final int frameLength = alignedLength(next);
            if (frameLength <= 0
                    || frameLength > limit - spanLength
                    || FrameDescriptor.frameType(term, next) != HeaderFlyweight.HDR_TYPE_DATA
                    || !endsWithData(next, frameLength)) {
                break;
            }
            spanLength += frameLength;
        }
        return spanLength;
    }

    /** Returns whether {@link ZeroTail} would omit nothing. */
    private boolean endsWithData(final int offset, final int length) {
        final int last = offset + length - FrameDescriptor.FRAME_ALIGNMENT;
        return (term.getLong(last) | term.getLong(last + 8) | term.getLong(last + 16) | term.getLong(last + 24)) != 0;
    }

    private boolean addTrimmed(final ByteBuffer message, final PacedFlow flow) {
        datagram.wrap(message, message.position(), message.remaining());
        final int length = ZeroTail.trimmedLength(datagram, message.remaining());
        if (batch.room(length) == 0) {
            return false;
        }
        add(message, message.position(), length, 1, flow);
        flow.onSent(length + batch.extraLength(), 1);
        return true;
    }

    /** Adds adjacent datagrams, for which the batch has room. Without keys, they are lost. */
    private void add(final ByteBuffer from, final int offset, final int length, final int count, final PacedFlow flow) {
        batch.add(from, offset, length, count, flow.peer());
        batchFlow = flow;
    }

    /** Returns the length of the frames from an offset on that fit one datagram, and sets {@link #spanLength}. */
    private int measure(final int offset, final int end, final int mtu) {
        final int limit = Math.min(mtu, end - offset);
        int length = 0;
        spanLength = 0;
        while (length == spanLength && limit - length >= HEADER_LENGTH) {
            final int frameLength = alignedLength(offset + length);
            final int type = FrameDescriptor.frameType(term, offset + length);
            final int sentLength = type == HeaderFlyweight.HDR_TYPE_PAD ? HEADER_LENGTH : frameLength;
            if (frameLength <= 0 || sentLength > limit - length || type > HeaderFlyweight.HDR_TYPE_DATA) {
                break;
            }
            length += sentLength;
            spanLength += frameLength;
        }
        return length;
    }

    /** Counts a datagram and the frames after it that have the same length and need no trimming, up to a limit. */
    private int equalCount(final int offset, final int end, final int length, final int limit) {
        int count = 1;
        for (int next = offset + length;
                count < limit
                        && next <= end - length
                        && alignedLength(next) == length
                        && !FrameDescriptor.isPaddingFrame(term, next)
                        && term.getLong(next + length - Long.BYTES) != 0;
                next += length) {
            count++;
        }
        return count;
    }

    private int alignedLength(final int offset) {
        return BitUtil.align(DataHeaderFlyweight.fragmentLength(term, offset), FrameDescriptor.FRAME_ALIGNMENT);
    }

    void free() {
        BufferUtil.free(filled);
    }
}
