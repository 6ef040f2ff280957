package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.message.MessageAttributes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.concurrent.SystemEpochClock;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes and reads records with the Java client, and with the link's own classes. */
final class RecordsTest extends SingleSite {
    private static ByteBuffer bytes(final String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void shouldKeepEachPartOfARecord(final String codec) throws Exception {
        final List<Header> headers =
                List.of(new RecordHeader("größe", new byte[] {1}), new RecordHeader("größe", null));
        final List<ProducerRecord<String, String>> sent = List.of(
                new ProducerRecord<>(Broker.TOPIC, 0, 7L, "key", "tea", headers),
                new ProducerRecord<>(Broker.TOPIC, 0, 3L, "", null, List.of()),
                new ProducerRecord<>(Broker.TOPIC, 0, 0L, null, ""),
                new ProducerRecord<>(Broker.TOPIC, 0, 9L, null, "long".repeat(200_000)));
        try (KafkaProducer<String, String> producer = broker.producer("compression.type", codec);
                KafkaConsumer<String, String> consumer = broker.consumer("max.partition.fetch.bytes", 200)) {
            final List<Future<RecordMetadata>> answers =
                    sent.stream().map(producer::send).toList();
            consumer.assign(List.of(Broker.PARTITION));
            for (final ConsumerRecord<String, String> got : Broker.poll(consumer, sent.size())) {
                assertEquals(got.offset(), answers.get((int) got.offset()).get().offset());
                assertEquals(
                        sent.get((int) got.offset()),
                        new ProducerRecord<>(got.topic(), 0, got.timestamp(), got.key(), got.value(), got.headers()));
            }
        }
        final List<MessageAttributes> attributes = new ArrayList<>();
        try (LinkMessageReader reader = LinkMessageReader.open(broker.directory)) {
            reader.poll((_, _, _, header) -> attributes.add(header.attributes()), 3);
        }
        assertEquals(
                List.of(
                        new MessageAttributes(
                                7,
                                bytes("key"),
                                List.of(
                                        new MessageAttributes.Header("größe", bytes("\1")),
                                        new MessageAttributes.Header("größe", null)),
                                false),
                        new MessageAttributes(3, bytes(""), List.of(), true),
                        new MessageAttributes(0, null, List.of(), false)),
                attributes);
        assertEquals(List.of("tea", "", "", sent.getLast().value()), broker.read());
    }

    @Test
    void shouldServeOtherWritersAndContinueTheirStream() throws Exception {
        try (Wire wire = broker.connect()) {
            wire.send(Wire.fetchRequest(0, 30_000), 12);
            broker.write("plain");
            assertEquals(List.of("plain"), wire.fetched());
            assertEquals(1L, wire.produce(Wire.ALL, Wire.plain("record")));
        }
        broker.restart().write("later");
        try (Wire wire = broker.connect()) {
            assertEquals(List.of("plain", "record", "later"), wire.fetch(0, 0));
        }
    }

    @Test
    void shouldRefuseRecordsWhileAnotherWriterHasTheJournal() throws Exception {
        try (Wire wire = broker.connect()) {
            try (LinkMessageWriter _ =
                    LinkMessageWriter.open(broker.directory, new Acknowledgement.Durable(), Retention.ALL)) {
                assertEquals(Errors.KAFKA_STORAGE_ERROR, wire.produce(1, Wire.plain("early")));
            }
            Broker.await(() -> wire.produce(1, Wire.plain("late")).equals(0L));
        }
        assertEquals(List.of("late"), broker.read());
    }

    @Test
    void shouldFindTheFirstRecordFromATimeOn() throws Exception {
        final SplittableRandom random = new SplittableRandom(1);
        final List<Long> times = new ArrayList<>();
        for (int run = 0; run < 3; run++) {
            try (Wire wire = broker.restart().connect()) {
                for (int i = 0; i < 15; i++) {
                    final SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(4)];
                    for (int j = 0; j < records.length; j++) {
                        times.add(times.size() + random.nextLong(random.nextInt(10) == 0 ? 60 : 5));
                        records[j] = new SimpleRecord(times.getLast(), new byte[1]);
                    }
                    wire.produce(1, MemoryRecords.withRecords(Compression.NONE, records));
                }
            }
        }
        try (Wire wire = broker.connect()) {
            for (final long time :
                    LongStream.rangeClosed(0, Collections.max(times) + 1).toArray()) {
                final int first = IntStream.range(0, times.size())
                        .filter(i -> times.get(i) >= time)
                        .findFirst()
                        .orElse(-1);
                assertEquals(first, wire.offset(time), "at " + time);
            }
        }
    }

