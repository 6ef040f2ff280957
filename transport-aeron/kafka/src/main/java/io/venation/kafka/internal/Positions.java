package io.venation.kafka.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.journal.internal.CommitNote;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.link.internal.write.SharedCommit;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;

/** Stores the offsets of a group as shared consumers of the link. Any thread. */
final class Positions {
    private static final short FIRST_BATCHED_VERSION = 8;

    private final Topics topics;
    private final Groups groups;
    private final StoredGroups stored;
    private final Commits commits;
    private final Events events;

    private record Open(String name, SharedCommit commit, OffsetCommitResponsePartition answer) {}

    Positions(
            final Topics topics,
            final Groups groups,
            final StoredGroups stored,
            final Commits commits,
            final Events events) {
        this.topics = topics;
        this.groups = groups;
        this.stored = stored;
        this.commits = commits;
        this.events = events;
    }

    /** Stores all offsets first, so that they wait for the other sites together. */
    OffsetCommitResponseData commit(final OffsetCommitRequestData request, final Client client) {
        final Errors refusal = groups.checkCommit(request, client);
        final OffsetCommitResponseData response = new OffsetCommitResponseData();
        final List<Open> open = new ArrayList<>();
        for (final OffsetCommitRequestData.OffsetCommitRequestTopic topic : request.topics()) {
            final List<OffsetCommitResponsePartition> answers = new ArrayList<>();
            response.topics()
                    .add(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                            .setName(topic.name())
                            .setPartitions(answers));
            for (final OffsetCommitRequestPartition partition : topic.partitions()) {
                answers.add(new OffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex()));
                try {
                    refusal.maybeThrow();
                    final Topic found =
                            topics.find(topic.name(), partition.partitionIndex(), client.mayRead(topic.name()));
                    open.add(new Open(found.name, begin(request.groupId(), found, partition), answers.getLast()));
                } catch (final ApiException | IOException e) {
                    answers.getLast().setErrorCode(error(topic.name(), e).code());
                }
            }
        }
        final long deadlineNs = System.nanoTime() + Commits.TIMEOUT_NS;
        open.forEach(
                each -> each.answer.setErrorCode(await(each, deadlineNs, client).code()));
        return response;
    }

    private SharedCommit begin(final String group, final Topic topic, final OffsetCommitRequestPartition offered)
            throws IOException {
        final String text = Objects.requireNonNullElse(offered.committedMetadata(), "");
        if (text.getBytes(UTF_8).length > CommitNote.TEXT_LIMIT) {
            throw Errors.OFFSET_METADATA_TOO_LARGE.exception();
        }
        if (offered.committedOffset() < 0) {
            throw Errors.OFFSET_OUT_OF_RANGE.exception();
        }
        final Topic.Progress progress = topic.progress();
        // Another site can have that epoch. This one would take the offset for one of its older epoch.
        if (offered.committedLeaderEpoch() > progress.epochs().current()
                && !(progress.leads() && topic.control.peers().isEmpty())) {
            events.report(
                    topic.name
                            + ": a commit waits for a leader epoch that this site does not have. If it is from another system, omit the epoch");
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        }
        final long next = offered.committedOffset();
        if (progress.epochs().isDoubtful(next, offered.committedLeaderEpoch())) {
            events.report(
                    topic.name + ": refused a commit of group " + group
                            + ", because a failover can have removed records that it has read. It continues at its last offset");
            groups.rebalance(group); // some clients keep the epoch with which they have joined
            throw Errors.ILLEGAL_GENERATION.exception();
        }
        final SharedFile file = stored.file(topic, group);
        if (!file.exists()) {
            stored.makeRoom(topic);
        }
        final long nowMs = System.currentTimeMillis();
        return commits.begin(
                topic,
                file,
                _ -> SharedPosition.of(next, progress.state().epoch().id(), progress.generation())
                        .with(new CommitNote(group, text, nowMs, nowMs, false)));
    }

    /** Removes the offsets of a group, and waits for the other sites. Throws the error for the client. */
    void remove(final String group, final Collection<Topic> partitions, final Client client) throws IOException {
        final List<SharedCommit> removals = new ArrayList<>();
        for (final Topic topic : partitions) {
            if (StoredGroups.has(topic, group)) {
                removals.add(commits.beginRemoval(topic, stored.file(topic, group)));
            }
        }
        final long deadlineNs = System.nanoTime() + Commits.TIMEOUT_NS;
        for (final SharedCommit removal : removals) {
            if (!Commits.await(removal, deadlineNs, client)) {
                throw Errors.REQUEST_TIMED_OUT.exception(); // a repeat would find no offset, and so would not wait
            }
        }
    }

    private Errors await(final Open open, final long deadlineNs, final Client client) {
        try {
            if (Commits.await(open.commit, deadlineNs, client)) {
                return Errors.NONE;
            }
            events.report(
                    open.name + ": a first or lower offset of a group waits for the other sites, as acks=all does");
            return Errors.COORDINATOR_NOT_AVAILABLE;
        } catch (final IOException e) {
            return error(open.name, e);
        }
    }

    /** Clients repeat a request if the coordinator is not available. An error that needs the operator reaches the application. */
    Errors error(final String name, final Exception cause) {
        if (cause instanceof IOException) {
            events.report(name + ": " + cause.getMessage());
            return cause instanceof StoreException ? Errors.UNKNOWN_SERVER_ERROR : Errors.COORDINATOR_NOT_AVAILABLE;
        }
        return cause instanceof NotLeaderOrFollowerException || cause instanceof KafkaStorageException
                ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                : Errors.forException(cause);
    }

    OffsetFetchResponseData fetch(final OffsetFetchRequest request, final Client client) {
        final List<OffsetFetchResponseGroup> answers =
                request.groups().stream().map(group -> fetch(group, client)).toList();
        if (request.version() >= FIRST_BATCHED_VERSION) {
            return new OffsetFetchResponseData().setGroups(answers);
        }
        final OffsetFetchResponseData response =
                new OffsetFetchResponseData().setErrorCode(answers.getFirst().errorCode());
        for (final OffsetFetchResponseTopics topic : answers.getFirst().topics()) {
            response.topics()
                    .add(new OffsetFetchResponseData.OffsetFetchResponseTopic()
                            .setName(topic.name())
                            .setPartitions(topic.partitions().stream()
                                    .map(partition -> new OffsetFetchResponseData.OffsetFetchResponsePartition()
                                            .setPartitionIndex(partition.partitionIndex())
                                            .setCommittedOffset(partition.committedOffset())
                                            .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                                            .setMetadata(partition.metadata())
                                            .setErrorCode(partition.errorCode()))
                                    .toList()));
        }
        return response;
    }

    private OffsetFetchResponseGroup fetch(
            final OffsetFetchRequestData.OffsetFetchRequestGroup request, final Client client) {
        final OffsetFetchResponseGroup response = new OffsetFetchResponseGroup().setGroupId(request.groupId());
        if (request.topics() == null) {
            for (final String name : topics.names()) {
                add(
                        response,
                        name,
                        IntStream.range(0, topics.partitionCount(name))
                                .filter(partition -> topics.hasJournal(name, partition))
                                .boxed()
                                .toList(),
                        client);
                response.topics().getLast().partitions().removeIf(partition -> partition.committedOffset() < 0);
            }
            response.topics().removeIf(topic -> topic.partitions().isEmpty());
        } else {
            request.topics().forEach(topic -> add(response, topic.name(), topic.partitionIndexes(), client));
        }
        return response;
    }

    private void add(
            final OffsetFetchResponseGroup response,
            final String name,
            final List<Integer> partitions,
            final Client client) {
        final List<OffsetFetchResponsePartitions> answers = new ArrayList<>();
        response.topics().add(new OffsetFetchResponseTopics().setName(name).setPartitions(answers));
        for (final int partition : partitions) {
            final OffsetFetchResponsePartitions answer = new OffsetFetchResponsePartitions()
                    .setPartitionIndex(partition)
                    .setCommittedOffset(-1);
            answers.add(answer);
            try {
                read(topics.find(name, partition, client.mayRead(name)), response.groupId(), answer);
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
    private void read(final Topic topic, final String group, final OffsetFetchResponsePartitions answer)
            throws IOException {
        final int epoch = topic.progress().epochs().current();
        final SharedFile file = stored.file(topic, group);
        final boolean exists = file.exists(); // first, because a commit can be creating it
        final SharedPosition position = exists ? file.read() : null;
        if (position == null && exists) {
            throw new IOException("group " + group
                    + " has a damaged position. The next connection to another site restores it."
                    + " Or set a new one: venation link consumer " + topic.directory + " "
                    + StoredGroups.consumerName(group) + " --to NUMBER");
        }
        if (position != null && !position.isRemoved()) {
            answer.setCommittedOffset(position.next())
                    .setCommittedLeaderEpoch(epoch)
                    .setMetadata(position.note() == null ? "" : position.note().text());
        }
    }
}
