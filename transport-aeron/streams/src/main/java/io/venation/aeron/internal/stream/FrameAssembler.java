package io.venation.aeron.internal.stream;

import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.DirectMemory;
import io.venation.seal.internal.ShortFrames;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reassembles the fragments of sealed frames in a buffer. The frames have the same stride and alignment as in a term.
 *
 * <p>One thread: the polling agent. Allocates nothing after construction.
 */
public final class FrameAssembler {
    /** The most frames of one call. */
    public static final int LIMIT = 16;

    private static final int STRIDE = SealedFrameLayout.STRIDE;
    private static final int HEADER_LENGTH = SealedFrameLayout.HEADER_LENGTH;

    private final UnsafeBuffer buffer = DirectMemory.allocate(LIMIT * STRIDE);
    private final FragmentHandler onFragment = this::onFragment;
    private final long[] positions = new long[LIMIT];
    private final long[] brokenPositions = new long[2];
    private int frameCount;
    private int brokenCount;
    /** Bytes of the next frame that have arrived, or -1 if none has begun. */
    private int partialLength = -1;

    private final boolean acceptsShortFrames;
    /** A late subscriber of messages can start inside a frame, which is no loss. */
    private boolean isJoining;

    public FrameAssembler(final boolean acceptsShortFrames) {
        this.acceptsShortFrames = acceptsShortFrames;
        isJoining = acceptsShortFrames;
    }

    /**
     * Reassembles frames and overwrites the previous ones. Stops after a message that is no frame.
     *
     * @param image of a stream that carries only sealed frames.
     * @param limit frames, at most {@code FrameBatch.LIMIT}.
     * @return the number of complete frames in {@link #buffer()}.
     */
    public int assemble(final Image image, final int limit) {
        if (partialLength > 0) {
            buffer.putBytes(HEADER_LENGTH, buffer, frameCount * STRIDE + HEADER_LENGTH, partialLength);
        }
        if (partialLength >= 0) {
            positions[0] = positions[frameCount];
        }
        frameCount = 0;
        while (frameCount < limit && brokenCount == 0 && image.poll(onFragment, 1) > 0) {
            // one fragment at a time: in a file transfer, the next message can belong to another file
        }
        return frameCount;
    }

    private void onFragment(final DirectBuffer term, final int offset, final int length, final Header header) {
        final byte flags = header.flags();
        final long position = header.position();
        if ((flags & FrameDescriptor.BEGIN_FRAG_FLAG) != 0) {
            if (partialLength >= 0) {
                brokenPositions[brokenCount++] = positions[frameCount];
            }
            partialLength = 0;
            isJoining = false;
        } else if (isJoining) {
            return;
        }
        if (partialLength < 0 || partialLength + length > SealedFrameLayout.LENGTH) {
            partialLength = -1;
            brokenPositions[brokenCount++] = position;
            return;
        }
        buffer.putBytes(frameCount * STRIDE + HEADER_LENGTH + partialLength, term, offset, length);
        positions[frameCount] = position;
        partialLength += length;
        if ((flags & FrameDescriptor.END_FRAG_FLAG) != 0) {
            final long address = buffer.addressOffset() + frameCount * STRIDE + HEADER_LENGTH;
            if (partialLength == SealedFrameLayout.LENGTH
                    || (acceptsShortFrames && ShortFrames.restore(address, partialLength))) {
                frameCount++;
            } else {
                brokenPositions[brokenCount++] = position;
            }
            partialLength = -1;
        }
    }

    public UnsafeBuffer buffer() {
        return buffer;
    }

    /** Returns the stream position after a complete frame. */
    public long position(final int index) {
        return positions[index];
    }

    /** Returns whether a message that is no frame waits to be rejected. */
    public boolean hasBroken() {
        return brokenCount > 0;
    }

    /** Removes the oldest of these messages. Returns its stream position. */
    public long removeBroken() {
        final long position = brokenPositions[0];
        brokenPositions[0] = brokenPositions[1];
        brokenCount--;
        return position;
    }

    /** Returns whether a frame has begun and its end has not arrived. */
    public boolean hasPartial() {
        return partialLength >= 0;
    }

    /** Removes that frame. Returns the stream position after its last fragment. */
    public long removePartial() {
        partialLength = -1;
        return positions[frameCount];
    }
}
