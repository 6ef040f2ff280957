package io.venation.kafka.internal;

import io.venation.link.internal.batch.BatchWriter;
import io.venation.link.internal.write.CommitTracker.Goal;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.JournalWriter;
import io.venation.link.internal.write.MessageWriter;
import io.venation.link.internal.write.WriterListener;
import io.venation.link.internal.write.WriterOptions;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.message.MessageLimits;
import io.venation.message.internal.MessageLayout;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.SystemNanoClock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/** Holds the journal of a topic for its producers, within one epoch. Any thread. */
final class TopicWriter implements WriterListener, AutoCloseable {
    private static final int QUEUE_LENGTH = 4 << 20;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);
    /** The end of a connection sends no signal. */
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    final boolean isShared;
    private final Topic topic;
    private final MessageWriter writer;
    private final BatchWriter batches;

    private boolean isComplete;
    /** The latest deadline of the accepted batches. */
    private long awaitedNs = System.nanoTime();

    /** If {@code isShared} is true, the writer is one of many. The memory can be null. */
    TopicWriter(
            final Topic topic,
            final KafkaOptions.Writing writing,
            final boolean isShared,
            final BatchWriter.Memory memory)
            throws IOException {
        this.topic = topic;
        this.isShared = isShared;
        writer = new MessageWriter(
                topic.directory,
                WriterOptions.ofSite(
                        Owner.TOPIC, writing.acknowledgement(), isShared ? Threading.SHARED : Threading.OWN),
                writing.compression(),
                MessageWriter.queue(
                        MessageLimits.DEFAULT_MAX_LENGTH, isShared ? MessageWriter.SHORT_QUEUE_LENGTH : QUEUE_LENGTH));
        try {
            batches = new BatchWriter(writer, SystemNanoClock.INSTANCE, memory);
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
        writer.start(this);
    }

    @Override
    public void onCommit() {
        topic.wake();
        final IOException failure = writer.failure();
        if (failure != null && !writer.isStopped()) {
            topic.events.report(topic.name + ": " + failure.getMessage());
        }
    }

    @Override
    public void onError(final Throwable error) {
        topic.events.report(topic.name + ": the writer starts again after " + Topic.describe(error));
    }

    /** Puts the offset of the first record into the answer, and returns a ticket for {@link #await}. Or throws the error for the client. */
    long append(
            final RecordDecoder.Batch batch,
            final boolean followsRefusal,
            final long deadlineNs,
            final Client client,
            final PartitionProduceResponse answer) {
        long result;
        while ((result = tryAppend(batch, followsRefusal, deadlineNs, answer)) == ResultCode.BACK_PRESSURED
                && deadlineNs - System.nanoTime() > 0
                && !client.isGone()) {
            LockSupport.parkNanos(PAUSE_NS);
        }
        if (result < 0) {
            throw refusal(result);
        }
        return result;
    }

    private synchronized long tryAppend(
            final RecordDecoder.Batch batch,
            final boolean followsRefusal,
            final long deadlineNs,
            final PartitionProduceResponse answer) {
        final long offset =
                batches.append(batch.producer(), followsRefusal, batch.entries(), MessageLayout.NO_POSITION);
        if (offset < 0) {
            return offset;
        }
        awaitedNs = deadlineNs - awaitedNs > 0 ? deadlineNs : awaitedNs;
        answer.setBaseOffset(offset);
        return batches.ticket();
    }

    /** Logs why the accepted batches wait, if the disk is the cause. */
    void checkDisk() {
        diskError(writer.diskState());
    }

    private ApiException diskError(final long code) {
        return code == ResultCode.DISK_FULL || code == ResultCode.DISK_FAILED
                ? topic.storageError(new IOException(JournalWriter.diskProblem(code)))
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

    /** Returns the answer for a batch, as soon as it has an outcome, its time is over, or the client has left. */
    Errors await(final Goal goal, final long ticket, final long deadlineNs, final Client client) {
        Outcome outcome;
        try {
            do {
                outcome = writer.tracker.await(
                        goal, ticket, Math.min(CHECK_NS, deadlineNs - System.nanoTime()), client::isGone);
            } while (outcome == Outcome.PENDING && deadlineNs - System.nanoTime() > 0 && !client.isGone());
        } catch (final InterruptedException _) {
            Thread.currentThread().interrupt();
            outcome = Outcome.PENDING;
        }
        return switch (topic.isLost() ? Outcome.UNKNOWN : outcome) {
            case ACKNOWLEDGED -> Errors.NONE;
            case PENDING -> Errors.REQUEST_TIMED_OUT;
            case UNKNOWN -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }

    /** Returns whether all batches are durable, and no request can still wait for another site. */
    synchronized boolean isAtRest() {
        return !writer.sender.hasBacklog()
                && topic.control.durable() == topic.control.written()
                && (System.nanoTime() - awaitedNs >= 0 || !writer.tracker.isPending(batches.ticket()));
    }

    /** Returns null unless the writer was closed without an error. */
    synchronized BatchWriter.Memory memory() {
        return isComplete ? new BatchWriter.Memory(batches) : null;
    }

    /** Returns whether the writer takes no more records. */
    boolean isStopped() {
        return writer.isClosed();
    }

    @Override
    public void close() {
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
