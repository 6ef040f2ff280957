package io.venation.message.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.venation.message.MessageAttributes;
import io.venation.message.MessageLoss;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Joins the verified fragments of a {@linkplain BlockLayout block}, decompresses it, and steps through its messages. It checks the whole
 * block before the first one.
 *
 * <p>One thread. Allocates only for a block that is longer than the earlier ones.
 */
public final class BlockReader {
    private final BlockCodec codec;
    private final int maxLength;
    private final int entriesLimit;
    private final MessageBuffer joined = new MessageBuffer();
    private final MessageBuffer decompressed = new MessageBuffer();

    private int blockLength;
    private UnsafeBuffer entries;
    private int end;

    // the current message, whose end is the start of the next entry
    private int valueOffset;
    private int valueEnd;
    private int attributesOffset;

    // the last run of annotations before the current message
    private int annotationsOffset;
    private int annotationsEnd;
    private boolean followsAnnotations;

    /** Creates a reader that owns the codec, and accepts messages up to a length. */
    public BlockReader(final BlockCodec codec, final int maxLength) {
        this.codec = codec;
        this.maxLength = maxLength;
        entriesLimit = BlockLayout.entriesLimit(maxLength);
    }

    /** Begins a block. Returns false if it is too long. Its fragments are then ignored. */
    boolean begin(final int length) {
        blockLength = length;
        if (isTooLong()) {
            return false;
        }
        joined.reserve(length, 0);
        return true;
    }

    private boolean isTooLong() {
        return blockLength > BlockLayout.HEADER_LENGTH + entriesLimit;
    }

    void add(final int blockOffset, final DirectBuffer frame, final int offset, final int length) {
        if (!isTooLong()) {
            joined.bytes.putBytes(blockOffset, frame, offset, length);
        }
    }

    /** Moves to the first message of the joined block. Returns null, or why it has no messages to deliver. */
    MessageLoss open(final int count) {
        final long length = isTooLong()
                ? Long.MAX_VALUE
                : Integer.toUnsignedLong(joined.bytes.getInt(BlockLayout.LENGTH_OFFSET, LITTLE_ENDIAN));
        if (length > entriesLimit) {
            return length <= BlockLayout.LENGTH_LIMIT || isTooLong() ? MessageLoss.TOO_LONG : MessageLoss.NOT_MESSAGES;
        }
        final int start = unpack((int) length);
        if (start < 0) {
            return MessageLoss.NOT_MESSAGES;
        }
        end = start + (int) length;
        valueEnd = start;
        for (int i = 0; i < count; i++) {
            if (!next()) {
                return MessageLoss.NOT_MESSAGES;
            }
        }
        if (valueEnd != end) {
            return MessageLoss.NOT_MESSAGES;
        }
        valueEnd = start;
        annotationsEnd = annotationsOffset;
        next();
        return null;
    }

    /** Sets {@link #entries}. Returns the offset of the first one, or -1. */
    private int unpack(final int length) {
        final int offset = BlockLayout.HEADER_LENGTH;
        final int storedLength = blockLength - offset;
        final byte kind = joined.bytes.getByte(BlockLayout.CODEC_OFFSET);
        if (kind == BlockLayout.STORED) {
            entries = joined.bytes;
            return storedLength == length ? offset : -1;
        }
        if (kind != BlockLayout.ZSTANDARD || length == 0) {
            return -1;
        }
        decompressed.reserve(length, 0);
        entries = decompressed.bytes;
        return codec.decompress(joined.bytes.byteBuffer(), offset, storedLength, entries.byteBuffer(), length) == length
                ? 0
                : -1;
    }

    /** Moves to the next message. Returns false if there is none, or an entry is malformed. */
    boolean next() {
        final int start = valueEnd;
        int entryOffset;
        int kind;
        do {
            entryOffset = valueEnd;
            final long head = BlockLayout.getNumber(entries, valueEnd, end);
            final long length = BlockLayout.value(head) >>> BlockLayout.KIND_BITS;
            valueOffset = valueEnd + BlockLayout.width(head);
            if (head < 0 || length > end - valueOffset) {
                return false;
            }
            valueEnd = valueOffset + (int) length;
            kind = (int) BlockLayout.value(head) & BlockLayout.KIND_MASK;
        } while (kind == BlockLayout.ANNOTATION);
        followsAnnotations = entryOffset > start;
        if (followsAnnotations) {
            annotationsOffset = start;
            annotationsEnd = entryOffset;
        }
        attributesOffset = valueOffset;
        return kind == BlockLayout.MESSAGE || (kind == BlockLayout.RECORD && skipAttributes());
    }

    private boolean skipAttributes() {
        final long length = BlockLayout.getNumber(entries, valueOffset, valueEnd);
        final long offset = valueOffset + BlockLayout.width(length) + BlockLayout.value(length);
        attributesOffset = valueOffset + BlockLayout.width(length);
        valueOffset = (int) offset;
        return length >= 0 && offset <= valueEnd;
    }

    MessageAttributes attributes() {
        return AttributeLayout.decode(entries, attributesOffset, valueOffset);
    }

    boolean followsAnnotations() {
        return followsAnnotations;
    }

    void annotations(final AnnotationHandler handler) {
        for (int offset = annotationsOffset; offset < annotationsEnd; ) {
            final long head = BlockLayout.getNumber(entries, offset, annotationsEnd);
            final int length = (int) (BlockLayout.value(head) >>> BlockLayout.KIND_BITS);
            offset += BlockLayout.width(head);
            handler.onAnnotation(entries, offset, length);
            offset += length;
        }
    }

    DirectBuffer buffer() {
        return entries;
    }

    int offset() {
        return valueOffset;
    }

    int length() {
        return valueEnd - valueOffset;
    }

    int maxLength() {
        return maxLength;
    }

    /** Frees the memory. No decoder may run afterwards. */
    public void close() {
        joined.free();
        decompressed.free();
        codec.close();
    }
}
