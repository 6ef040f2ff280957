package io.venation.kafka.internal;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.RequestHeader;

/** Decodes a request, and passes it to the class that answers it. Any thread. */
final class Requests {
    /** The highest version of each request. Later ones name topics by their ids, or add features that a link lacks. */
    private static final Map<ApiKeys, Integer> VERSIONS = new EnumMap<>(Map.ofEntries(
            Map.entry(ApiKeys.API_VERSIONS, 4),
            Map.entry(ApiKeys.SASL_HANDSHAKE, 1),
            Map.entry(ApiKeys.SASL_AUTHENTICATE, 2),
            Map.entry(ApiKeys.METADATA, 13),
            Map.entry(ApiKeys.DESCRIBE_CLUSTER, 0),
            Map.entry(ApiKeys.INIT_PRODUCER_ID, 5),
            Map.entry(ApiKeys.PRODUCE, 12),
            Map.entry(ApiKeys.FETCH, 12),
            Map.entry(ApiKeys.LIST_OFFSETS, 7),
            Map.entry(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4),
            Map.entry(ApiKeys.FIND_COORDINATOR, 6),
            Map.entry(ApiKeys.JOIN_GROUP, 9),
            Map.entry(ApiKeys.SYNC_GROUP, 5),
            Map.entry(ApiKeys.HEARTBEAT, 4),
            Map.entry(ApiKeys.LEAVE_GROUP, 5),
            Map.entry(ApiKeys.OFFSET_COMMIT, 9),
            Map.entry(ApiKeys.OFFSET_FETCH, 9),
            Map.entry(ApiKeys.LIST_GROUPS, 5),
            Map.entry(ApiKeys.DESCRIBE_GROUPS, 6),
            Map.entry(ApiKeys.DELETE_GROUPS, 2),
            Map.entry(ApiKeys.OFFSET_DELETE, 0),
            Map.entry(ApiKeys.CREATE_TOPICS, 7),
            Map.entry(ApiKeys.DELETE_TOPICS, 6),
            Map.entry(ApiKeys.CREATE_PARTITIONS, 3),
            Map.entry(ApiKeys.DELETE_RECORDS, 2),
            Map.entry(ApiKeys.DESCRIBE_CONFIGS, 4),
            Map.entry(ApiKeys.ALTER_CONFIGS, 2),
            Map.entry(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1)));

    private static final Set<ApiKeys> BEFORE_LOGIN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private final Groups groups;
    private final Metadata metadata;
    private final Produce produce;
    private final Fetch fetch;
    private final Offsets offsets;
    private final Positions positions;
    private final GroupAdmin groupAdmin;
    private final TopicAdmin topicAdmin;
    private final Configs configs;
    final StoredGroups storedGroups;
    final TopicCatalog catalog;

    Requests(final KafkaOptions options, final Topics topics, final Groups groups, final Events events) {
        this.groups = groups;
        final Commits commits = new Commits(options.writing().acknowledgement());
        catalog = new TopicCatalog(options, topics, commits, events);
        storedGroups = new StoredGroups(topics, groups, events);
        metadata = new Metadata(topics, catalog, options.advertised());
        produce = new Produce(topics, options.layout().safeCount(), events);
        fetch = new Fetch(topics);
        offsets = new Offsets(topics);
        positions = new Positions(topics, groups, storedGroups, commits, events);
        groupAdmin = new GroupAdmin(topics, groups, positions);
        topicAdmin = new TopicAdmin(options.layout(), topics, catalog, commits);
        configs = new Configs(options.layout(), topics, catalog, commits);
    }

    private static boolean isSupported(final RequestHeader header) {
        return header.apiVersion() <= VERSIONS.getOrDefault(header.apiKey(), -1);
    }

    /** A client with a later version of ApiVersions can still read version 0. */
    static short replyVersion(final RequestHeader header) {
        return header.apiKey() == ApiKeys.API_VERSIONS && !isSupported(header) ? 0 : header.apiVersion();
    }

