package io.venation.link.internal.batch;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.venation.message.MessageHeader;
import io.venation.message.internal.BatchEntries;
import io.venation.message.internal.MessageDecoder;
import java.util.function.ObjLongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes and decodes the annotations before a batch. One thread at a time.
 *
 * <pre>
 *   1  this batch          producer i64, epoch u16, first sequence u32, count u16
 *   2  an earlier batch    the same, then the number of its first message u64
 *   3  highest timestamp   i64, of the stream up to the end of this batch
 * </pre>
 */
final class Annotations {
    private static final byte BATCH = 1;
    private static final byte EARLIER_BATCH = 2;
    private static final byte HIGHEST_TIMESTAMP = 3;

    private static final int ID_OFFSET = 1;
    private static final int EPOCH_OFFSET = 9;
    private static final int SEQUENCE_OFFSET = 11;
    private static final int COUNT_OFFSET = 15;
    private static final int NUMBER_OFFSET = 17;
    private static final int LENGTH = 25;

    final BatchEntries entries = new BatchEntries(new ExpandableArrayBuffer());

    private final UnsafeBuffer fields = new UnsafeBuffer(new byte[LENGTH]);
    private long foundMs;

    void addBatch(final ProducerBatch batch) {
        put(BATCH, batch);
        entries.annotate(fields, NUMBER_OFFSET);
    }

    void addEarlierBatch(final ProducerBatch batch, final long firstNumber) {
        earlierBatch(batch, firstNumber);
        entries.annotate(fields, LENGTH);
    }

    /** Returns the bytes of such an annotation, which are valid until the next call. */
    byte[] earlierBatch(final ProducerBatch batch, final long firstNumber) {
        put(EARLIER_BATCH, batch);
        fields.putLong(NUMBER_OFFSET, firstNumber, LITTLE_ENDIAN);
        return fields.byteArray();
    }

    /** Passes each batch in adjacent results of {@link #earlierBatch}, with the number of its first message. */
    static void earlierBatches(final DirectBuffer buffer, final ObjLongConsumer<ProducerBatch> handler) {
        for (int offset = 0; offset + LENGTH <= buffer.capacity(); offset += LENGTH) {
            handler.accept(batch(buffer, offset), buffer.getLong(offset + NUMBER_OFFSET, LITTLE_ENDIAN));
        }
    }

    private void put(final byte type, final ProducerBatch batch) {
        fields.putByte(0, type);
        fields.putLong(ID_OFFSET, batch.producerId(), LITTLE_ENDIAN);
        fields.putChar(EPOCH_OFFSET, (char) batch.epoch(), LITTLE_ENDIAN);
        fields.putInt(SEQUENCE_OFFSET, batch.firstSequence(), LITTLE_ENDIAN);
        fields.putChar(COUNT_OFFSET, (char) batch.count(), LITTLE_ENDIAN);
    }

    void addHighestTimestamp(final long timestampMs) {
        fields.putByte(0, HIGHEST_TIMESTAMP);
        fields.putLong(1, timestampMs, LITTLE_ENDIAN);
        entries.annotate(fields, 1 + Long.BYTES);
    }

    /** Passes each batch that is annotated directly before a message, with the number of its first message. */
    static void batches(final MessageHeader header, final ObjLongConsumer<ProducerBatch> handler) {
        if (header instanceof MessageDecoder decoder && decoder.followsAnnotations()) {
            decoder.annotations((buffer, offset, length) -> {
                if (length >= NUMBER_OFFSET && buffer.getByte(offset) == BATCH) {
                    handler.accept(batch(buffer, offset), header.number());
                } else if (length >= LENGTH && buffer.getByte(offset) == EARLIER_BATCH) {
                    handler.accept(batch(buffer, offset), buffer.getLong(offset + NUMBER_OFFSET, LITTLE_ENDIAN));
                }
            });
        }
    }

    private static ProducerBatch batch(final DirectBuffer buffer, final int offset) {
        return new ProducerBatch(
                buffer.getLong(offset + ID_OFFSET, LITTLE_ENDIAN),
                buffer.getChar(offset + EPOCH_OFFSET, LITTLE_ENDIAN),
                buffer.getInt(offset + SEQUENCE_OFFSET, LITTLE_ENDIAN),
                buffer.getChar(offset + COUNT_OFFSET, LITTLE_ENDIAN));
    }

    /** Returns the highest timestamp up to the end of a message's batch. Outside a batch, the time of the frame takes its place. */
    long highestTimestampMs(final MessageHeader header) {
        foundMs = header.timeMs();
        if (header instanceof MessageDecoder decoder) {
            decoder.annotations((buffer, offset, length) -> {
                if (length > Long.BYTES && buffer.getByte(offset) == HIGHEST_TIMESTAMP) {
                    foundMs = buffer.getLong(offset + 1, LITTLE_ENDIAN);
                }
            });
        }
        return foundMs;
    }
}
