package io.venation.aeron;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Accesses one lattice frame of 12,288 bytes in place: as Agrona's buffer, at its address, or as a byte buffer for
 * file channels. Inside a claim the frame may be written. Inside a handler it must not be, because other readers share
 * it.
 *
 * <p>A flyweight: its owner moves it to other frames. Copy the bytes to use them later. One thread. Allocates nothing
 * after {@link #byteBuffer()} has been called in each of a log's three terms.
 */
public final class FrameView {
    private static final int PAYLOAD_OFFSET = SealedFrameLayout.HEADER_LENGTH + SealedFrameLayout.FRAME_OFFSET;

    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private final ByteBuffer[] logs = new ByteBuffer[3];
    private final ByteBuffer[] duplicates = new ByteBuffer[logs.length];
    private int current;

    private final int sessionId;

    FrameView() {
        this(0);
    }

    public FrameView(final int sessionId) {
        this.sessionId = sessionId;
    }

    /**
     * Returns which publication has sent a received frame.
     *
     * @return its {@link FramePublication#sessionId()}; 0 inside a claim.
     */
    public int sessionId() {
        return sessionId;
    }

    /** Moves to the frame whose 32-byte header starts at an offset of an off-heap buffer. */
    public void wrap(final UnsafeBuffer log, final int headerOffset) {
        frame.wrap(log, headerOffset + PAYLOAD_OFFSET, LatticeFrame.LENGTH);
    }

    /**
     * Returns the frame as a buffer.
     *
     * @return 12,288 bytes from index 0.
     */
    public MutableDirectBuffer buffer() {
        return frame;
    }

    /**
     * Returns the frame as a byte buffer, to read a file into it or to write it to a file.
     *
     * @return 12,288 bytes between position and limit, not from index 0. The next call resets both.
     */
    public ByteBuffer byteBuffer() {
        final int offset = frame.wrapAdjustment();
        return duplicates[log()].limit(offset + LatticeFrame.LENGTH).position(offset);
    }

    /** Returns the index of the frame's log buffer in {@code logs}. A new log buffer replaces the oldest. */
    private int log() {
        final ByteBuffer log = Objects.requireNonNull(frame.byteBuffer(), "the frame lies in no ByteBuffer");
        for (int i = 0; i < logs.length && logs[current] != log; i++) {
            current = (current + 1) % logs.length;
        }
        if (logs[current] != log) {
            current = (current + 1) % logs.length;
            logs[current] = log;
            duplicates[current] = log.duplicate();
        }
        return current;
    }

    /**
     * Returns the address of the frame.
     *
     * @return absolute address of its first byte.
     */
    public long address() {
        return frame.addressOffset();
    }

    /**
     * Returns the address of the sealed frame, which ends with this frame. It has 12,448 bytes, as a {@code
     * FrameVerifier} expects.
     *
     * @return absolute address of the envelope.
     */
    public long sealedAddress() {
        return frame.addressOffset() - SealedFrameLayout.FRAME_OFFSET;
    }
}
