package io.venation.kafka.internal;

import io.venation.journal.internal.StreamSettings;
import io.venation.link.internal.batch.ProducerBatch;
import io.venation.link.internal.batch.RefusedBatch;
import io.venation.link.internal.write.CommitTracker.Goal;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Appends the batches of a request at once, and answers when they are acknowledged. Any thread. */
final class Produce {
    /** Clients give up at once after this error. After others, they try again until their timeout. */
    static final Errors NO_TRANSACTIONS = Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

    private static final Errors OUT_OF_ORDER = Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;

    /** No directory has a longer name. */
    private static final int NAME_LIMIT = 255;

    /** Bounds the memory of a reply. */
    private static final int RECORD_ERROR_LIMIT = 100;

    /** Longer than a start or a new stream waits for a silent site. */
    private static final long START_NS = TimeUnit.SECONDS.toNanos(5);

    private static final short ALL = -1;
    private static final int TIMEOUT_LIMIT_MS = 300_000;

    /** A batch that waits for its acknowledgement. */
    private record Appended(TopicWriter writer, long ticket, PartitionProduceResponse answer) {}

    private final Topics topics;
    private final int safeCount;
    private final Events events;
    private final SecureRandom random = new SecureRandom();

    /** See {@link KafkaOptions.Layout#safeCount()}. */
    Produce(final Topics topics, final int safeCount, final Events events) {
        this.topics = topics;
        this.safeCount = safeCount;
        this.events = events;
    }

    /** An id has 63 random bits, so no two sites give the same one, and no client guesses that of another. */
    InitProducerIdResponseData newProducer(final InitProducerIdRequestData request) {
        final InitProducerIdResponseData response = new InitProducerIdResponseData();
        return request.transactionalId() == null
                ? response.setProducerId(random.nextLong() >>> 1)
                : response.setErrorCode(NO_TRANSACTIONS.code()).setProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
    }

    Reply append(
            final ProduceRequestData request,
            final short version,
            final Client client,
            final MemoryBudget.Lease memory) {
        final short acks = request.acks();
        final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(Math.clamp(request.timeoutMs(), 0, TIMEOUT_LIMIT_MS));
        final long nowNs = System.nanoTime();
        final long deadlineNs = nowNs + timeoutNs;
        final ProduceResponseData response = new ProduceResponseData();
        final List<Appended> appended = new ArrayList<>();
        boolean isLast = false;
        for (final ProduceRequestData.TopicProduceData data : request.topicData()) {
            final List<PartitionProduceResponse> answers = new ArrayList<>();
            response.responses()
                    .add(new ProduceResponseData.TopicProduceResponse()
                            .setName(data.name())
                            .setPartitionResponses(answers));
            for (final ProduceRequestData.PartitionProduceData partition : data.partitionData()) {
                final PartitionProduceResponse answer = new PartitionProduceResponse().setIndex(partition.index());
                answers.add(answer);
                final ProducerBatch producer = RecordDecoder.producerOf(partition.records());
                final RefusedBatch<Errors> refused =
                        producer == null || data.name().length() > NAME_LIMIT
                                ? null
                                : client.refusedIn(data.name(), partition.index());
                try (MemoryBudget.Lease part = memory.part()) { // the writer copies the batch
                    requireOptions(request);
                    final Topic topic = topics.find(data.name(), partition.index(), client.mayWrite(data.name()));
                    answer.setLogStartOffset(topic.readers.lastKnownFirst());
                    if (topic.writers
                            .isStarting()) { // a refusal would end the connection, and some clients then give up
                        Topic.await(
                                List.of(topic),
                                own -> !own.writers.isStarting(),
                                nowNs + Math.min(timeoutNs, START_NS),
                                client);
                    }
                    final TopicWriter writer = topic.writers.require(acks == ALL);
                    if (acks == ALL) {
                        requireSafeCount(topic);
                    }
                    final RecordDecoder.Batch batch = RecordDecoder.decode(partition.records(), version, part);
                    requireLength(topic, partition.records());
                    requireKeys(topic, batch, answer);
                    final long ticket = writer.append(
                            batch, refused != null && refused.before(producer) != null, deadlineNs, client, answer);
                    if (refused != null) {
                        refused.answer(producer, null, OUT_OF_ORDER);
                    }
                    appended.add(new Appended(writer, ticket, answer));
                } catch (final ApiException e) {
                    final Errors error = Errors.forException(e);
                    final Errors told = refused == null ? error : refused.answer(producer, error, OUT_OF_ORDER);
                    // After a final error, a client expects that the next batch is out of order.
                    final boolean repeats = told != error && told.exception() instanceof RetriableException;
                    refuse(answer, repeats ? told : error)
                            .setErrorMessage(repeats ? "an earlier batch must be repeated first" : e.getMessage());
                    // A proxy sends the next connection to the original. With acks=0, only the end of this one shows an
                    // error.
                    isLast |= acks == 0 || e instanceof NotLeaderOrFollowerException;
                    if (acks == 0) {
                        events.report(data.name() + ": dropped a batch with acks=0: " + e.getMessage());
                    }
                }
            }
        }
        final Goal goal = acks == ALL ? Goal.ACKNOWLEDGED : Goal.DURABLE;
        final Reply reply = _ -> acks == 0 ? null : await(response, appended, goal, deadlineNs, client);
        return isLast ? Reply.last(reply) : reply;
    }

