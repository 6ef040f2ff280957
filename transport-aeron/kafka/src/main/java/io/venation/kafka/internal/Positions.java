package io.venation.kafka.internal;

import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.protocol.Errors;

/** Stores the offsets of a group as the link's shared consumer of the same name. Any thread. */
final class Positions {
    private final Topics topics;
    private final Groups groups;
    private final Events events;

    Positions(final Topics topics, final Groups groups, final Events events) {
        this.topics = topics;
        this.groups = groups;
        this.events = events;
    }

    OffsetCommitResponseData commit(final OffsetCommitRequestData request, final Client client) {
        final Errors refusal = groups.checkCommit(request, client);
        final OffsetCommitResponseData response = new OffsetCommitResponseData();
        for (final OffsetCommitRequestData.OffsetCommitRequestTopic topic : request.topics()) {
            response.topics()
                    .add(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                            .setName(topic.name())
                            .setPartitions(topic.partitions().stream()
                                    .map(partition -> new OffsetCommitResponseData.OffsetCommitResponsePartition()
                                            .setPartitionIndex(partition.partitionIndex())
                                            .setErrorCode((refusal == Errors.NONE
                                                            ? commit(request.groupId(), topic.name(), partition, client)
                                                            : refusal)
                                                    .code()))
                                    .toList()));
        }
        return response;
    }

    private Errors commit(
            final String group,
            final String name,
            final OffsetCommitRequestData.OffsetCommitRequestPartition offered,
            final Client client) {
        try {
            final Topic topic = topics.find(name, offered.partitionIndex(), client.mayRead(name));
            if (offered.committedMetadata() != null
                    && !offered.committedMetadata().isEmpty()) {
                return Errors.OFFSET_METADATA_TOO_LARGE;
            }
            if (offered.committedOffset() < 0) {
                return Errors.OFFSET_OUT_OF_RANGE;
            }
            final long generation = topic.control.generation();
            final Lineage lineage = topic.control.state().lineage;
            final LeaderEpochs epochs = new LeaderEpochs(lineage);
            if (offered.committedLeaderEpoch() > epochs.current()) {
                return Errors
                        .COORDINATOR_LOAD_IN_PROGRESS; // this site would take the offset for one of its older epoch
            }
            final long next = offered.committedLeaderEpoch() == LeaderEpochs.NONE
                    ? offered.committedOffset()
                    : Math.min(offered.committedOffset(), epochs.endOf(offered.committedLeaderEpoch()));
            file(topic, group)
                    .update(
                            SharedPosition.of(next, lineage.last().id(), generation),
                            true,
                            UUID::randomUUID,
                            (stored, position, siteId) ->
                                    stored != null && !stored.isRemoved() && stored.next() == position.next()
                                            ? stored
                                            : position.after(stored, siteId));
            return Errors.NONE;
        } catch (final ApiException | IOException e) {
            return error(name, e);
        }
    }

    private SharedFile file(final Topic topic, final String group) {
        if (!Consumers.isName(group)) {
            throw Errors.INVALID_GROUP_ID.exception();
        }
        if (Consumers.isLocal(topic.directory, group)) {
            events.report(
                    topic.name + ": consumer " + group + " is local. To use it as a group: venation link consumer "
                            + topic.directory + " " + group + " --shared");
            throw Errors.INVALID_GROUP_ID.exception();
        }
        return new SharedFile(topic.directory, topic.control, group);
    }

    /** Clients repeat a request if the coordinator is not available. An error that needs the operator reaches the application. */
    private Errors error(final String name, final Exception cause) {
        if (cause instanceof IOException) {
            events.report(name + ": " + cause.getMessage());
            return cause instanceof StoreException ? Errors.UNKNOWN_SERVER_ERROR : Errors.COORDINATOR_NOT_AVAILABLE;
        }
        return cause instanceof NotLeaderOrFollowerException || cause instanceof KafkaStorageException
                ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                : Errors.forException(cause);
    }

    OffsetFetchResponseData fetch(final OffsetFetchRequestData request, final Client client) {
        final OffsetFetchResponseData response = new OffsetFetchResponseData();
        if (request.topics() == null) {
            topics.names().forEach(name -> add(response, request.groupId(), name, List.of(0), client));
            response.topics().removeIf(topic -> topic.partitions().getFirst().committedOffset() < 0);
        } else {
            request.topics()
                    .forEach(topic -> add(response, request.groupId(), topic.name(), topic.partitionIndexes(), client));
        }
        return response;
    }

    private void add(
            final OffsetFetchResponseData response,
            final String group,
            final String name,
            final List<Integer> partitions,
            final Client client) {
        final List<OffsetFetchResponsePartition> answers = new ArrayList<>();
        response.topics()
                .add(new OffsetFetchResponseData.OffsetFetchResponseTopic()
                        .setName(name)
                        .setPartitions(answers));
        for (final int partition : partitions) {
            final OffsetFetchResponsePartition answer = new OffsetFetchResponsePartition()
                    .setPartitionIndex(partition)
                    .setCommittedOffset(-1);
            answers.add(answer);
            try {
                read(topics.find(name, partition, client.mayRead(name)), group, answer);
            } catch (final UnknownTopicOrPartitionException | InvalidTopicException _) {
                answer.setErrorCode(Errors.NONE.code()); // it has no offset
            } catch (final TopicAuthorizationException _) {
                answer.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            } catch (final ApiException | IOException e) {
                answer.setErrorCode(error(name, e).code());
                response.setErrorCode(answer.errorCode());
            }
        }
    }

    /** A damaged position is an error, because a client without a position can start at the end. */
    private void read(final Topic topic, final String group, final OffsetFetchResponsePartition answer)
            throws IOException {
        final int epoch = topic.epochs().current();
        final SharedFile file = file(topic, group);
        final SharedPosition position = file.read();
        if (position == null && file.exists()) {
            throw new IOException("group " + group
                    + " has a damaged position. The next connection to another site restores it."
                    + " Or set a new one: venation link consumer " + topic.directory + " " + group + " --to NUMBER");
        }
        if (position != null && !position.isRemoved()) {
            answer.setCommittedOffset(position.next()).setCommittedLeaderEpoch(epoch);
        }
    }
}
