package io.venation.message.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Collects messages in a {@linkplain BlockLayout block}, and compresses it: {@link #add}, {@link #finish}, {@link #clear}, and repeat.
 *
 * <p>One thread at a time. Allocates only for a block that is longer than the earlier ones.
 */
public final class BlockWriter {
    /** Shorter entries hardly shrink. */
    private static final int LEAST_LENGTH = 256;
    /** If a block of this length does not shrink, the next ones probably do not either. */
    private static final int TELLING_LENGTH = 4_096;
    /** The most blocks that are stored without an attempt. */
    private static final int SKIP_LIMIT = 15;
    /** A smaller gain than this part of the length is not worth the time of the readers. */
    private static final int GAIN_DIVISOR = 32;

    private final BlockCodec codec;
    private final int level;
    private final MessageBuffer plain = new MessageBuffer();
    private final MessageBuffer compressed = new MessageBuffer();

    private int end = BlockLayout.HEADER_LENGTH;
    private int count;
    private UnsafeBuffer finished;
    private int finishedLength;

    private int skipCount;
    private int skipsLeft;

    /** Creates a writer that owns the codec. Level 0 stores all blocks as they are. */
    public BlockWriter(final BlockCodec codec, final int level) {
        this.codec = codec;
        this.level = level;
    }

    int level() {
        return level;
    }

    int count() {
        return count;
    }

    /** Returns whether the block has room for messages, if it must not exceed a length. Without compression, it can be longer than usual. */
    boolean fits(final int length, final int messageCount, final int room) {
        final int limit = level == 0 || skipsLeft > 0 ? room : Math.min(room, BlockLayout.FULL_LENGTH);
        return end + BlockLayout.NUMBER_LIMIT + length <= limit && count + messageCount <= BlockLayout.COUNT_LIMIT;
    }

    /** Adds a message that {@link #fits}, or the only one. */
    void add(final DirectBuffer buffer, final int offset, final int length) {
        plain.reserve(end + BlockLayout.NUMBER_LIMIT + length, count == 0 ? 0 : end);
        final int start =
                BlockLayout.putNumber(plain.bytes, end, (long) length << BlockLayout.KIND_BITS | BlockLayout.MESSAGE);
        plain.bytes.putBytes(start, buffer, offset, length);
        end = start + length;
        count++;
    }

    /** Does the same for the bytes of {@link BatchEntries}. */
    void addEntries(final DirectBuffer buffer, final int offset, final int length, final int messageCount) {
        plain.reserve(end + length, count == 0 ? 0 : end);
        plain.bytes.putBytes(end, buffer, offset, length);
        end += length;
        count += messageCount;
    }

    /** Compresses the block, if that makes it shorter. */
    void finish() {
        final int length = end - BlockLayout.HEADER_LENGTH;
        final int compressedLength = compress(length);
        final boolean hasShrunk = compressedLength < length;
        finished = hasShrunk ? compressed.bytes : plain.bytes;
        finishedLength = BlockLayout.HEADER_LENGTH + compressedLength;
        finished.putByte(BlockLayout.CODEC_OFFSET, (byte) (hasShrunk ? BlockLayout.ZSTANDARD : BlockLayout.STORED));
        finished.putInt(BlockLayout.LENGTH_OFFSET, length, LITTLE_ENDIAN);
    }

    /** Returns the length of the compressed entries, or {@code length} if they stay as they are. */
    private int compress(final int length) {
        if (level == 0 || length < LEAST_LENGTH) {
            return length;
        }
        if (skipsLeft > 0) {
            skipsLeft--;
            return length;
        }
        final int offset = BlockLayout.HEADER_LENGTH;
        compressed.reserve(offset + codec.bound(length), 0);
        final int result =
                codec.compress(plain.bytes.byteBuffer(), offset, length, compressed.bytes.byteBuffer(), offset, level);
        if (result < length - length / GAIN_DIVISOR) {
            skipCount = 0;
            return result;
        }
        if (length >= TELLING_LENGTH) {
            skipsLeft = skipCount;
            skipCount = Math.min(2 * skipCount + 1, SKIP_LIMIT);
        }
        return length;
    }

    /** Returns the finished block, from index 0 on. */
    DirectBuffer block() {
        return finished;
    }

    int blockLength() {
        return finishedLength;
    }

    void clear() {
        end = BlockLayout.HEADER_LENGTH;
        count = 0;
    }

    void close() {
        plain.free();
        compressed.free();
        codec.close();
    }
}