    /** The site that has accepted the setting can have had other options. */
    private void requireSafeCount(final Topic topic) {
        final StreamSettings settings = topic.progress().settings();
        if (settings != null && TopicConfig.minInSync(settings) > safeCount) {
            final String problem = "the topic has min.insync.replicas=" + TopicConfig.minInSync(settings) + ", but "
                    + TopicConfig.tooFewSites(safeCount) + ", or lower the setting";
            events.report(topic.name + ": " + problem);
            throw Errors.NOT_ENOUGH_REPLICAS.exception(problem);
        }
    }

    private static void requireLength(final Topic topic, final BaseRecords records) {
        final StreamSettings settings = topic.progress().settings();
        if (settings != null && records.sizeInBytes() > TopicConfig.batchLimit(settings)) {
            throw Errors.MESSAGE_TOO_LARGE.exception("the batch is longer than max.message.bytes of the topic");
        }
    }

    /** Names the records, so that the client can tell them from the others of their batch. */
    private static void requireKeys(
            final Topic topic, final RecordDecoder.Batch batch, final PartitionProduceResponse answer) {
        final StreamSettings settings = topic.progress().settings();
        if (settings != null
                && !batch.keyless().isEmpty()
                && settings.values().getOrDefault(StreamSettings.POLICY, "").contains("compact")) {
            answer.setRecordErrors(batch.keyless().stream()
                    .limit(RECORD_ERROR_LIMIT)
                    .mapToObj(index -> new ProduceResponseData.BatchIndexAndErrorMessage().setBatchIndex(index))
                    .toList());
            throw Errors.INVALID_RECORD.exception("a record of a topic with cleanup.policy=compact needs a key");
        }
    }

    private static void requireOptions(final ProduceRequestData request) {
        if (request.transactionalId() != null) {
            throw NO_TRANSACTIONS.exception();
        }
        if (request.acks() < ALL || request.acks() > 1) {
            throw Errors.INVALID_REQUIRED_ACKS.exception();
        }
    }

    private static ProduceResponseData await(
            final ProduceResponseData response,
            final List<Appended> appended,
            final Goal goal,
            final long deadlineNs,
            final Client client) {
        for (final Appended batch : appended) {
            final Errors outcome = batch.writer.await(goal, batch.ticket, deadlineNs, client);
            if (outcome != Errors.NONE) {
                refuse(batch.answer, outcome);
            }
        }
        return response;
    }

    private static PartitionProduceResponse refuse(final PartitionProduceResponse answer, final Errors error) {
        return answer.setErrorCode(error.code()).setBaseOffset(-1);
    }
}
