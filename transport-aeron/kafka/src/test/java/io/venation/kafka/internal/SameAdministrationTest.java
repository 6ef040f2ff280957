package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.aeron.FreePort;
import io.venation.kafka.RealKafka;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Makes the same calls of the admin client to Kafka and to a link, and compares the results and the errors. */
@Tag("long")
@Timeout(900)
final class SameAdministrationTest extends RunningSite {
    private static final ConfigResource CONFIG = new ConfigResource(ConfigResource.Type.TOPIC, Broker.TOPIC);

    private Admin kafka;

    private interface Call {
        Object run(Admin client) throws Exception;
    }

    private static Object outcome(final Call call, final Admin client) throws Exception {
        try {
            return String.valueOf(call.run(client));
        } catch (final ExecutionException e) {
            return Errors.forException(e.getCause());
        }
    }

    private void compare(final Object expected, final Call call) throws Exception {
        assertEquals(expected, outcome(call, kafka), "at Kafka");
        assertEquals(expected, outcome(call, admin), "at the link");
    }

    /** Kafka applies a change of its metadata a little after the answer. */
    private void compareLater(final Object expected, final Call call) throws Exception {
        Broker.await(() -> outcome(call, kafka).equals(expected));
        compare(expected, call);
    }

    private static Call create(
            final String name, final int partitions, final int replicas, final Map<String, String> settings) {
        return client -> client.createTopics(
                        List.of(new NewTopic(name, partitions, (short) replicas).configs(settings)))
                .numPartitions(name)
                .get();
    }

    private static Call extend(final String name, final int count) {
        return client -> client.createPartitions(Map.of(name, NewPartitions.increaseTo(count)))
                .all()
                .get();
    }

    private static Call alter(final String name, final String value, final AlterConfigOp.OpType operation) {
        return client -> client.incrementalAlterConfigs(
                        Map.of(CONFIG, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
                .all()
                .get();
    }

    private static Call deleteBefore(final long offset) {
        return client -> client.deleteRecords(Map.of(Broker.PARTITION, RecordsToDelete.beforeOffset(offset)))
                .lowWatermarks()
                .get(Broker.PARTITION)
                .get()
                .lowWatermark();
    }

    private static Call offset(final OffsetSpec wanted) {
        return client -> client.listOffsets(Map.of(Broker.PARTITION, wanted))
                .partitionResult(Broker.PARTITION)
                .get()
                .offset();
    }

    @Test
    void shouldAnswerAsKafkaDoes() throws Exception {
        final int port = FreePort.find();
        final Process server = RealKafka.start(Files.createDirectory(folder.resolve("real")), port);
        try (Admin client =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port, "default.api.timeout.ms", 300_000))) {
            kafka = client;
            compareTopics();
            for (final int each : new int[] {port, broker.port}) {
                try (KafkaProducer<String, String> producer =
                        broker.producer("bootstrap.servers", "127.0.0.1:" + each)) {
                    for (final long age : new long[] {5, 4, 1, 3, 2}) {
                        producer.send(new ProducerRecord<>(
                                        Broker.TOPIC, 0, System.currentTimeMillis() - 60_000 * age, "k", "v"))
                                .get();
                    }
                }
            }
            compareRecords();
            compareGroups();
            compare(
                    "null",
                    each -> each.deleteTopics(List.of(Broker.TOPIC)).all().get());
            compareLater(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    each -> each.deleteTopics(List.of(Broker.TOPIC)).all().get());
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private void compareTopics() throws Exception {
        compare("2", create(Broker.TOPIC, 2, 1, Map.of("retention.ms", "86400000")));
        compare(Errors.TOPIC_ALREADY_EXISTS, create(Broker.TOPIC, 2, 1, Map.of()));
        compare("1", create("defaults", -1, -1, Map.of()));
        compare(Errors.INVALID_PARTITIONS, create("other", 0, 1, Map.of()));
        compare(Errors.INVALID_REPLICATION_FACTOR, create("other", 1, 0, Map.of()));
        compare(Errors.INVALID_TOPIC_EXCEPTION, create("a b", 1, 1, Map.of()));
        compare(Errors.INVALID_CONFIG, create("other", 1, 1, Map.of("unknown", "1")));
        compare(Errors.INVALID_CONFIG, create("other", 1, 1, Map.of("retention.ms", "soon")));
        compare(Errors.INVALID_PARTITIONS, extend(Broker.TOPIC, 2));
        compare(Errors.UNKNOWN_TOPIC_OR_PARTITION, extend("other", 2));
        compare("null", extend(Broker.TOPIC, 4));
        compareLater(
                "4",
                each -> each.describeTopics(List.of(Broker.TOPIC))
                        .allTopicNames()
                        .get()
                        .get(Broker.TOPIC)
                        .partitions()
                        .size());
        compare("null", alter("cleanup.policy", "compact", AlterConfigOp.OpType.APPEND));
        compare("null", alter("retention.ms", null, AlterConfigOp.OpType.DELETE));
        compare(Errors.INVALID_CONFIG, alter("cleanup.policy", "never", AlterConfigOp.OpType.SET));
        compareLater(
                "[cleanup.policy]",
                each -> each.describeConfigs(List.of(CONFIG)).all().get().get(CONFIG).entries().stream()
                        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .map(ConfigEntry::name)
                        .toList());
    }

    private void compareRecords() throws Exception {
        compare("2", offset(OffsetSpec.maxTimestamp()));
        compare("2", deleteBefore(2));
        compare("2", deleteBefore(1));
        compare(Errors.OFFSET_OUT_OF_RANGE, deleteBefore(6));
        compare("2", offset(OffsetSpec.earliest()));
        compare("5", deleteBefore(-1));
    }

    private void compareGroups() throws Exception {
        final String group = "shop:billing";
        final Call describe = each -> each.describeConsumerGroups(List.of(group))
                .all()
                .get()
                .get(group)
                .groupState();
        final Call delete =
                each -> each.deleteConsumerGroups(List.of(group)).all().get();
        final Call commit = each -> each.alterConsumerGroupOffsets(
                        group,
                        Map.of(
                                Broker.PARTITION,
                                new OffsetAndMetadata(5, "note"),
                                new TopicPartition(Broker.TOPIC, 3),
                                new OffsetAndMetadata(0)))
                .all()
                .get();
        compare(Errors.GROUP_ID_NOT_FOUND, describe);
        compare(Errors.GROUP_ID_NOT_FOUND, delete);
        compare("null", commit);
        compare("Empty", describe);
        compare(
                "[" + group + "]",
                each -> each.listGroups().all().get().stream()
                        .map(GroupListing::groupId)
                        .toList());
        compare(
                "null",
                each -> each.deleteConsumerGroupOffsets(group, Set.of(new TopicPartition(Broker.TOPIC, 3)))
                        .all()
                        .get());
        compare(
                "[5 note]",
                each -> each.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
                        .map(offset -> offset.offset() + " " + offset.metadata())
                        .toList());
        compare("null", delete);
        compare(Errors.GROUP_ID_NOT_FOUND, describe);
    }
}
