package io.venation.aeron.internal.encryption;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.venation.aeron.internal.socket.ReceiveBatch;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decrypts the datagrams of a {@link ReceiveBatch}, and returns consecutive ones of a stream as one. Aeron allows any number of frames in
 * a datagram, so the guards and Aeron then check and insert all of them at once.
 *
 * <p>It merges only datagrams that consist of one whole frame of data each, have one source and key, and follow all received data of their
 * image. So a merged datagram has the same effect as its parts, and any sender could have sent it as it is.
 *
 * <p>It also removes the filler of a datagram.
 *
 * <p>One thread: the driver's receiver. Allocates nothing.
 */
final class PlainDatagrams {
    private static final int COUNT_LIMIT = 128;

    /** Has the state of the socket's images. */
    @FunctionalInterface
    public interface Images {
        /** Returns whether a frame belongs to the image of a line, and follows all data that the image has received. */
        boolean isAhead(UnsafeBuffer buffer, int frameOffset);
    }

    /** Null if the socket is not encrypted. */
    private final DatagramCipher cipher;

    private final Images images;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(DatagramLayout.DATAGRAM_LIMIT);
    private final UnsafeBuffer frames = new UnsafeBuffer(bytes);
    /** Datagram i is between the offsets i and i + 1. */
    private final int[] offsets = new int[COUNT_LIMIT + 1];

    private final InetSocketAddress[] sources = new InetSocketAddress[COUNT_LIMIT];
    private final InetAddress[] locals = new InetAddress[COUNT_LIMIT];
    private InetAddress takenLocal;
    private int firstIndex;
    private int endIndex;
    private int takenCount;
    private int takenLength;

    PlainDatagrams(final DatagramCipher cipher, final Images images) {
        this.cipher = cipher;
        this.images = images;
    }

    boolean isEmpty() {
        return firstIndex == endIndex;
    }

    /** Returns how many datagrams of a batch's next run fit. If this object is empty, at least one does. */
    int room(final ReceiveBatch batch) {
        final int freeBytes = bytes.capacity() - offsets[endIndex];
        return Math.min(Math.min(batch.count(), COUNT_LIMIT - endIndex), freeBytes / Math.max(1, batch.length()));
    }

    /** Adds datagrams of a batch's next run, for which there is room. Returns their number, which is 0 if the first is refused. */
    int add(final ReceiveBatch batch, final int count) {
        final int length = batch.length() - (cipher == null ? 0 : DatagramLayout.OVERHEAD);
        int addedCount = count;
        if (cipher == null) {
            bytes.put(offsets[endIndex], batch.bytes(), batch.offset(), count * length);
        } else {
            addedCount =
                    cipher.decryptRun(batch.bytes(), batch.offset(), batch.length(), count, bytes, offsets[endIndex]);
        }
        final InetSocketAddress source =
                cipher == null || addedCount == 0 ? batch.source() : cipher.source(batch.source());
        for (int i = 0; i < addedCount; i++) {
            sources[endIndex] = source;
            locals[endIndex] = batch.local();
            offsets[endIndex + 1] = offsets[endIndex] + length;
            endIndex++;
        }
        return addedCount;
    }

    /**
     * Removes the next datagram, with those that can be merged with it.
     *
     * @param buffer receives them at its start, as far as one datagram fits. Its position is the length then.
     * @return the source.
     */
    InetSocketAddress take(final ByteBuffer buffer) {
        final int offset = offsets[firstIndex];
        final InetSocketAddress source = sources[firstIndex];
        int end = firstIndex + 1;
        takenLength = offsets[end] - offset;
        if (end < endIndex && isOneFrame(firstIndex) && images.isAhead(frames, offset)) {
            while (end < endIndex && offsets[end + 1] - offset <= buffer.capacity() && continues(end)) {
                takenLength = Math.max(takenLength, offsets[end + 1] - offsets[end]);
                end++;
            }
        }
        final int endOffset = isOneFrame(end - 1) ? offsets[end - 1] + firstLength(end - 1) : offsets[end];
        final int length = Math.min(endOffset - offset, buffer.capacity());
        buffer.clear().put(0, bytes, offset, length).position(length);
        takenCount = end - firstIndex;
        takenLocal = locals[firstIndex];
        firstIndex = end;
        if (isEmpty()) {
            firstIndex = 0;
            endIndex = 0;
        }
        return source;
    }

    /** Returns how many datagrams the last {@link #take} has removed. */
    int takenCount() {
        return takenCount;
    }

    /** Returns the length of the longest of them. */
    int takenLength() {
        return takenLength;
    }

    /** Returns whether a datagram is one whole frame of data, with or without filler. No frame has the length 0, with which filler begins. */
    private boolean isOneFrame(final int index) {
        final int offset = offsets[index];
        final int length = offsets[index + 1] - offset;
        if (length <= DataHeaderFlyweight.HEADER_LENGTH
                || FrameDescriptor.frameVersion(frames, offset) != HeaderFlyweight.CURRENT_VERSION
                || FrameDescriptor.frameType(frames, offset) != HeaderFlyweight.HDR_TYPE_DATA) {
            return false;
        }
        final int frameLength = firstLength(index);
        return frameLength == length
                || (frameLength > 0
                        && frameLength <= length - FrameDescriptor.FRAME_ALIGNMENT
                        && frames.getInt(offset + frameLength) == 0);
    }

    private int firstLength(final int index) {
        return BitUtil.align(
                DataHeaderFlyweight.fragmentLength(frames, offsets[index]), FrameDescriptor.FRAME_ALIGNMENT);
    }

    /** Returns whether a datagram directly follows the one before it, in the same term. */
    @SuppressWarnings("ReferenceEquality") // equal addresses can have different peers
    private boolean continues(final int index) {
        final int last = offsets[index - 1];
        final int offset = offsets[index];
        return sources[index] == sources[index - 1]
                && firstLength(index - 1) == offset - last
                && isOneFrame(index)
                && difference(last, offset, DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET) == offset - last
                && difference(last, offset, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET) == 0
                && difference(last, offset, DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET) == 0
                && difference(last, offset, DataHeaderFlyweight.TERM_ID_FIELD_OFFSET) == 0;
    }

    private int difference(final int first, final int second, final int field) {
        return frames.getInt(second + field, ByteOrder.LITTLE_ENDIAN)
                - frames.getInt(first + field, ByteOrder.LITTLE_ENDIAN);
    }

    void free() {
        BufferUtil.free(bytes);
    }

    InetAddress takenLocal() {
        return takenLocal;
    }
}
