package io.venation.kafka.internal;

import io.venation.link.internal.batch.TimeSearch;
import io.venation.link.internal.read.CatchUp;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.internal.StreamEnd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Finds the offsets of the start, of the end, of a time, and of the end of an epoch. Any thread. */
final class Offsets {
    private static final long CATCH_UP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Topics topics;

    Offsets(final Topics topics) {
        this.topics = topics;
    }

    /** Returns the end of the stream. Returns {@link Long#MAX_VALUE} at a site that can lack records, where a consumer must wait. */
    static long endOfOriginal(final Topic topic, final Topic.Progress progress) {
        final long written = topic.control.written();
        if (!progress.leads() || topic.control.expectedEnd() > written) {
            return Long.MAX_VALUE;
        }
        try {
            final StreamEnd end = MessageSearch.endBefore(topic.directory, topic.control, written);
            return end.sequence() == written ? end.number() : Long.MAX_VALUE;
        } catch (final IOException e) {
            throw topic.storageError(e);
        }
    }

    ListOffsetsResponseData list(final ListOffsetsRequestData request, final short version, final Client client) {
        final ListOffsetsResponseData response = new ListOffsetsResponseData();
        final Set<Topic> named = new HashSet<>();
        final long startNs = System.nanoTime();
        for (final ListOffsetsRequestData.ListOffsetsTopic wanted : request.topics()) {
            final List<ListOffsetsPartitionResponse> answers = new ArrayList<>();
            response.topics()
                    .add(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                            .setName(wanted.name())
                            .setPartitions(answers));
            for (final ListOffsetsRequestData.ListOffsetsPartition partition : wanted.partitions()) {
                final ListOffsetsPartitionResponse answer =
                        new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
                answers.add(answer);
                try {
                    final Topic topic =
                            topics.find(wanted.name(), partition.partitionIndex(), client.maySee(wanted.name()));
                    if (!named.add(topic)) {
                        throw Errors.INVALID_REQUEST.exception();
                    }
                    if (partition.timestamp() != ListOffsetsRequest.EARLIEST_TIMESTAMP) {
                        awaitCopy(topic, startNs);
                    }
                    find(topic, partition, answer);
                    answer.setLeaderEpoch(version < 4 ? LeaderEpochs.NONE : answer.leaderEpoch());
                } catch (final ApiException e) {
                    answer.setErrorCode(Errors.forException(e).code());
                }
            }
        }
        return response;
    }

    /** The end of a copy that is catching up lies among old records. Clients retry after the error. */
    private static void awaitCopy(final Topic topic, final long startNs) {
        try {
            CatchUp.await(topic.directory, topic.control, Long.MAX_VALUE, () -> {
                if (System.nanoTime() - startNs >= CATCH_UP_NS) {
                    throw Errors.LEADER_NOT_AVAILABLE.exception();
                }
            });
        } catch (final IOException e) {
            throw topic.storageError(e);
        }
    }

    private static void find(
            final Topic topic,
            final ListOffsetsRequestData.ListOffsetsPartition wanted,
            final ListOffsetsPartitionResponse answer) {
        final Topic.Progress progress = topic.progress();
        progress.epochs().require(wanted.currentLeaderEpoch());
        if (wanted.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP) {
            topic.requireEnd(progress);
            answer.setOffset(Math.max(topic.readers.first(progress), progress.watermark()));
        } else if (wanted.timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            answer.setOffset(topic.readers.first(progress));
        } else if (wanted.timestamp() < ListOffsetsRequest.MAX_TIMESTAMP) {
            throw Errors.UNSUPPORTED_VERSION.exception();
        } else {
            final TimeSearch.Result found = wanted.timestamp() == ListOffsetsRequest.MAX_TIMESTAMP
                    ? topic.readers.findLatest(progress)
                    : topic.readers.find(wanted.timestamp(), progress);
            if (found == null) {
                return;
            }
            answer.setOffset(found.number()).setTimestamp(found.timestampMs());
        }
        answer.setLeaderEpoch(progress.epochs().of(answer.offset()));
    }

    OffsetForLeaderEpochResponseData endOfEpochs(final OffsetForLeaderEpochRequestData request, final Client client) {
        final OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        for (final OffsetForLeaderEpochRequestData.OffsetForLeaderTopic wanted : request.topics()) {
            response.topics()
                    .add(new OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult()
                            .setTopic(wanted.topic())
                            .setPartitions(wanted.partitions().stream()
                                    .map(partition -> endOfEpoch(wanted.topic(), partition, client))
                                    .toList()));
        }
        return response;
    }

    private EpochEndOffset endOfEpoch(
            final String name,
            final OffsetForLeaderEpochRequestData.OffsetForLeaderPartition wanted,
            final Client client) {
        final EpochEndOffset answer = new EpochEndOffset().setPartition(wanted.partition());
        try {
            final Topic topic = topics.find(name, wanted.partition(), client.maySee(name));
            final Topic.Progress progress = topic.progress();
            final LeaderEpochs epochs = progress.epochs();
            epochs.require(wanted.currentLeaderEpoch());
            if (wanted.leaderEpoch() >= 0 && wanted.leaderEpoch() <= epochs.current()) {
                final long end = epochs.endOf(wanted.leaderEpoch());
                answer.setLeaderEpoch(wanted.leaderEpoch())
                        .setEndOffset(end == Long.MAX_VALUE ? endOfOriginal(topic, progress) : end);
            }
            return answer;
        } catch (final ApiException e) {
            return answer.setErrorCode(Errors.forException(e).code());
        }
    }
}
