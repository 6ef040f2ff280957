package io.venation.kafka.internal;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/** Describes a site as a cluster with one broker, which leads each partition and coordinates each group. Any thread. */
final class Metadata {
    /** Any sites can share a stream, so all have one id. */
    private static final String CLUSTER_ID = "venation";

    private static final int BROKER_ID = 0;

    private final Topics topics;
    private final TopicCatalog catalog;
    private final InetSocketAddress advertised;

    Metadata(final Topics topics, final TopicCatalog catalog, final InetSocketAddress advertised) {
        this.topics = topics;
        this.catalog = catalog;
        this.advertised = advertised;
    }

    MetadataResponseData describe(final MetadataRequest request, final Client client) {
        final MetadataResponseData response =
                new MetadataResponseData().setClusterId(CLUSTER_ID).setControllerId(BROKER_ID);
        response.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(BROKER_ID)
                        .setHost(advertised.getHostString())
                        .setPort(advertised.getPort()));
        if (request.isAllTopics()) {
            topics.names().stream()
                    .map(name -> describe(name, false, client))
                    .filter(topic -> topic.errorCode() == Errors.NONE.code())
                    .forEach(response.topics()::add);
        } else {
            request.data().topics().stream()
                    .distinct()
                    .map(topic -> topic.name() == null || !Uuid.ZERO_UUID.equals(topic.topicId())
                            ? describe(topic.topicId(), client)
                            : describe(topic.name(), request.allowAutoTopicCreation(), client))
                    .forEach(response.topics()::add);
        }
        if (request.data().includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(client.operationsOnCluster());
        }
        for (final MetadataResponseTopic topic : response.topics()) {
            if (request.data().includeTopicAuthorizedOperations() && topic.name() != null) {
                topic.setTopicAuthorizedOperations(client.operationsOn(topic.name()));
            }
        }
        return response;
    }

    /** A topic has the id of its first stream. */
    static Uuid idOf(final Topic first) {
        final UUID id = first.control.header().streamId();
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Returns null unless the client may see a topic with the id. */
    static String nameOf(final Uuid id, final Topics topics, final Client client) {
        return topics.all().entrySet().stream()
                .filter(entry -> entry.getKey().partition() == 0
                        && idOf(entry.getValue()).equals(id))
                .map(entry -> entry.getKey().topic())
                .filter(client::maySee)
                .findAny()
                .orElse(null);
    }

    private MetadataResponseTopic describe(final Uuid id, final Client client) {
        final String name = nameOf(id, topics, client);
        return name == null
                ? new MetadataResponseTopic().setTopicId(id).setErrorCode(Errors.UNKNOWN_TOPIC_ID.code())
                : describe(name, false, client);
    }

    private MetadataResponseTopic describe(final String name, final boolean mayCreate, final Client client) {
        final MetadataResponseTopic entry = new MetadataResponseTopic().setName(name);
        try {
            if (mayCreate && topics.partitionCount(name) == 0) {
                catalog.onMissing(name, client);
            }
            return entry.setTopicId(idOf(topics.find(name, 0, client.maySee(name))))
                    .setPartitions(IntStream.range(0, topics.partitionCount(name))
                            .mapToObj(partition -> describe(name, partition))
                            .toList());
        } catch (final NotLeaderOrFollowerException | KafkaStorageException _) {
            return entry.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        } catch (final ApiException e) {
            return entry.setErrorCode(Errors.forException(e).code());
        }
    }

    private MetadataResponsePartition describe(final String name, final int partition) {
        final MetadataResponsePartition entry =
                new MetadataResponsePartition().setPartitionIndex(partition).setReplicaNodes(List.of(BROKER_ID));
        try {
            return entry.setLeaderEpoch(topics.find(name, partition, true)
                            .progress()
                            .epochs()
                            .current())
                    .setLeaderId(BROKER_ID)
                    .setIsrNodes(List.of(BROKER_ID));
        } catch (final ApiException _) {
            return entry.setLeaderId(-1).setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        }
    }

    DescribeClusterResponseData describeCluster(final DescribeClusterRequestData request, final Client client) {
        final DescribeClusterResponseData response =
                new DescribeClusterResponseData().setClusterId(CLUSTER_ID).setControllerId(BROKER_ID);
        response.brokers()
                .add(new DescribeClusterResponseData.DescribeClusterBroker()
                        .setBrokerId(BROKER_ID)
                        .setHost(advertised.getHostString())
                        .setPort(advertised.getPort()));
        return request.includeClusterAuthorizedOperations()
                ? response.setClusterAuthorizedOperations(client.operationsOnCluster())
                : response;
    }

    FindCoordinatorResponseData findCoordinator(final FindCoordinatorRequestData request, final short version) {
        final boolean isGroup = request.keyType() == FindCoordinatorRequest.CoordinatorType.GROUP.id();
        final FindCoordinatorResponseData.Coordinator answer = new FindCoordinatorResponseData.Coordinator()
                .setErrorCode((isGroup ? Errors.NONE : Produce.NO_TRANSACTIONS).code())
                .setErrorMessage(isGroup ? "" : "a link has no transactions. Remove transactional.id")
                .setNodeId(isGroup ? BROKER_ID : -1)
                .setHost(isGroup ? advertised.getHostString() : "")
                .setPort(isGroup ? advertised.getPort() : -1);
        return version >= FindCoordinatorRequest.MIN_BATCHED_VERSION
                ? new FindCoordinatorResponseData()
                        .setCoordinators(request.coordinatorKeys().stream()
                                .map(key -> answer.duplicate().setKey(key))
                                .toList())
                : new FindCoordinatorResponseData()
                        .setErrorCode(answer.errorCode())
                        .setErrorMessage(answer.errorMessage())
                        .setNodeId(answer.nodeId())
                        .setHost(answer.host())
                        .setPort(answer.port());
    }
}
