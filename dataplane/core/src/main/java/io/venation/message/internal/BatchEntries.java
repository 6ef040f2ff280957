package io.venation.message.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.venation.message.MessageAttributes;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes entries that must stay together in one {@linkplain BlockLayout block}. For each message, call {@link #begin}, then {@link #field}
 * for the name and the value of each header, then {@link #end}. A length of -1 means null.
 *
 * <p>One thread at a time. Allocates only when it grows.
 */
public final class BatchEntries {
    /** The most headers of a message. */
    public static final int HEADER_LIMIT = 4_096;

    private final MutableDirectBuffer bytes;
    private final ExpandableArrayBuffer attributes = new ExpandableArrayBuffer();
    private int length;
    private int count;
    private int attributesLength;
    private long highestTimestampMs = Long.MIN_VALUE;

    /** Encodes into a buffer that has room for all entries, or grows. */
    public BatchEntries(final MutableDirectBuffer bytes) {
        this.bytes = bytes;
    }

    /** Begins a message with {@linkplain AttributeLayout attributes}. The timestamp can be {@link MessageAttributes#NO_TIMESTAMP}. */
    public void begin(
            final long timestampMs,
            final DirectBuffer key,
            final int keyOffset,
            final int keyLength,
            final int headerCount) {
        highestTimestampMs = Math.max(highestTimestampMs, timestampMs);
        final int optional =
                (keyLength < 0 ? 0 : AttributeLayout.KEY) | (headerCount == 0 ? 0 : AttributeLayout.HEADERS);
        final boolean hasTimestamp = timestampMs != MessageAttributes.NO_TIMESTAMP;
        attributes.putByte(0, (byte) (hasTimestamp ? AttributeLayout.TIMESTAMP | optional : optional));
        attributes.putLong(1, timestampMs, LITTLE_ENDIAN);
        attributesLength = hasTimestamp ? 1 + Long.BYTES : 1;
        if (keyLength >= 0) {
            field(key, keyOffset, keyLength);
        }
        if (headerCount > 0) {
            attributesLength = BlockLayout.putNumber(attributes, attributesLength, headerCount);
        }
    }

    /** Adds the name or the value of a header. */
    public void field(final DirectBuffer from, final int offset, final int fieldLength) {
        attributesLength = BlockLayout.putNumber(attributes, attributesLength, fieldLength + 1L);
        if (fieldLength > 0) {
            attributes.putBytes(attributesLength, from, offset, fieldLength);
            attributesLength += fieldLength;
        }
    }

    /** Ends a message with its value. */
    public void end(final DirectBuffer value, final int offset, final int valueLength) {
        if (valueLength < 0) {
            attributes.putByte(0, (byte) (attributes.getByte(0) | AttributeLayout.NULL_VALUE));
        }
        final int width = BlockLayout.putNumber(bytes, length, attributesLength) - length;
        putHead(width + attributesLength + Math.max(0, valueLength), BlockLayout.RECORD);
        length = BlockLayout.putNumber(bytes, length, attributesLength);
        put(attributes, 0, attributesLength);
        put(value, offset, valueLength);
        count++;
    }

    /** Adds an annotation of the next messages. Its bytes start with its type. */
    public void annotate(final DirectBuffer annotation, final int annotationLength) {
        putHead(annotationLength, BlockLayout.ANNOTATION);
        put(annotation, 0, annotationLength);
    }

    private void putHead(final long entryLength, final int kind) {
        length = BlockLayout.putNumber(bytes, length, entryLength << BlockLayout.KIND_BITS | kind);
    }

    private void put(final DirectBuffer from, final int offset, final int partLength) {
        if (partLength > 0) {
            bytes.putBytes(length, from, offset, partLength);
            length += partLength;
        }
    }

    /** Removes all entries. */
    public void clear() {
        length = 0;
        count = 0;
        highestTimestampMs = Long.MIN_VALUE;
    }

    /** Returns the entries, from index 0 on. */
    public DirectBuffer buffer() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /** Returns the number of messages. */
    public int count() {
        return count;
    }

    public long highestTimestampMs() {
        return highestTimestampMs;
    }
}
