package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens and continues two sites of release 0.3.0 that move their streams together. Site b is the original.
 *
 * <pre>
 * stream     messages                          settings                             group shop/billing
 * orders     order 0, 2 and 4                  retention.bytes, max.message.bytes   at 1
 * orders@1   order 1 (deleted), 3 and 5        the same                             at 2
 * stock      7                                 cleanup.policy=compact
 * prices     tea and milk, of `link write`
 * </pre>
 *
 * <p>The stream gone is deleted, and {@code stale} is site b before that.
 */
@Timeout(300)
final class StoredStreamsTest {
    @TempDir
    private Path path;

    private CommandFolder folder;
    private StoredSites sites;

    @BeforeEach
    void unpack() throws Exception {
        folder = CommandFolder.unpack("together-5fcc8497", path);
        sites = StoredSites.inPlace(folder);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "orders@1", "stock", "prices"})
    void shouldReadAllMessagesAndTheStatus(final String stream) throws IOException {
        for (final String site : List.of("a", "b")) {
            final String journal = site + "/streams/" + stream;
            folder.assertPrints(journal.replace('/', '-') + ".read.json", "link read ./" + journal);
            sites.assertRecordedStatus(journal);
            folder.output("link verify ./" + journal);
        }
    }

    @Test
    void shouldServeTheTopicsAndTheGroupAfterASwitchover() throws Exception {
        final TopicPartition first = new TopicPartition("orders", 0);
        final TopicPartition second = new TopicPartition("orders", 1);
        final String kafka = sites.address("kafka");
        sites.run("a", "--all-in ./a/streams --together --kafka " + kafka);
        sites.run("b", "--all-in ./b/streams --together");
        folder.output("link promote ./a/streams");

        final Map<String, Object> client = Map.of("bootstrap.servers", kafka);
        try (Admin admin = Admin.create(client);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            assertEquals(
                    Set.of("orders", "stock", "prices"),
                    admin.listTopics().names().get());
            assertEquals(2, producer.partitionsFor("orders").size());
            assertEquals("1000000000", setting(admin, "orders", "retention.bytes"));
            assertEquals("10000", setting(admin, "orders", "max.message.bytes"));
            assertEquals("compact", setting(admin, "stock", "cleanup.policy"));
            final Map<TopicPartition, OffsetAndMetadata> group = admin.listConsumerGroupOffsets("shop/billing")
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertEquals(
                    List.of("1 monday", "2 tuesday"),
                    Stream.of(first, second)
                            .map(group::get)
                            .map(commit -> commit.offset() + " " + commit.metadata())
                            .toList());

            producer.send(new ProducerRecord<>("orders", 1, 1_007L, "key 7", "order 7"))
                    .get();

            consumer.assign(List.of(second));
            consumer.seekToBeginning(List.of(second));
            final List<String> records = new ArrayList<>();
            while (records.size() < 3) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> records.add(describe(record)));
            }
            assertEquals(
                    List.of(
                            "1: 1003, key 3, order 3, shop=paris",
                            "2: 1005, key 5, order 5, shop=paris",
                            "3: 1007, key 7, order 7"),
                    records);
        }
        assertEquals("order 7\n", folder.output("link read ./b/streams/orders@1 --from 3"));
    }

    private static String setting(final Admin admin, final String topic, final String name) throws Exception {
        final ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(name)
                .value();
    }

    private static String describe(final ConsumerRecord<String, String> record) {
        return record.offset() + ": " + record.timestamp() + ", " + record.key() + ", " + record.value()
                + Stream.of(record.headers().toArray())
                        .map(header -> ", " + header.key() + "=" + new String(header.value(), UTF_8))
                        .collect(Collectors.joining());
    }

    @Test
    void shouldApplyTheRecordedListToASiteThatWasDown() throws Exception {
        assertEquals("deleted\n", folder.output("link read ./stale/streams/gone"));
        Files.move(path.resolve("stale/streams/stock"), path.resolve("lost"));
        sites.run("b", "--all-in ./b/streams --together");
        sites.run("a", "--all-in ./stale/streams --together");

        folder.await("link create ./b/streams/new");
        sites.replicate("b/streams/new", "oil");

        Polling.until(() -> !Files.exists(path.resolve("stale/streams/gone")));
        folder.await("link read ./stale/streams/prices", "tea\nmilk\n"::equals);
        folder.await("link read ./stale/streams/stock", "7\n"::equals);
        assertFalse(Files.exists(path.resolve("b/streams/gone")));
    }
}