    /** Appends the records of a produce request. Other work waits for the reply. Throws if the connection must end without one. */
    Reply accept(
            final RequestHeader header,
            final ByteBuffer bytes,
            final Client client,
            final Login login,
            final MemoryBudget.Lease memory) {
        if (client.needsLogin() && !BEFORE_LOGIN.contains(header.apiKey())) {
            throw new InvalidRequestException(
                    "it has not logged in. Set its security.protocol to SASL_SSL, and sasl.mechanism to PLAIN");
        }
        if (header.apiKey() == ApiKeys.API_VERSIONS) {
            return _ -> versions(isSupported(header) ? Errors.NONE : Errors.UNSUPPORTED_VERSION);
        }
        final short version = header.apiVersion();
        final AbstractRequest request = parse(header, bytes);
        if (!isSupported(header)) {
            final AbstractResponse refusal = request.getErrorResponse(Errors.UNSUPPORTED_VERSION.exception());
            return _ -> refusal == null ? null : refusal.data();
        }
        return switch (request.data()) {
            case SaslHandshakeRequestData data -> login.onHandshake(data, version);
            case SaslAuthenticateRequestData data -> login.onAuthenticate(data);
            case ProduceRequestData data -> produce.append(data, version, client, memory);
            case InitProducerIdRequestData data -> _ -> produce.newProducer(data);
            case MetadataRequestData _ -> _ -> metadata.describe((MetadataRequest) request, client);
            case FindCoordinatorRequestData data -> _ -> metadata.findCoordinator(data, version);
            case FetchRequestData data -> lease -> fetch.read(data, client, lease);
            case ListOffsetsRequestData data -> _ -> offsets.list(data, version, client);
            case OffsetForLeaderEpochRequestData data -> _ -> offsets.endOfEpochs(data, client);
            case JoinGroupRequestData data -> _ -> groups.join(data, version, client);
            case SyncGroupRequestData data -> _ -> groups.sync(data, client);
            case HeartbeatRequestData data -> _ -> groups.heartbeat(data, client);
            case LeaveGroupRequestData data -> _ -> groups.leave(data, version, client);
            case OffsetCommitRequestData data -> _ -> positions.commit(data, client);
            case OffsetFetchRequestData _ -> _ -> positions.fetch((OffsetFetchRequest) request, client);
            case DescribeClusterRequestData data -> _ -> metadata.describeCluster(data, client);
            case ListGroupsRequestData data -> _ -> groupAdmin.list(data, client);
            case DescribeGroupsRequestData data -> _ -> groupAdmin.describe(data, version, client);
            case DeleteGroupsRequestData data -> _ -> groupAdmin.delete(data, client);
            case OffsetDeleteRequestData data -> _ -> groupAdmin.deleteOffsets(data, client);
            case CreateTopicsRequestData data -> _ -> topicAdmin.create(data, client);
            case DeleteTopicsRequestData data -> _ -> topicAdmin.delete(data, client);
            case CreatePartitionsRequestData data -> _ -> topicAdmin.addPartitions(data, client);
            case DeleteRecordsRequestData data -> _ -> topicAdmin.deleteRecords(data, client);
            case DescribeConfigsRequestData data -> _ -> configs.describe(data, client);
            case AlterConfigsRequestData data -> _ -> configs.replace(data, client);
            case IncrementalAlterConfigsRequestData data -> _ -> configs.alter(data, client);
            default -> throw new IllegalStateException("request=" + header.apiKey() + ": has no handler");
        };
    }

    private static AbstractRequest parse(final RequestHeader header, final ByteBuffer bytes) {
        try {
            return AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), new CountingReader(bytes))
                    .request;
        } catch (final RuntimeException e) {
            throw new InvalidRequestException(
                    "version " + header.apiVersion() + " of " + header.apiKey().name
                            + " is too old, or its request is malformed: " + e.getMessage(),
                    e);
        }
    }

    /** Each range starts at 0, because librdkafka detects features by old versions. */
    private static ApiVersionsResponseData versions(final Errors error) {
        final ApiVersionsResponseData response = new ApiVersionsResponseData().setErrorCode(error.code());
        VERSIONS.forEach((key, highest) -> response.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion().setApiKey(key.id).setMaxVersion(highest.shortValue())));
        return response;
    }

    /** Limits the objects of a request, each of which reads a number. Otherwise a few bytes could take much memory. */
    private static final class CountingReader extends ByteBufferAccessor {
        private static final int NUMBER_LIMIT = 30_000;

        private int numberCount;

        CountingReader(final ByteBuffer bytes) {
            super(bytes);
        }

        private void count() {
            if (++numberCount > NUMBER_LIMIT) {
                throw new InvalidRequestException("it has more than " + NUMBER_LIMIT + " fields");
            }
        }

        @Override
        public short readShort() {
            count();
            return super.readShort();
        }

        @Override
        public int readInt() {
            count();
            return super.readInt();
        }

        @Override
        public int readUnsignedVarint() {
            count();
            return super.readUnsignedVarint();
        }
    }
}
