package io.venation.kafka.internal;

import io.venation.journal.Retention;
import io.venation.link.internal.batch.BatchWriter;
import io.venation.link.internal.write.JournalWriter;
import io.venation.link.internal.write.WriterThreads;
import io.venation.message.MessageLimits;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.MessageSender;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Holds the journal of a topic for its producers, within one epoch. Any thread. */
final class TopicWriter implements AutoCloseable {
    private static final int QUEUE_LENGTH = 4 << 20;
    private static final int SHARED_QUEUE_LENGTH = 256 << 10;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);

    final boolean isShared;
    private final Topic topic;
    private final WriterThreads threads;
    private final JournalWriter writer;
    private final BatchWriter batches;

    private boolean isComplete;

    /** If {@code isShared} is true, the writer is one of many. The memory can be null. */
    TopicWriter(
            final Topic topic,
            final KafkaOptions.Writing writing,
            final boolean isShared,
            final BatchWriter.Memory memory)
            throws IOException {
        this.topic = topic;
        this.isShared = isShared;
        threads = new WriterThreads(this::onError, isShared);
        writer = new JournalWriter(
                topic.directory,
                writing.acknowledgement(),
                Retention.ALL, // the site applies its own
                writing.compression(),
                true,
                new MessageSender.Options(
                        MessageLimits.DEFAULT_MAX_LENGTH,
                        isShared ? SHARED_QUEUE_LENGTH : QUEUE_LENGTH,
                        false,
                        SystemNanoClock.INSTANCE,
                        SystemEpochClock.INSTANCE),
                threads.writing,
                threads::wake);
        try {
            batches = new BatchWriter(topic.directory, writer, SystemNanoClock.INSTANCE, memory);
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
        threads.start(topic.directory, writer, writing.acknowledgement(), this::onCommit);
    }

    private void onCommit() {
        topic.wake();
        final IOException failure = writer.failure();
        if (failure != null && !writer.isStopped()) {
            topic.events.report(topic.name + ": " + failure.getMessage());
        }
    }

    private void onError(final Throwable error) {
        writer.onError(error);
        topic.events.report(topic.name + ": the writer starts again after " + Topic.describe(error));
    }

    /** Returns the offset of the first record, or throws the error for the client. */
    long append(
            final RecordDecoder.Batch batch, final boolean followsRefusal, final long deadlineNs, final Client client) {
        long result;
        while ((result = tryAppend(batch, followsRefusal)) == ResultCode.BACK_PRESSURED
                && deadlineNs - System.nanoTime() > 0
                && !client.isGone()) {
            LockSupport.parkNanos(PAUSE_NS);
        }
        if (result < 0) {
            throw refusal(result);
        }
        return result;
    }

    private synchronized long tryAppend(final RecordDecoder.Batch batch, final boolean followsRefusal) {
        return batches.append(batch.producer(), followsRefusal, batch.entries(), MessageLayout.NO_POSITION);
    }

    /** Logs why the accepted batches wait, if the disk is the cause. */
    void checkDisk() {
        diskError(writer.outlet.state());
    }

    private ApiException diskError(final long code) {
        return code == ResultCode.DISK_FULL || code == ResultCode.DISK_FAILED
                ? topic.storageError(new IOException(
                        code == ResultCode.DISK_FULL
                                ? "the disk is full. Free space"
                                : "the disk has failed. Repair it"))
                : null;
    }

    private ApiException refusal(final long code) {
        final ApiException diskError = diskError(code);
        if (diskError != null) {
            return diskError;
        }
        if (code == BatchWriter.TOO_MANY_PRODUCERS) {
            topic.events.report(topic.name + ": refused a new idempotent producer, because too many others have written"
                    + " lately. Keep producers open, instead of creating one for each record");
        }
        return Map.of(
                        BatchWriter.OUT_OF_ORDER, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                        BatchWriter.OLD_EPOCH, Errors.INVALID_PRODUCER_EPOCH,
                        BatchWriter.TOO_MANY_PRODUCERS, Errors.KAFKA_STORAGE_ERROR,
                        ResultCode.BACK_PRESSURED, Errors.REQUEST_TIMED_OUT)
                .getOrDefault(code, Errors.NOT_LEADER_OR_FOLLOWER)
                .exception();
    }

    /** Returns the answer for the records before an offset, or null while it is open. */
    Errors outcome(final long end, final boolean waitsForAll) {
        final Topic.Progress served;
        try {
            served = topic.progress();
        } catch (final ApiException e) {
            return Errors.forException(e);
        }
        return switch (writer.tracker.outcome(end, waitsForAll, served.state(), served.watermark())) {
            case ACKNOWLEDGED -> Errors.NONE;
            case PENDING -> null;
            case UNKNOWN -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }

    /** Returns whether all batches are durable. */
    boolean isAtRest() {
        return !writer.sender.hasBacklog() && topic.control.durable() == topic.control.written();
    }

    /** Returns null unless the writer was closed without an error. */
    synchronized BatchWriter.Memory memory() {
        return isComplete ? new BatchWriter.Memory(batches) : null;
    }

    /** Returns whether the writer takes no more records. */
    boolean isStopped() {
        return writer.sender.isClosed();
    }

    @Override
    public void close() {
        writer.sender.closeInput();
        threads.close();
        try {
            writer.close();
            isComplete = true;
        } catch (final IOException e) {
            topic.events.report(topic.name
                    + ": closed its writer. The next record opens another one, without a restart of this site. Cause: "
                    + (e.getCause() instanceof InternalError error ? Topic.describe(error) : e.getMessage()));
        } finally {
            topic.wake();
        }
    }
}
