package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageWriter;
import io.venation.link.StreamStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Manages the topics of a running site with Kafka's admin client. */
@Timeout(180)
@Tag("slow")
final class TopicsTest extends RunningSite {
    private static Errors errorOf(final Future<?> answer) {
        return Errors.forException(
                assertThrows(ExecutionException.class, answer::get).getCause());
    }

    private Errors errorOf(final NewTopic topic) {
        return errorOf(admin.createTopics(List.of(topic)).all());
    }

    private int partitionCount(final String name) throws Exception {
        return admin.describeTopics(List.of(name))
                .allTopicNames()
                .get()
                .get(name)
                .partitions()
                .size();
    }

    private String setting(final String topic, final String name) throws Exception {
        final ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(name)
                .value();
    }

    @Test
    void shouldCreateExtendAndDeleteATopic() throws Exception {
        final int count = TopicWriters.Pool.OWN_LIMIT + 4;
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) 3).configs(Map.of("retention.ms", "60000"))))
                .all()
                .get();
        assertEquals(Errors.TOPIC_ALREADY_EXISTS, errorOf(new NewTopic("orders", 1, (short) 1)));
        assertEquals(
                Errors.INVALID_PARTITIONS,
                errorOf(admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(3)))
                        .all()));
        admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(count)))
                .all()
                .get();
        assertEquals(Set.of("orders"), admin.listTopics().names().get());
        assertEquals(count, partitionCount("orders"));
        for (int partition = 0; partition < count; partition++) {
            final Path directory = parent.resolve(Topics.streamName("orders", partition));
            try (JournalControl control = JournalControl.open(directory)) {
                assertEquals(
                        Map.of("retention.ms", "60000", "partitions", Integer.toString(count)),
                        StreamSettings.read(directory, control).values());
            }
        }
        try (KafkaProducer<String, String> producer = broker.producer();
                KafkaConsumer<String, String> consumer = broker.consumer("group.id", "billing")) {
            for (int i = 0; i < 10 * count; i++) {
                final Future<RecordMetadata> _ =
                        producer.send(new ProducerRecord<>("orders", i % count, null, Integer.toString(i)));
            }
            consumer.subscribe(List.of("orders"));
            for (final ConsumerRecord<String, String> record : Broker.poll(consumer, 10 * count)) {
                assertEquals(Long.toString(record.offset() * count + record.partition()), record.value());
            }
            consumer.commitSync();
            final ConsumerGroupDescription group =
                    admin.describeConsumerGroups(List.of("billing")).all().get().get("billing");
            assertEquals(
                    count,
                    group.members()
                            .iterator()
                            .next()
                            .assignment()
                            .topicPartitions()
                            .size());
            assertEquals(
                    Errors.NON_EMPTY_GROUP,
                    errorOf(admin.deleteConsumerGroups(List.of("billing")).all()));
            final Set<TopicPartition> first = Set.of(new TopicPartition("orders", 0));
            assertEquals(
                    Errors.GROUP_SUBSCRIBED_TO_TOPIC,
                    errorOf(admin.deleteConsumerGroupOffsets("billing", first).all()));
            consumer.subscribe(List.of("other"));
            Broker.await(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                    && consumer.assignment().contains(new TopicPartition("other", 0)));
            admin.deleteConsumerGroupOffsets("billing", first).all().get();
            assertNull(consumer.committed(first).get(new TopicPartition("orders", 0)));
        }
        admin.deleteTopics(List.of("orders", "other")).all().get();
        assertEquals(List.of(), list());
        assertEquals(List.of(), List.copyOf(admin.listGroups().all().get()));
    }

    @Test
    void shouldKeepFurtherPartitionsUntilTheTopicIsDeleted() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1))).all().get();
        try (KafkaProducer<String, String> producer = broker.producer()) {
            producer.send(new ProducerRecord<>("orders", 2, "key", "value")).get();
        }
        Files.move(parent.resolve("orders"), parent.resolve(".orders.deleted"));
        Broker.await(() -> admin.listTopics().names().get().isEmpty());
        assertEquals(Errors.TOPIC_ALREADY_EXISTS, errorOf(new NewTopic("orders", 1, (short) 1)));
        try (KafkaConsumer<String, String> consumer = broker.consumer()) {
            Broker.await(() -> consumer.partitionsFor("orders").isEmpty() && broker.hasLogged("orders@2 has records"));
        }
        admin.deleteTopics(List.of("orders")).all().get();
        assertArrayEquals(new String[0], parent.toFile().list());
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                errorOf(admin.deleteTopics(List.of("orders")).all()));
    }

    @Test
    void shouldRequireKeysInACompactedTopic() throws Exception {
        admin.createTopics(List.of(new NewTopic("table", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                .all()
                .get();
        try (KafkaProducer<String, String> producer = broker.producer()) {
            assertEquals(Errors.INVALID_RECORD, errorOf(producer.send(new ProducerRecord<>("table", "no key"))));
            assertEquals(
                    0,
                    producer.send(new ProducerRecord<>("table", "", "empty key"))
                            .get()
                            .offset());
        }
    }

    @Test
    void shouldAcceptALeaderEpochOfAnotherSystemAtASingleSite() throws Exception {
        admin.createTopics(List.of(new NewTopic(Broker.TOPIC, 1, (short) 1)))
                .all()
                .get();
        try (Wire wire = broker.connect()) {
            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 0, LeaderEpochs.FIRST + 17)));
            assertEquals(0L, wire.committed("billing"));
        }
    }

    @Test
    void shouldRefuseWhatItCannotHonour() throws Exception {
        for (final String name : List.of("../escape", ".hidden", "a@1", "x".repeat(241))) {
            assertEquals(Errors.INVALID_TOPIC_EXCEPTION, errorOf(new NewTopic(name, 1, (short) 1)), name);
        }
        assertEquals(Errors.INVALID_PARTITIONS, errorOf(new NewTopic("orders", 257, (short) 1)));
        for (final String setting : List.of(
                "message.timestamp.type=LogAppendTime",
                "min.insync.replicas=2",
                "max.compaction.lag.ms=86400000",
                "retention.ms=1\ncleanup.policy",
                "max.message.bytes=100000000",
                "unknown=1")) {
            final String[] parts = setting.split("=", 2);
            assertEquals(
                    Errors.INVALID_CONFIG,
                    errorOf(new NewTopic("orders", 1, (short) 1).configs(Map.of(parts[0], parts[1]))),
                    setting);
        }
        final Map<String, KafkaFuture<Void>> answers = admin.createTopics(
                        IntStream.range(0, 4)
                                .mapToObj(i -> new NewTopic("wide-" + i, 256, (short) 1))
                                .toList(),
                        new CreateTopicsOptions().validateOnly(true))
                .values();
        assertEquals(
                Errors.POLICY_VIOLATION,
                errorOf(KafkaFuture.allOf(answers.values().toArray(KafkaFuture<?>[]::new))));
        assertEquals(List.of(), list());
    }

    @Test
    void shouldCreateAMissingTopicForEachKindOfWriter() throws Exception {
        try (KafkaProducer<String, String> producer = broker.producer()) {
            producer.partitionsFor(Broker.TOPIC);
            broker.write("first");
            assertEquals(
                    1,
                    producer.send(new ProducerRecord<>(Broker.TOPIC, "second"))
                            .get()
                            .offset());
        }
    }

    @Test
    void shouldKeepStreamsOfAnEarlierReleaseApartAndDropTheRemainsOfATopic() throws Exception {
        for (final String name : List.of("orders", "orders@1", "prices@5")) {
            final Path directory = folder.resolve(name);
            if (name.startsWith("prices")) {
                StreamSettings.NONE.plan(directory);
            }
            LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL)
                    .close();
            Files.move(directory, parent.resolve(name));
        }
        admin.createTopics(List.of(new NewTopic("prices", 2, (short) 1))).all().get();
        assertEquals(
                Set.of("orders", "orders@1", "prices"),
                admin.listTopics().names().get());
        assertEquals(List.of(1, 2), List.of(partitionCount("orders"), partitionCount("prices")));
    }

    @Test
    void shouldKeepTheNumberOfPartitionsWhateverTheDirectoriesSuggest() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1))).all().get();
        alter(AlterConfigOp.OpType.DELETE, "partitions", null);
        Files.move(parent.resolve("orders@2"), folder.resolve("lost"));
        admin.createTopics(List.of(new NewTopic("lists-the-directories", 1, (short) 1)))
                .all()
                .get();
        assertEquals(3, partitionCount("orders"));
        Files.move(folder.resolve("lost"), parent.resolve("orders@4"));
        admin.createTopics(List.of(new NewTopic("lists-them-again", 1, (short) 1)))
                .all()
                .get();
        assertEquals(3, partitionCount("orders"));
        admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(5)))
                .all()
                .get();
        assertEquals(5, partitionCount("orders"));
    }

    @Test
    void shouldCompleteATopicThatLacksAPartition() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1))).all().get();
        Files.move(parent.resolve("orders@1"), folder.resolve("lost"));
        admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(3)))
                .all()
                .get();
        try (KafkaProducer<String, String> producer = broker.producer()) {
            assertEquals(
                    0,
                    producer.send(new ProducerRecord<>("orders", 1, "k", "v"))
                            .get()
                            .offset());
        }
    }

    @Test
    void shouldFollowTheRetentionOfTheTopic() throws Exception {
        final Path draft = Files.createDirectory(folder.resolve("draft"));
        try (Broker other = new Broker(draft).create(4);
                Wire wire = other.connect()) {
            for (int i = 0; i < 40; i++) {
                wire.produce(1, Wire.keyed("m" + i));
            }
        }
        Files.move(draft.resolve(Broker.TOPIC), broker.directory);
        Broker.await(() -> !admin.listTopics().names().get().isEmpty());
        alter(AlterConfigOp.OpType.SET, "cleanup.policy", "compact");
        try (JournalControl control = JournalControl.open(broker.directory);
                Wire wire = broker.connect()) {
            new Retention(1, 1).apply(broker.directory, control, Long.MAX_VALUE / 2, 0, _ -> {});
            assertEquals(0, control.first());
            assertEquals(Errors.POLICY_VIOLATION, errorOf(deleteBefore(10)));

            alter(AlterConfigOp.OpType.APPEND, "cleanup.policy", "delete");
            assertEquals("compact,delete", setting(Broker.TOPIC, "cleanup.policy"));
            assertEquals(Errors.OFFSET_OUT_OF_RANGE, errorOf(deleteBefore(41)));
            deleteBefore(10).get();
            assertEquals(Errors.OFFSET_OUT_OF_RANGE, wire.fetch(9, 0));
            Retention.ALL.apply(broker.directory, control, System.currentTimeMillis(), 0, _ -> {});
            assertEquals(8, control.first());
            assertEquals(10, wire.offset(ListOffsetsRequest.EARLIEST_TIMESTAMP));

            alter(AlterConfigOp.OpType.SET, "retention.bytes", "1");
            Retention.ALL.apply(broker.directory, control, System.currentTimeMillis(), 0, _ -> {});
            assertTrue(wire.offset(ListOffsetsRequest.EARLIEST_TIMESTAMP) > 30);
            alter(AlterConfigOp.OpType.SET, "max.message.bytes", "100");
            assertEquals(Errors.MESSAGE_TOO_LARGE, wire.produce(1, Wire.keyed("x".repeat(100))));

            Files.write(
                    Consumers.directoryOf(broker.directory, StreamSettings.NAME).resolve(SharedFile.NAME), new byte[1]);
            final long first = control.first();
            for (int i = 0; i < 12; i++) {
                assertInstanceOf(Long.class, wire.produce(1, Wire.keyed("m")));
            }
            new Retention(1, 1).apply(broker.directory, control, Long.MAX_VALUE / 2, 0, _ -> {});
            assertEquals(first, control.first());
            assertTrue(StreamStatus.of(broker.directory, control, System.currentTimeMillis()).warnings().stream()
                    .anyMatch(warning -> warning.contains("settings of the topic are damaged")));
        }
    }

    @Test
    void shouldHideTheExpiredRecordsOfAQuietTopic() throws Exception {
        admin.createTopics(List.of(new NewTopic(Broker.TOPIC, 1, (short) 1)))
                .all()
                .get();
        try (Wire wire = broker.connect()) {
            wire.produce(Wire.ALL, Wire.plain("a", "b"));
            alter(AlterConfigOp.OpType.SET, "retention.ms", "1");
            Broker.await(() -> wire.offset(ListOffsetsRequest.EARLIEST_TIMESTAMP) == 2);
            assertEquals(Errors.OFFSET_OUT_OF_RANGE, wire.fetch(1, 0));
            assertEquals(-1, wire.offset(0));

            alter(AlterConfigOp.OpType.DELETE, "retention.ms", null);
            assertEquals(2L, wire.produce(Wire.ALL, Wire.plain("c")));
            assertEquals(List.of("c"), wire.fetch(2, 0));
        }
    }

    @Test
    void shouldRefuseAWeakerAcknowledgementThanTheTopicRequires() throws Exception {
        admin.createTopics(List.of(new NewTopic(Broker.TOPIC, 1, (short) 1)))
                .all()
                .get();
        final KafkaOptions.Layout weak = broker.layout;
        broker.layout = new KafkaOptions.Layout(parent, true, true, 1, 2, Retention.ALL);
        broker.restart();
        alter(AlterConfigOp.OpType.SET, "min.insync.replicas", "2");
        broker.layout = weak;
        try (Wire wire = broker.restart().connect()) {
            assertEquals(Errors.NOT_ENOUGH_REPLICAS, wire.produce(Wire.ALL, Wire.plain("refused")));
            assertEquals(0L, wire.produce(1, Wire.plain("local")));
        }
    }

    private Future<Void> deleteBefore(final long offset) {
        return admin.deleteRecords(Map.of(Broker.PARTITION, RecordsToDelete.beforeOffset(offset)))
                .all();
    }

    private void alter(final AlterConfigOp.OpType operation, final String name, final String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, Broker.TOPIC),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
                .all()
                .get();
    }
}