    @Test
    void shouldRefuseOffsetsOutsideTheStream() throws Exception {
        try (Wire wire = broker.connect()) {
            for (int i = 0; i < 4 * SEGMENT_FRAMES; i++) {
                wire.produce(1, Wire.plain("m" + i));
            }
            retain();
            final long first = wire.offset(ListOffsetsRequest.EARLIEST_TIMESTAMP);
            assertTrue(first > 0);
            assertEquals(Errors.OFFSET_OUT_OF_RANGE, wire.fetch(first - 1, 0));
            assertEquals("m" + first, ((List<?>) wire.fetch(first, 0)).getFirst());
            assertEquals(List.of(), wire.fetch(wire.watermark(), 0));
            assertEquals(Errors.OFFSET_OUT_OF_RANGE, wire.fetch(wire.watermark() + 1, 0));
        }
    }

    @Test
    void shouldStopAtDamageAndAtAGap() throws Exception {
        for (final String text : List.of("a", "b", "c")) {
            broker.write(text);
        }
        damage(1);
        try (Wire wire = broker.connect()) {
            assertEquals(List.of("a"), wire.fetch(0, 0));
            assertEquals(Errors.KAFKA_STORAGE_ERROR, wire.fetch(1, 0));
            FrameJournal.recordGap(broker.directory, 1, Kernels.select(), SystemEpochClock.INSTANCE);
            assertEquals(Errors.CORRUPT_MESSAGE, wire.fetch(1, 0));
            assertTrue(broker.hasLogged("GROUP --to 2"), broker.log::toString);
            assertEquals(List.of("c"), wire.fetch(2, 0));
        }
    }

    @Test
    void shouldNotTakeADamagedLastFrameForTheEnd() throws Exception {
        broker.write("a");
        broker.write("b");
        damage(1);
        try (Wire wire = broker.restart().connect()) {
            assertEquals(List.of("a"), wire.fetch(0, 0));
            assertEquals(Errors.KAFKA_STORAGE_ERROR, wire.fetch(1, 0));
            assertEquals(-1, wire.watermark());
            assertTrue(broker.hasLogged("the last records are damaged"), broker.log::toString);
        }
    }

    @Test
    void shouldNeverAnswerWithoutAcks() throws Exception {
        try (Wire wire = broker.connect()) {
            wire.send(Wire.encode(Wire.produceRequest(0, Wire.plain("quiet")), 9));
            assertEquals(1L, wire.produce(1, Wire.plain("loud")));
            wire.send(Wire.encode(Wire.produceRequest(0, MemoryRecords.EMPTY), 9));
            assertTrue(wire.isEnded());
        }
    }

    @Test
    void shouldRefuseTransactionsAndTheDeletionOfANamedStream() throws Exception {
        try (KafkaProducer<String, String> producer = broker.producer("transactional.id", "t");
                Admin admin = Admin.create(broker.settings())) {
            assertThrows(TransactionalIdAuthorizationException.class, producer::initTransactions);
            assertInstanceOf(
                    PolicyViolationException.class,
                    assertThrows(
                                    ExecutionException.class,
                                    admin.deleteTopics(List.of(Broker.TOPIC)).all()::get)
                            .getCause());
            assertEquals(Set.of(Broker.TOPIC), admin.listTopics().names().get());
            assertInstanceOf(
                    UnknownTopicOrPartitionException.class,
                    assertThrows(
                                    ExecutionException.class,
                                    admin.describeTopics(List.of("../orders")).allTopicNames()::get)
                            .getCause());
        }
    }

    @Test
    void shouldNotMixTheLongRecordsOfSimultaneousClients() throws Exception {
        final List<Callable<Void>> clients = "abcd"
                .chars()
                .<Callable<Void>>mapToObj(letter -> () -> {
                    final SplittableRandom random = new SplittableRandom(letter);
                    try (Wire wire = broker.connect()) {
                        for (int i = 0; i < 25; i++) {
                            final String value =
                                    Character.toString(letter).repeat(random.nextInt(1 << random.nextInt(15, 22)));
                            final long offset = (Long) wire.produce(Wire.ALL, Wire.plain(value));
                            for (int j = 0; j < 2; j++) { // the second reply can be a shared one
                                assertTrue(
                                        value.equals(((List<?>) wire.fetch(offset, 30_000)).getFirst()),
                                        () -> "offset " + offset);
                            }
                        }
                    }
                    return null;
                })
                .toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (final Future<Void> client : threads.invokeAll(clients)) {
                client.get();
            }
        }
    }
}
