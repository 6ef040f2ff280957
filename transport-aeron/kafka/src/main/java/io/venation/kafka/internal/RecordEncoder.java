package io.venation.kafka.internal;

import io.venation.link.internal.batch.TimeSearch;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageAttributes;
import io.venation.message.MessageHeader;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.server.authorizer.Action;

/** Collects consecutive messages in one batch of Kafka's format 2, without compression, in the memory of a lease. One thread. */
final class RecordEncoder implements ControlledMessageHandler {
    private static final int FIRST_CAPACITY = 4 << 10;

    private final long firstOffset;
    private final int epoch;
    private final int lengthLimit;
    private final boolean needsOne;
    private final MemoryBudget.Lease memory;
    private ByteBuffer out = ByteBuffer.allocate(0);
    private int end = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private int count;
    private int lastIndex;
    private long firstTimestampMs;
    private long highestTimestampMs = RecordBatch.NO_TIMESTAMP;

    /** With {@code needsOne}, the first record can exceed the limit. */
    RecordEncoder(
            final long firstOffset,
            final int epoch,
            final int lengthLimit,
            final boolean needsOne,
            final MemoryBudget.Lease memory) {
        this.firstOffset = firstOffset;
        this.epoch = epoch;
        this.lengthLimit = lengthLimit;
        this.needsOne = needsOne;
        this.memory = memory;
    }

    @Override
    public Action onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        final MessageAttributes attributes = header.attributes();
        final long timestampMs = TimeSearch.timestampMs(header, attributes);
        firstTimestampMs = count == 0 ? timestampMs : firstTimestampMs;
        final int index = Math.toIntExact(header.number() - firstOffset);
        final int valueLength = attributes.isNull() ? -1 : length;
        int recordLength = 1
                + ByteUtils.sizeOfVarlong(timestampMs - firstTimestampMs)
                + ByteUtils.sizeOfVarint(index)
                + lengthOf(attributes.key())
                + lengthOf(valueLength)
                + ByteUtils.sizeOfVarint(attributes.headers().size());
        for (final MessageAttributes.Header each : attributes.headers()) {
            recordLength += lengthOf(Utils.utf8(each.name()).length) + lengthOf(each.value());
        }
        if (!makeRoom(end + lengthOf(recordLength))) {
            return Action.ABORT;
        }
        ByteUtils.writeVarint(recordLength, out.position(end));
        out.put((byte) 0); // Kafka defines no attribute of a record
        ByteUtils.writeVarlong(timestampMs - firstTimestampMs, out);
        ByteUtils.writeVarint(index, out);
        put(attributes.key());
        ByteUtils.writeVarint(valueLength, out);
        buffer.getBytes(offset, out, Math.max(0, valueLength));
        ByteUtils.writeVarint(attributes.headers().size(), out);
        for (final MessageAttributes.Header each : attributes.headers()) {
            put(ByteBuffer.wrap(Utils.utf8(each.name())));
            put(each.value());
        }
        end = out.position();
        count++;
        lastIndex = index;
        highestTimestampMs = Math.max(highestTimestampMs, timestampMs);
        return Action.CONTINUE;
    }

    private static int lengthOf(final ByteBuffer field) {
        return lengthOf(field == null ? -1 : field.remaining());
    }

    private static int lengthOf(final int fieldLength) {
        return ByteUtils.sizeOfVarint(fieldLength) + Math.max(0, fieldLength);
    }

    private void put(final ByteBuffer field) {
        ByteUtils.writeVarint(field == null ? -1 : field.remaining(), out);
        if (field != null) {
            out.put(field.duplicate());
        }
    }

    private boolean makeRoom(final int length) {
        if (length > lengthLimit && !(needsOne && count == 0)) {
            return false;
        }
        if (length > out.capacity()) {
            final int grown = Math.max(FIRST_CAPACITY, MemoryBudget.GROWTH_FACTOR * out.capacity());
            final int capacity = ArrayPool.capacity(Math.max(length, Math.min(grown, lengthLimit)));
            if (!memory.tryAdd(2 * (capacity - out.capacity()))) { // the reply copies the batch
                return false;
            }
            out = ByteBuffer.wrap(memory.grow(out.array(), capacity));
        }
        return true;
    }

    MemoryRecords build() {
        if (count == 0) {
            return MemoryRecords.EMPTY;
        }
        DefaultRecordBatch.writeHeader(
                out.position(0),
                firstOffset,
                lastIndex,
                end,
                RecordBatch.MAGIC_VALUE_V2,
                CompressionType.NONE,
                TimestampType.CREATE_TIME,
                firstTimestampMs,
                highestTimestampMs,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                false,
                false,
                false,
                epoch,
                count);
        return MemoryRecords.readableRecords(out.slice(0, end));
    }

    /** Returns whether the batch stays valid after the lease. */
    boolean outlivesLease() {
        return out.capacity() <= MemoryBudget.FREE_LENGTH;
    }
}
