package io.venation.log;

import io.venation.message.MessageAttributes;
import io.venation.message.internal.BatchEntries;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.MessageSender;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A checked message that waits for a writer.
 *
 * @param entries null if the message has only a value. Otherwise they contain all of it.
 */
record Draft(DirectBuffer value, int offset, int length, BatchEntries entries) {
    private static final BatchEntries NO_ANNOTATIONS = new BatchEntries(new UnsafeBuffer(new byte[0]));

    /** The key and the value can be null. */
    static Draft of(
            final DirectBuffer key,
            final DirectBuffer value,
            final int offset,
            final int length,
            final MessageAttributes.Header[] headers,
            final int maxLength) {
        if (value != null) {
            Objects.checkFromIndexSize(offset, length, value.capacity());
        }
        long total = (value == null ? 0L : length) + (key == null ? 0 : key.capacity());
        requireLength(total, maxLength);
        if (key == null && value != null && headers.length == 0) {
            return new Draft(value, offset, length, null);
        }
        if (headers.length > BatchEntries.HEADER_LIMIT) {
            throw new IllegalArgumentException(
                    headers.length + " headers: a message can have " + BatchEntries.HEADER_LIMIT);
        }
        final BatchEntries entries = new BatchEntries(new ExpandableArrayBuffer());
        entries.begin(MessageAttributes.NO_TIMESTAMP, key, 0, lengthOf(key), headers.length);
        for (final MessageAttributes.Header header : headers) {
            final DirectBuffer name = wrap(header.name().getBytes(StandardCharsets.UTF_8));
            final DirectBuffer field = wrap(header.value());
            total += name.capacity() + (field == null ? 0L : field.capacity());
            requireLength(total, maxLength);
            entries.field(name, 0, name.capacity());
            entries.field(field, 0, lengthOf(field));
        }
        entries.end(value, offset, value == null ? -1 : length);
        requireLength(entries.length(), maxLength);
        return new Draft(null, 0, 0, entries);
    }

    private static void requireLength(final long length, final int maxLength) {
        if (length > maxLength) {
            throw new IllegalArgumentException(
                    "length=" + length + ": a message must have 0.." + maxLength + " bytes, with its key and headers");
        }
    }

    /** Returns -1 for null. */
    static int lengthOf(final DirectBuffer buffer) {
        return buffer == null ? -1 : buffer.capacity();
    }

    static DirectBuffer wrap(final byte[] bytes) {
        return bytes == null ? null : new UnsafeBuffer(bytes);
    }

    /** Wraps the remaining bytes, and leaves the position as it is. */
    static DirectBuffer wrap(final ByteBuffer bytes) {
        return bytes == null ? null : new UnsafeBuffer(bytes, bytes.position(), bytes.remaining());
    }

    /** Returns a result of {@link MessageSender#offer}. */
    long offerTo(final MessageSender sender) {
        return entries == null
                ? sender.offer(value, offset, length, MessageLayout.NO_POSITION)
                : sender.offerEntries(NO_ANNOTATIONS, entries, MessageLayout.NO_POSITION);
    }
}
