package io.venation.kafka.internal;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/** Describes a site as a cluster with one broker, which leads each topic and coordinates each group. Any thread. */
final class Metadata {
    /** Any sites can share a stream, so all have one id. */
    private static final String CLUSTER_ID = "venation";

    private static final int BROKER_ID = 0;

    private final Topics topics;
    private final InetSocketAddress advertised;

    Metadata(final Topics topics, final InetSocketAddress advertised) {
        this.topics = topics;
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
            visible(client).forEach(response.topics()::add);
        } else {
            request.data().topics().stream()
                    .distinct()
                    .map(topic -> topic.name() == null || !Uuid.ZERO_UUID.equals(topic.topicId())
                            ? describe(topic.topicId(), client)
                            : describe(topic.name(), client))
                    .forEach(response.topics()::add);
        }
        return response;
    }

    private Stream<MetadataResponseTopic> visible(final Client client) {
        return topics.names().stream()
                .map(name -> describe(name, client))
                .filter(topic -> topic.errorCode() == Errors.NONE.code());
    }

    private MetadataResponseTopic describe(final Uuid id, final Client client) {
        return visible(client)
                .filter(topic -> topic.topicId().equals(id))
                .findAny()
                .orElseGet(
                        () -> new MetadataResponseTopic().setTopicId(id).setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()));
    }

    private MetadataResponseTopic describe(final String name, final Client client) {
        final MetadataResponseTopic entry = new MetadataResponseTopic().setName(name);
        try {
            final Topic topic = topics.find(name, 0, client.maySee(name));
            final UUID id = topic.control.header().streamId();
            return entry.setTopicId(new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()))
                    .setPartitions(List.of(new MetadataResponseData.MetadataResponsePartition()
                            .setLeaderId(BROKER_ID)
                            .setLeaderEpoch(topic.epochs().current())
                            .setReplicaNodes(List.of(BROKER_ID))
                            .setIsrNodes(List.of(BROKER_ID))));
        } catch (final NotLeaderOrFollowerException | KafkaStorageException _) {
            return entry.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        } catch (final ApiException e) {
            return entry.setErrorCode(Errors.forException(e).code());
        }
    }

    FindCoordinatorResponseData findCoordinator(final FindCoordinatorRequestData request) {
        final FindCoordinatorResponseData response = new FindCoordinatorResponseData();
        if (request.keyType() != FindCoordinatorRequest.CoordinatorType.GROUP.id()) {
            return response.setErrorCode(Produce.NO_TRANSACTIONS.code())
                    .setErrorMessage("a link has no transactions. Remove transactional.id")
                    .setNodeId(-1)
                    .setPort(-1);
        }
        return response.setNodeId(BROKER_ID).setHost(advertised.getHostString()).setPort(advertised.getPort());
    }
}
