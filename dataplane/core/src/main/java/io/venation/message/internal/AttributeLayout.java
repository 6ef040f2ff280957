package io.venation.message.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.venation.message.MessageAttributes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Defines and decodes the attributes of a message in a {@linkplain BlockLayout block}.
 *
 * <pre>
 *   flags       u8, then a field for each set bit
 *   timestamp   i64, in ms
 *   key         a field: an LEB128 n and n - 1 bytes, with n = 0 for null
 *   headers     their count as an LEB128, then a field for the name and one for the value of each
 * </pre>
 */
final class AttributeLayout {
    static final int TIMESTAMP = 1;
    static final int KEY = 2;
    static final int HEADERS = 4;
    static final int NULL_VALUE = 8;

    private final DirectBuffer buffer;
    private final int end;
    private int offset;

    private AttributeLayout(final DirectBuffer buffer, final int offset, final int end) {
        this.buffer = buffer;
        this.offset = offset;
        this.end = end;
    }

    static MessageAttributes decode(final DirectBuffer buffer, final int offset, final int end) {
        return offset == end ? MessageAttributes.NONE : new AttributeLayout(buffer, offset, end).read();
    }

    private MessageAttributes read() {
        final int flags = buffer.getByte(pass(1));
        final long timestampMs = (flags & TIMESTAMP) == 0
                ? MessageAttributes.NO_TIMESTAMP
                : buffer.getLong(pass(Long.BYTES), LITTLE_ENDIAN);
        final ByteBuffer key = (flags & KEY) == 0 ? null : field();
        final List<MessageAttributes.Header> headers = (flags & HEADERS) == 0 ? List.of() : headers();
        return new MessageAttributes(timestampMs, key, headers, (flags & NULL_VALUE) != 0);
    }

    private List<MessageAttributes.Header> headers() {
        final long count = number();
        require(count <= BatchEntries.HEADER_LIMIT);
        final List<MessageAttributes.Header> headers = new ArrayList<>();
        while (headers.size() < count) {
            final ByteBuffer name = field();
            require(name != null);
            headers.add(new MessageAttributes.Header(
                    StandardCharsets.UTF_8.decode(name).toString(), field()));
        }
        return List.copyOf(headers);
    }

    private ByteBuffer field() {
        final long length = number() - 1;
        if (length < 0) {
            return null;
        }
        final int start = pass(length);
        final byte[] bytes = new byte[(int) length];
        buffer.getBytes(start, bytes);
        return ByteBuffer.wrap(bytes);
    }

    private long number() {
        final long number = BlockLayout.getNumber(buffer, offset, end);
        require(number >= 0);
        offset += BlockLayout.width(number);
        return BlockLayout.value(number);
    }

    /** Moves beyond some bytes, and returns where they start. */
    private int pass(final long length) {
        require(length <= end - offset);
        offset += (int) length;
        return offset - (int) length;
    }

    private static void require(final boolean holds) {
        if (!holds) {
            throw new IllegalArgumentException("the attributes of a message are malformed");
        }
    }
}
