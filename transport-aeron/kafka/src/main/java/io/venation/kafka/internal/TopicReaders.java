package io.venation.kafka.internal;

import io.venation.journal.internal.Expiry;
import io.venation.link.LinkMessageReader;
import io.venation.link.internal.batch.TimeSearch;
import io.venation.message.MessageLimits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Shares a few readers of a topic among all connections, so that memory does not grow with the consumers. Any thread. */
final class TopicReaders implements AutoCloseable {
    private static final int READER_LIMIT = 4;
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final MessageLimits LIMITS = MessageLimits.of(MessageLimits.DEFAULT_MAX_LENGTH);

    private record Idle(LinkMessageReader reader, long generation, long sinceNs) {}

    private record Start(long sequence, long generation, long offset) {}

    private record Recent(long offset, long generation, int epoch, MemoryRecords records) {}

    @FunctionalInterface
    private interface Use<T> {
        T apply(LinkMessageReader reader) throws IOException;
    }

    private final Topic topic;
    private final Semaphore permits = new Semaphore(READER_LIMIT, true);
    private final Deque<Idle> idle = new ArrayDeque<>();
    private volatile Start start = new Start(0, 0, 0);
    private volatile long lastKnownFirst;

    /** The consumers at the end of a stream all want the same records. */
    private volatile Recent recent;

    TopicReaders(final Topic topic) {
        this.topic = topic;
    }

    /** Returns the first offset that the retention and the clients have left. */
    long first(final Topic.Progress progress) {
        final long first = Math.max(
                Math.max(firstKept(), Expiry.end(topic.control)),
                progress.settings() == null ? 0 : progress.settings().start());
        lastKnownFirst = first;
        return first;
    }

    private long firstKept() {
        final long sequence = topic.control.first();
        final long generation = topic.control.generation();
        final Start known = start;
        if (known.sequence == sequence && known.generation == generation && (known.offset > 0 || sequence == 0)) {
            return known.offset;
        }
        final long offset = use(-1, reader -> {
            reader.seekToTime(0);
            return reader.next();
        });
        start = new Start(sequence, generation, offset);
        return offset;
    }

    /** Returns an earlier result of {@link #first}. Reads no file. */
    long lastKnownFirst() {
        return lastKnownFirst;
    }

    /** Returns records from an offset below the watermark on, or throws the error for the client. */
    MemoryRecords read(
            final long offset,
            final Topic.Progress progress,
            final int lengthLimit,
            final boolean needsOne,
            final MemoryBudget.Lease memory) {
        final Recent last = recent;
        if (last != null
                && last.offset == offset
                && last.generation == progress.generation()
                && last.epoch == progress.epochs().current()
                && last.records.sizeInBytes() <= lengthLimit
                && memory.tryAdd(last.records.sizeInBytes())) {
            return last.records;
        }
        final int epoch = progress.epochs().of(offset);
        final long end = Math.min(progress.watermark(), progress.epochs().endOf(epoch));
        final RecordEncoder encoder = new RecordEncoder(offset, epoch, lengthLimit, needsOne, memory);
        final MemoryRecords records = use(offset, reader -> {
            final int result = reader.controlledPoll(encoder, Math.clamp(end - offset, 1, Integer.MAX_VALUE));
            if (result < 0) {
                throw obstacle(reader, result);
            }
            return encoder.build();
        });
        if (topic.control.generation() != progress.generation()) {
            return MemoryRecords.EMPTY; // the watermark was that of other messages
        }
        if (records.sizeInBytes() > 0 && encoder.outlivesLease()) {
            recent = new Recent(offset, progress.generation(), progress.epochs().current(), records);
        }
        return records;
    }

    /** Kafka's consumers would step over missing offsets without a word, so they get an error. */
    private ApiException obstacle(final LinkMessageReader reader, final int code) throws IOException {
        final long offset = reader.next();
        if (reader.nextFrame() < topic.control.first()) {
            return Errors.OFFSET_OUT_OF_RANGE.exception();
        }
        if (reader.isRepairable()) {
            return topic.storageError(new IOException("offset " + offset
                    + " is damaged or missing. Another site repairs it. Otherwise run: venation link verify "
                    + topic.directory));
        }
        topic.events.report(topic.name + ": offset " + offset
                + (code == LinkMessageReader.TOO_LONG ? " is longer than 16 MiB" : " lies in a recorded gap")
                + ". To continue after it, stop the group and run: venation link consumer " + topic.directory
                + " GROUP --to "
                + reader.skip());
        return Errors.CORRUPT_MESSAGE.exception();
    }

    /** Returns the first record below the watermark whose timestamp is not earlier than a time, or null. */
    TimeSearch.Result find(final long timeMs, final Topic.Progress progress) {
        final long first = first(progress);
        return use(-1, reader -> TimeSearch.find(reader, first, progress.watermark(), timeMs));
    }

    /** Returns the first record with the highest timestamp below the watermark, or null. */
    TimeSearch.Result findLatest(final Topic.Progress progress) {
        final long first = first(progress);
        return use(-1, reader -> TimeSearch.findLatest(reader, first, progress.watermark()));
    }

    /** Lends a reader at an offset; at any place for -1. After an error, the reader is closed. */
    private <T> T use(final long offset, final Use<T> use) {
        permits.acquireUninterruptibly();
        LinkMessageReader reader = null;
        try {
            final long generation = topic.control.generation();
            final Idle former = take(offset);
            reader = former == null ? LinkMessageReader.open(topic.directory, LIMITS) : former.reader;
            if (former == null) { // the topic applies the watermark and the expiry itself
                reader.readUnacknowledged().readExpired();
            }
            reader.onGap(note -> topic.events.report(topic.name + ": " + note));
            if (offset >= 0 && (former == null || former.generation != generation || reader.next() != offset)) {
                reader.seek(offset);
            }
            final T result = use.apply(reader);
            if (offset >= 0) {
                giveBack(new Idle(reader, generation, System.nanoTime()));
                reader = null;
            }
            return result;
        } catch (final IOException e) {
            throw topic.storageError(e);
        } catch (final IllegalArgumentException e) {
            topic.events.report(
                    topic.name + ": a record from offset " + offset + " on is malformed: " + e.getMessage());
            throw Errors.CORRUPT_MESSAGE.exception();
        } finally {
            CloseHelper.quietClose(reader);
            permits.release();
        }
    }

    /** Returns the reader that is at an offset. If there is none, a new one is better than moving one that a consumer will need. */
    private synchronized Idle take(final long offset) {
        final Idle best = idle.stream()
                .filter(each -> each.reader.next() == offset)
                .findAny()
                .orElse(idle.size() >= permits.availablePermits() + 1 ? idle.peekFirst() : null);
        idle.remove(best);
        return best;
    }

    private synchronized void giveBack(final Idle reader) {
        idle.addLast(reader);
    }

    /** Frees the memory and the files of the readers that nobody has used lately. */
    synchronized void closeIdle() {
        while (!idle.isEmpty() && System.nanoTime() - idle.getFirst().sinceNs >= IDLE_NS) {
            idle.removeFirst().reader.close();
            recent = null;
        }
    }

    @Override
    public void close() {
        permits.acquireUninterruptibly(READER_LIMIT);
        synchronized (this) {
            idle.forEach(each -> each.reader.close());
            idle.clear();
        }
        permits.release(READER_LIMIT);
    }
}
