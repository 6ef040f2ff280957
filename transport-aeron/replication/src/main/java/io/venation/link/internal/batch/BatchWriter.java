package io.venation.link.internal.batch;

import io.venation.journal.JournalControl;
import io.venation.link.internal.write.MessageWriter;
import io.venation.message.MessageLimits;
import io.venation.message.internal.BatchEntries;
import io.venation.message.internal.MessageLayout;
import java.io.IOException;
import java.util.UUID;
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
    public static final long OUT_OF_ORDER = Producers.OUT_OF_ORDER;
    /** The producer has written in a later epoch. */
    public static final long OLD_EPOCH = Producers.OLD_EPOCH;
    /** A new producer must wait until another one has been idle for some minutes. */
    public static final long TOO_MANY_PRODUCERS = Producers.TOO_MANY_PRODUCERS;

    private final MessageWriter writer;
    private final JournalControl control;
    private final NanoClock clock;
    private final Producers producers;
    private final UUID epochId;
    private final Annotations annotations = new Annotations();
    private long next;
    private long ticket;
    private long highestTimestampMs;

    /** The most frames that the batches can have taken, from the last one with all producers on. */
    private long frameCount;

    /**
     * Reads the sequences of the producers. The caller closes the writer, and offers nothing to it.
     *
     * @param memory of the last writer in this process, or null. It saves the reading if the stream has not changed since.
     * @throws IOException if one of the last frames is damaged. A repeated batch could then be written twice.
     */
    public BatchWriter(final MessageWriter writer, final NanoClock clock, final Memory memory) throws IOException {
        this.writer = writer;
        this.clock = clock;
        control = writer.journal.control();
        next = writer.recovered.number();
        frameCount = control.header().segmentFrames();

        epochId = control.state().epoch().id();
        if (memory != null && memory.epochId.equals(epochId) && memory.next == next) {
            producers = memory.producers;
            highestTimestampMs = memory.highestTimestampMs;
        } else {
            final StoredProducers stored =
                    new StoredProducers(writer.directory, control, writer.recovered, clock.nanoTime());
            producers = stored.producers;
            highestTimestampMs = stored.highestTimestampMs;
        }
    }

    /** Keeps the producers of an idle stream, without the threads and buffers of its writer. */
    public static final class Memory {
        private final Producers producers;
        private final UUID epochId;
        private final long next;
        private final long highestTimestampMs;

        /** Call this only if the writer has made all batches durable, and is closed. */
        public Memory(final BatchWriter writer) {
            producers = writer.producers;
            epochId = writer.epochId;
            next = writer.next;
            highestTimestampMs = writer.highestTimestampMs;
        }
    }

    /**
     * Appends a batch, unless the stream has it already. A producer that the stream does not know can begin at any sequence, because
     * the stream can have forgotten it.
     *
     * @param batch    null if the producer is not idempotent.
     * @param followsRefusal whether an earlier batch of the producer is {@linkplain RefusedBatch refused}.
     * @param messages up to {@link #LENGTH_LIMIT} bytes.
     * @param position of the last message, or {@link MessageLayout#NO_POSITION}.
     * @return the number of its first message, a code of this class, or one of {@link io.venation.link.LinkMessageWriter#offer}.
     */
    public long append(
            final ProducerBatch batch, final boolean followsRefusal, final BatchEntries messages, final long position) {
        final long nowNs = clock.nanoTime();
        final long known = batch == null ? Producers.NEXT : producers.check(batch, followsRefusal, nowNs);
        if (known != Producers.NEXT) {
            return known;
        }
        final long highestMs = Math.max(highestTimestampMs, messages.highestTimestampMs());
        final boolean repeatsAll =
                frameCount + framesOf(messages.length()) > control.header().segmentFrames() / 2;
        annotations.entries.clear();
        if (repeatsAll) {
            producers.forEach(annotations::addEarlierBatch);
        }
        if (batch != null) {
            annotations.addBatch(batch);
        }
        annotations.addHighestTimestamp(highestMs);
        final long result = writer.sender.offerEntries(annotations.entries, messages, position);
        if (result < 0) {
            return result;
        }
        ticket = result;
        frameCount = (repeatsAll ? 0 : frameCount) + framesOf(annotations.entries.length() + messages.length());
        highestTimestampMs = highestMs;
        if (batch != null) {
            producers.add(batch, next, nowNs);
        }
        next += messages.count();
        return next - messages.count();
    }

    /** Returns a ticket for all batches that the stream has, and so also for a repeated one. */
    public long ticket() {
        return ticket;
    }

    private static int framesOf(final int length) {
        return 1 + length / MessageLayout.FRAGMENT_LIMIT;
    }
}
