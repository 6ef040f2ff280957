package io.venation.link.internal.batch;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.link.LinkMessageReader;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.MessageHeader;
import io.venation.message.MessageLimits;
import io.venation.message.internal.CarryLayout;
import io.venation.message.internal.StreamEnd;
import io.venation.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads the sequences of the producers from the last frames of a journal. One thread. */
public final class StoredProducers {
    final Producers producers = new Producers();

    /** Of the stream up to its end. */
    long highestTimestampMs;

    private final Annotations annotations = new Annotations();
    private final StreamEnd end;
    private final long nowNs;

    /**
     * Reads the frames of one segment's length before an end.
     *
     * @throws IOException if one of them is damaged. A repeated batch could then be written twice.
     */
    public StoredProducers(final Path directory, final JournalControl control, final StreamEnd end, final long nowNs)
            throws IOException {
        this.end = end;
        this.nowNs = nowNs;
        highestTimestampMs = end.number() == 0 ? Long.MIN_VALUE : end.timeMs();
        if (end.number() > 0) { // in any format, because damage of all headers hides that a journal has batches
            final long first = Math.max(0, end.sequence() - control.header().segmentFrames());
            readCarries(directory, control, first);
            readBatches(directory, control, first);
        }
    }

    private void readCarries(final Path directory, final JournalControl control, final long first) throws IOException {
        try (JournalReader reader = new JournalReader(directory, control, Kernels.select())) {
            for (long sequence = first; sequence < end.sequence(); sequence++) {
                if (!reader.readIntact(sequence)) {
                    if (sequence >= control.first() && reader.validEnd(sequence, sequence + 1) == sequence) {
                        control.damagedAgain(sequence);
                        throw damaged(directory, sequence);
                    }
                } else if (CarryLayout.isCarry(reader.address())) {
                    final long frame = reader.address() + SealedFrameLayout.FRAME_OFFSET;
                    final byte[] data = new byte[CarryLayout.dataLength(frame)];
                    OffHeap.get(frame + CarryLayout.DATA_OFFSET, data, 0, data.length);
                    Annotations.earlierBatches(new UnsafeBuffer(data), this::add);
                }
            }
        }
    }

    private void readBatches(final Path directory, final JournalControl control, final long first) throws IOException {
        try (LinkMessageReader reader = LinkMessageReader.open(
                        directory, MessageLimits.of(MessageLimits.DEFAULT_MAX_LENGTH))
                .readUnacknowledged()
                .readExpired()) {
            reader.onGap(_ -> {});
            reader.seek(Math.max(
                    reader.next(),
                    MessageSearch.endBefore(directory, control, first).number()));
            while (reader.next() < end.number()) {
                final long number = reader.next();
                final int result = reader.poll(this::onStored, Integer.MAX_VALUE);
                if (reader.nextFrame() >= first && reader.isRepairable()) {
                    throw damaged(directory, reader.nextFrame());
                }
                if (result <= 0 && reader.skip() == number) {
                    break; // a recorded gap ends the stream
                }
            }
        }
    }

    private static StoreException damaged(final Path directory, final long sequence) {
        return new StoreException(
                directory,
                "the sequences of its producers are unknown, because frame " + sequence
                        + " is damaged or missing. Repair it: venation link verify " + directory);
    }

    private void onStored(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        Annotations.batches(header, this::add);
        if (header.number() == end.number() - 1) {
            highestTimestampMs = annotations.highestTimestampMs(header);
        }
    }

    private void add(final ProducerBatch batch, final long firstNumber) {
        producers.add(batch, firstNumber, nowNs);
    }

    /** Returns the last batches of all producers, as the data of a carry. */
    public byte[] encode() {
        final ByteArrayOutputStream data = new ByteArrayOutputStream();
        producers.forEach((batch, number) -> data.writeBytes(annotations.earlierBatch(batch, number)));
        return data.toByteArray();
    }
}
