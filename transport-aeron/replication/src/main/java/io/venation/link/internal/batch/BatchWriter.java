package io.venation.link.internal.batch;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.link.LinkMessageReader;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.write.JournalWriter;
import io.venation.message.MessageHeader;
import io.venation.message.MessageLimits;
import io.venation.message.internal.BatchEntries;
import io.venation.message.internal.MessageLayout;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Appends batches to a journal, and recognizes those that a producer repeats.
 *
 * <p>At least every half segment, a batch also carries the last batches of all producers. So the frames of one segment's length contain them
 * all. The retention keeps so many frames, and a new writer reads no more. One thread at a time.
 */
public final class BatchWriter {
    /** Bytes of the longest batch. With all annotations, it is shorter than the longest message, and than half a segment. */
    public static final int LENGTH_LIMIT = MessageLimits.DEFAULT_MAX_LENGTH - (1 << 20);

    /** An earlier batch of the producer is missing, or this one is older than the last five. */
    public static final long OUT_OF_ORDER = -101;
    /** The stream has no batch of the producer, and this is not its first. */
    public static final long UNKNOWN_PRODUCER = -102;
    /** The producer has written in a later epoch. */
    public static final long OLD_EPOCH = -103;
    /** A new producer must wait until another one has been idle for some minutes. */
    public static final long TOO_MANY_PRODUCERS = -104;

    private final JournalWriter writer;
    private final JournalControl control;
    private final NanoClock clock;
    private final Producers producers = new Producers();
    private final Annotations annotations = new Annotations();
    private long next;
    private long highestTimestampMs;

    /** The most frames that the batches can have taken, from the last one with all producers on. */
    private long frameCount;

    /**
     * Reads the sequences of the producers. The caller closes the writer, and offers nothing to it.
     *
     * @throws IOException if one of the last frames is damaged. A repeated batch could then be written twice.
     */
    public BatchWriter(final Path directory, final JournalWriter writer, final NanoClock clock) throws IOException {
        this.writer = writer;
        this.clock = clock;
        control = writer.journal.control();
        next = writer.recovered.number();
        frameCount = control.header().segmentFrames();
        highestTimestampMs = next == 0 ? Long.MIN_VALUE : writer.recovered.timeMs();
        if (control.hasBlocks()) {
            recover(directory);
        }
    }

    private void recover(final Path directory) throws IOException {
        try (MessageSearch search = new MessageSearch(directory, control, Kernels.select());
                LinkMessageReader reader =
                        LinkMessageReader.open(directory, MessageLimits.of(MessageLimits.DEFAULT_MAX_LENGTH))) {
            final long end = writer.recovered.sequence();
            final long first = Math.max(0, end - control.header().segmentFrames());
            for (long sequence = first; sequence < end; sequence++) {
                if (search.isMissing(sequence)) {
                    control.damagedAgain(sequence);
                    throw damaged(directory, sequence);
                }
            }
            reader.onGap(_ -> {});
            reader.seek(Math.max(reader.next(), search.endBefore(first).number()));
            while (reader.next() < next) {
                final long number = reader.next();
                final int result = reader.poll(this::onStored, Integer.MAX_VALUE);
                if (result < 0 && reader.nextFrame() >= first && search.isMissing(reader.nextFrame())) {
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
        Annotations.batches(header, (batch, number) -> producers.add(batch, number, clock.nanoTime()));
        if (header.number() == next - 1) {
            highestTimestampMs = annotations.highestTimestampMs(header);
        }
    }

    /**
     * Appends a batch, unless the stream has it already.
     *
     * @param batch    null if the producer is not idempotent.
     * @param messages up to {@link #LENGTH_LIMIT} bytes.
     * @param position of the last message, or {@link MessageLayout#NO_POSITION}.
     * @return the number of its first message, a code of this class, or one of {@link io.venation.link.LinkMessageWriter#offer}.
     */
    public long append(final ProducerBatch batch, final BatchEntries messages, final long position) {
        final long nowNs = clock.nanoTime();
        final long known = batch == null ? Producers.NEXT : producers.check(batch, nowNs);
        if (known != Producers.NEXT) {
            return known;
        }
        final long highestMs = Math.max(highestTimestampMs, messages.highestTimestampMs());
        final boolean repeatsAll =
                frameCount + framesOf(messages.length()) > control.header().segmentFrames() / 2;
        annotations.entries.clear();
        if (repeatsAll) {
            producers.repeatIn(annotations);
        }
        if (batch != null) {
            annotations.addBatch(batch);
        }
        annotations.addHighestTimestamp(highestMs);
        final long ticket = writer.sender.offerEntries(annotations.entries, messages, position);
        if (ticket < 0) {
            return ticket;
        }
        frameCount = (repeatsAll ? 0 : frameCount) + framesOf(annotations.entries.length() + messages.length());
        highestTimestampMs = highestMs;
        if (batch != null) {
            producers.add(batch, next, nowNs);
        }
        next += messages.count();
        return next - messages.count();
    }

    private static int framesOf(final int length) {
        return 1 + length / MessageLayout.FRAGMENT_LIMIT;
    }
}
