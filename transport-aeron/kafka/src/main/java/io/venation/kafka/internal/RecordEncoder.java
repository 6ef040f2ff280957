package io.venation.kafka.internal;

import io.venation.link.internal.batch.TimeSearch;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageAttributes;
import io.venation.message.MessageHeader;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Collects consecutive messages in one batch of Kafka's format 2, without compression. One thread. */
final class RecordEncoder implements ControlledMessageHandler {
    private static final int FIRST_CAPACITY = 4 << 10;

    private final ByteBufferOutputStream bytes = new ByteBufferOutputStream(FIRST_CAPACITY);
    private final MemoryRecordsBuilder builder;
    private final int lengthLimit;
    private final boolean needsOne;
    private final MemoryBudget.Lease memory;
    private ByteBuffer value = ByteBuffer.allocate(0);

    /** With {@code needsOne}, the first record can exceed the limit. */
    RecordEncoder(
            final long offset,
            final int epoch,
            final int lengthLimit,
            final boolean needsOne,
            final MemoryBudget.Lease memory) {
        this.lengthLimit = lengthLimit;
        this.needsOne = needsOne;
        this.memory = memory;
        builder = new MemoryRecordsBuilder(
                bytes,
                RecordBatch.MAGIC_VALUE_V2,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                offset,
                RecordBatch.NO_TIMESTAMP,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                false,
                false,
                epoch,
                lengthLimit);
    }

    @Override
    public Action onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        final MessageAttributes attributes = header.attributes();
        final Header[] headers = attributes.headers().isEmpty()
                ? Record.EMPTY_HEADERS
                : attributes.headers().stream()
                        .map(each -> new RecordHeader(each.name(), Utils.toNullableArray(each.value())))
                        .toArray(Header[]::new);
        final int keyLength = attributes.key() == null ? -1 : attributes.key().remaining();
        final int longest = DefaultRecord.sizeInBytes(Integer.MAX_VALUE, Long.MAX_VALUE, keyLength, length, headers);
        final boolean fits =
                (needsOne && builder.numRecords() == 0) || longest <= lengthLimit - builder.estimatedSizeInBytes();
        if (!fits || !memory.tryAdd(2 * longest)) { // the reply copies the batch
            return Action.ABORT;
        }
        if (bytes.remaining()
                < longest) { // by itself, the stream would grow by a tenth, and copy a long batch fifty times
            bytes.ensureRemaining(Math.max(longest, Math.min(3 * bytes.position(), lengthLimit - bytes.position())));
        }
        if (value.capacity() < length) {
            value = ByteBuffer.allocate(length);
        }
        buffer.getBytes(offset, value.array(), 0, length);
        builder.appendWithOffset(
                header.number(),
                TimeSearch.timestampMs(header, attributes),
                attributes.key(),
                attributes.isNull() ? null : value.clear().limit(length),
                headers);
        return Action.CONTINUE;
    }

    MemoryRecords build() {
        return builder.build();
    }
}
