package io.venation.message.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.DirectMemory;
import io.venation.seal.internal.FrameSealer;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Packs messages into a batch of frames, and seals it: {@link #add} messages, {@link #seal}, use the frames, and repeat.
 *
 * <p>One thread at a time. Allocates nothing after construction, except through its {@link BlockWriter}.
 */
public final class MessageEncoder implements AutoCloseable {
    /** The largest number of frames in a batch. They fill all lanes of a kernel. */
    public static final int BATCH_LIMIT = 16;

    /** Takes the place of a position, and requests a frame that only records the level of compression. */
    static final long LEVEL_AS_POSITION = -3;

    /** Takes the place of a position. The bytes are the position (i64), the number of messages (i32), and {@link BatchEntries}. */
    static final long ENTRIES_AS_POSITION = -4;

    static final int ENTRIES_OFFSET = Long.BYTES + Integer.BYTES;

    /** Takes the place of a position. The bytes are an {@link #endRequest}. */
    static final long END_AS_POSITION = -5;

    private static final int END_DATA_OFFSET = 2 * Long.BYTES;

    /** With fewer free frames, a block would be too short to compress well. */
    private static final int LEAST_BLOCK_FRAMES = 6;

    private final UnsafeBuffer frames = DirectMemory.allocate(BATCH_LIMIT * SealedFrameLayout.STRIDE);
    private final int[] payloadLengths = new int[BATCH_LIMIT];
    private final FrameSealer sealer;
    private final long segmentFrames;
    /** Null if the messages go directly into frames. */
    private final BlockWriter blocks;

    private long sequence;
    private long number;
    private long position;
    /** The position after the messages in {@link #blocks}. */
    private long blockPosition;

    private long timeMs;
    private int frameCount;
    /** The free space of the last frame, as offsets in {@link #frames}. */
    private int cursor;

    private int limit;
    /** Bytes of a long message or a block that are in frames already. */
    private int packedLength;
    /** The length of the last frame's payload if it is only the start of a message that never ends; otherwise 0. */
    private int markerLength;

    /** Whether {@link #addEnd} has begun, and not finished. */
    private boolean isEnding;

    /** Creates an encoder that continues a stream. */
    public MessageEncoder(final FrameSealer sealer, final StreamEnd end) {
        this(sealer, end, Long.MAX_VALUE, null);
    }

    /** Creates an encoder for a journal whose segments have this many frames. It owns the writer of blocks, which can be null. */
    public MessageEncoder(
            final FrameSealer sealer, final StreamEnd end, final long segmentFrames, final BlockWriter blocks) {
        this.blocks = blocks;
        blockPosition = end.position();
        this.sealer = sealer;
        this.segmentFrames = segmentFrames;
        sequence = end.sequence();
        number = end.number();
        position = end.position();
        timeMs = end.timeMs();
    }

    /**
     * Adds a message.
     *
     * @param attached the writer's position, ≥ 0, or {@link MessageLayout#NO_POSITION}.
     * @return false if the batch is full. Seal it, and add the same message again.
     */
    public boolean add(final DirectBuffer buffer, final int offset, final int length, final long attached) {
        if (attached == NoteLayout.AS_POSITION) {
            endBlock();
            return addNote(buffer, offset, length);
        }
        if (attached == LEVEL_AS_POSITION) {
            endBlock();
            return beginMarker(blockMagic(), MessageLayout.FRAGMENT_OFFSET);
        }
        if (attached == END_AS_POSITION) {
            return addEnd(buffer, offset, length);
        }
        if (blocks != null) {
            return addToBlock(buffer, offset, length, attached);
        }
        if (length > MessageLayout.WHOLE_LIMIT) {
            if (!addFragments(buffer, offset, length, MessageLayout.MAGIC | MessageLayout.FRAGMENT_FLAG)) {
                return false;
            }
            number++;
        } else {
            final int index = reserve(length);
            if (index < 0) {
                return false;
            }
            frames.putBytes(index, buffer, offset, length);
            commit(length);
        }
        if (attached != MessageLayout.NO_POSITION) {
            position = attached;
        }
        return true;
    }

    /** Returns where the next whole message belongs in {@link #buffer()}, or -1 if the batch is full. Changes nothing. Not for blocks. */
    int reserve(final int length) {
        if (cursor + MessageLayout.PREFIX_LENGTH + length <= limit) {
            return cursor + MessageLayout.PREFIX_LENGTH;
        }
        return frameCount == BATCH_LIMIT
                ? -1
                : frameOffset(frameCount) + MessageLayout.HEADER_LENGTH + MessageLayout.PREFIX_LENGTH;
    }

    /** Adds the message that the caller has written after {@link #reserve}. */
    void commit(final int length) {
        if (cursor + MessageLayout.PREFIX_LENGTH + length > limit) {
            beginFrame(MessageLayout.MAGIC);
        }
        frames.putShort(cursor, (short) length, LITTLE_ENDIAN);
        cursor += MessageLayout.PREFIX_LENGTH + length;
        number++;
    }

    UnsafeBuffer buffer() {
        return frames;
    }

    /** Returns about how many bytes the frames of the batch have. */
    int length() {
        return frameCount == 0 ? 0 : cursor - frameOffset(0);
    }

    /** Does the same as {@link #add} for a whole message, but returns false instead of compressing a full block. */
    boolean addQuickly(final DirectBuffer buffer, final int offset, final int length, final long attached) {
        return (blocks == null || blocks.fits(length, 1, freeBytes())) && add(buffer, offset, length, attached);
    }

    /** A message counts as added only if the batch has room for all frames of its block. So a long one is compressed at once. */
    private boolean addToBlock(final DirectBuffer buffer, final int offset, final int length, final long attached) {
        if (packedLength > 0) {
            return endBlock();
        }
        final boolean hasEntries = attached == ENTRIES_AS_POSITION;
        final int count = hasEntries ? buffer.getInt(offset + Long.BYTES) : 1;
        if (!blocks.fits(length, count, freeBytes())) {
            endBlock();
        }
        final boolean fits = blocks.fits(length, count, freeBytes());
        if (!fits && frameCount > 0) {
            return false;
        }
        if (hasEntries) {
            blocks.addEntries(buffer, offset + ENTRIES_OFFSET, length - ENTRIES_OFFSET, count);
        } else {
            blocks.add(buffer, offset, length);
        }
        final long last = hasEntries ? buffer.getLong(offset) : attached;
        if (last != MessageLayout.NO_POSITION) {
            blockPosition = last;
        }
        return fits || endBlock();
    }

    /** Returns the room of the batch for a block. */
    private int freeBytes() {
        final int count = BATCH_LIMIT - frameCount;
        return count < LEAST_BLOCK_FRAMES ? 0 : count * MessageLayout.FRAGMENT_LIMIT;
    }

    /** Moves the open block into frames. Returns false if the batch is full before the end of a long one. */
    private boolean endBlock() {
        if (blocks == null || blocks.count() == 0) {
            return true;
        }
        if (packedLength == 0) {
            blocks.finish();
        }
        if (!addFragments(blocks.block(), 0, blocks.blockLength(), blockMagic())) {
            return false;
        }
        number += blocks.count();
        position = blockPosition;
        blocks.clear();
        return true;
    }

    private boolean addFragments(final DirectBuffer buffer, final int offset, final int length, final int magic) {
        while (packedLength < length) {
            if (!beginFrame(magic)) {
                return false;
            }
            final int frame = frameOffset(frameCount - 1);
            final int fragmentLength = Math.min(MessageLayout.FRAGMENT_LIMIT, length - packedLength);
            frames.putInt(frame + MessageLayout.MESSAGE_LENGTH_OFFSET, length, LITTLE_ENDIAN);
            frames.putInt(frame + MessageLayout.MESSAGE_OFFSET_OFFSET, packedLength, LITTLE_ENDIAN);
            frames.putBytes(frame + MessageLayout.FRAGMENT_OFFSET, buffer, offset + packedLength, fragmentLength);
            cursor = frame + MessageLayout.FRAGMENT_OFFSET + fragmentLength;
            packedLength += fragmentLength;
        }
        packedLength = 0;
        return true;
    }

    /** A note that ends a segment also starts the next one, because the retention can delete it before the next message. */
    private boolean addNote(final DirectBuffer body, final int offset, final int length) {
        final int count = (sequence + frameCount + 1) % segmentFrames == 0 ? 2 : 1;
        if (frameCount + count > BATCH_LIMIT) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            beginMarker(MessageLayout.MAGIC | MessageLayout.FRAGMENT_FLAG, NoteLayout.LENGTH);
            frames.putBytes(frameOffset(frameCount - 1) + MessageLayout.FRAGMENT_OFFSET, body, offset, length);
        }
        return true;
    }

    /**
     * Returns a request to end a segment early.
     *
     * @param sequence   of the next frame. If the stream has continued meanwhile, the encoder drops the request.
     * @param lastTimeMs of the last message.
     * @param data       of the {@linkplain CarryLayout carry}.
     */
    public static byte[] endRequest(final long sequence, final long lastTimeMs, final byte[] data) {
        return ByteBuffer.allocate(END_DATA_OFFSET + data.length)
                .order(LITTLE_ENDIAN)
                .putLong(sequence)
                .putLong(lastTimeMs)
                .put(data)
                .array();
    }

    /**
     * Fills the segment, and begins the next one with a carry. Another carry precedes the fillers, so that an interruption leaves the data
     * among the last frames. Returns as {@link #add} does.
     */
    public boolean addEnd(final DirectBuffer request, final int offset, final int length) {
        endBlock();
        final long first = request.getLong(offset, LITTLE_ENDIAN);
        isEnding |= sequence + frameCount == first;
        final int count = Math.max(1, Math.ceilDiv(length - END_DATA_OFFSET, CarryLayout.DATA_LIMIT));
        final long next =
                first % segmentFrames == 0 ? first : Math.ceilDiv(first + count, segmentFrames) * segmentFrames;
        final int magic = blocks == null ? MessageLayout.MAGIC | MessageLayout.FRAGMENT_FLAG : blockMagic();
        for (long present = sequence + frameCount; isEnding && present < next + count; present++) {
            final int index = (int) (present - (present < next ? first : next));
            final int start = END_DATA_OFFSET + Math.min(index, count) * CarryLayout.DATA_LIMIT;
            final int dataLength = Math.min(CarryLayout.DATA_LIMIT, length - start);
            if (!beginMarker(
                    magic, index < count ? CarryLayout.DATA_OFFSET + dataLength : MessageLayout.FRAGMENT_OFFSET)) {
                return false;
            }
            if (index < count) {
                final int frame = frameOffset(frameCount - 1);
                CarryLayout.write(
                        frames.addressOffset() + frame,
                        index,
                        count,
                        request.getLong(offset + Long.BYTES, LITTLE_ENDIAN),
                        dataLength);
                frames.putBytes(frame + CarryLayout.DATA_OFFSET, request, offset + start, dataLength);
            }
        }
        isEnding = false;
        return true;
    }

    /** Begins a message or a block that never ends. Its frame has zeros after the payload. */
    private boolean beginMarker(final int magic, final int payloadLength) {
        if (!beginFrame(magic)) {
            return false;
        }
        final int frame = frameOffset(frameCount - 1);
        frames.putInt(frame + MessageLayout.MESSAGE_LENGTH_OFFSET, MessageLayout.WHOLE_LIMIT + 1, LITTLE_ENDIAN);
        frames.putInt(frame + MessageLayout.MESSAGE_OFFSET_OFFSET, 0);
        cursor = limit;
        markerLength = payloadLength;
        return true;
    }

    private int blockMagic() {
        return MessageLayout.BLOCK_MAGIC | blocks.level() << MessageLayout.FLAGS_SHIFT;
    }

    private boolean beginFrame(final int magic) {
        if (frameCount == BATCH_LIMIT) {
            return false;
        }
        if (frameCount > 0) {
            endFrame();
        }
        final int frame = frameOffset(frameCount++);
        frames.putInt(frame, magic, LITTLE_ENDIAN);
        frames.putLong(frame + MessageLayout.NUMBER_OFFSET, number, LITTLE_ENDIAN);
        cursor = frame + MessageLayout.HEADER_LENGTH;
        limit = frame + LatticeFrame.LENGTH;
        return true;
    }

    private void endFrame() {
        final int frame = frameOffset(frameCount - 1);
        final long count = number - frames.getLong(frame + MessageLayout.NUMBER_OFFSET, LITTLE_ENDIAN);
        payloadLengths[frameCount - 1] = markerLength > 0 ? markerLength : cursor - frame;
        markerLength = 0;
        frames.putShort(frame + MessageLayout.END_OFFSET, (short) (cursor - frame), LITTLE_ENDIAN);
        frames.putShort(frame + MessageLayout.COUNT_OFFSET, (short) count, LITTLE_ENDIAN);
        frames.putLong(frame + MessageLayout.POSITION_OFFSET, position, LITTLE_ENDIAN);
    }

    /** Returns whether the batch has its last frame. */
    boolean isFull() {
        return frameCount == BATCH_LIMIT;
    }

    boolean isEmpty() {
        return frameCount == 0 && (blocks == null || blocks.count() == 0);
    }

    /** Seals the batch, and returns the number of its frames. They are valid until the next {@link #add}. */
    public int seal(final long nowMs) {
        if (packedLength == 0) {
            endBlock();
        }
        final int count = frameCount;
        if (count > 0) {
            endFrame();
            timeMs = Math.max(timeMs, nowMs);
            for (int i = 0; i < count; i++) {
                frames.putLong(frameOffset(i) + MessageLayout.TIME_OFFSET, timeMs, LITTLE_ENDIAN);
            }
            sealer.seal(address(0), SealedFrameLayout.STRIDE, count, sequence, payloadLengths);
            sequence += count;
            frameCount = 0;
            limit = 0;
        }
        return count;
    }

    /** Returns the address of a sealed frame of the batch. */
    public long address(final int index) {
        return frames.addressOffset() + frameOffset(index) - SealedFrameLayout.FRAME_OFFSET;
    }

    /** Frees the batch. Idempotent. */
    @Override
    public void close() {
        DirectMemory.free(frames);
        if (blocks != null) {
            blocks.close();
        }
    }

    private static int frameOffset(final int index) {
        return index * SealedFrameLayout.STRIDE + SealedFrameLayout.HEADER_LENGTH + SealedFrameLayout.FRAME_OFFSET;
    }
}
