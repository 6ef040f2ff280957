package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.FrameLocation;
import io.venation.link.Acknowledgement;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Repeats and reorders the batches of idempotent producers. {@code sim link} adds kills, failovers and damage. */
final class ProducersTest extends SingleSite {
    @Test
    void shouldLetAWriteWaitWhileTheOriginalStarts() throws Exception {
        try (JournalControl control = JournalControl.open(broker.directory);
                Wire patient = broker.connect();
                Wire hurried = broker.connect()) {
            control.awaitsPeers(true);
            patient.send(Wire.produceRequest(1, Wire.plain("waits")), 9);
            hurried.send(Wire.produceRequest(1, Wire.plain("refused")).setTimeoutMs(50), 9);
            assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, hurried.produced());
            control.awaitsPeers(false);
            assertEquals(0L, patient.produced());
        }
    }

    @Test
    void shouldAnswerARepeatWithItsFirstOffset() throws Exception {
        try (Wire wire = broker.connect()) {
            for (int i = 0; i < 6; i++) {
                wire.send(Wire.produceRequest(Wire.ALL, Wire.batch(7, 0, 2 * i, "a", "b")), 9);
            }
            for (int i = 0; i < 6; i++) {
                assertEquals(2L * i, wire.produced());
            }
        }
        try (Wire wire = broker.restart().connect()) {
            assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, wire.produce(Wire.ALL, Wire.batch(7, 0, 0, "a", "b")));
            assertEquals(2L, wire.produce(Wire.ALL, Wire.batch(7, 0, 2, "a", "b")));
            assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, wire.produce(Wire.ALL, Wire.batch(7, 0, 13, "gap")));
            assertEquals(
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, wire.produce(Wire.ALL, Wire.batch(7, 1, 12, "new epoch")));
            assertEquals(12L, wire.produce(Wire.ALL, Wire.batch(7, 1, 0, "new epoch")));
            assertEquals(Errors.INVALID_PRODUCER_EPOCH, wire.produce(Wire.ALL, Wire.batch(7, 0, 12, "old epoch")));
            assertEquals(13, wire.watermark());
        }
    }

    @Test
    void shouldContinueAForgottenProducerButLetNoBatchOvertakeARefusedOne() throws Exception {
        try (Wire wire = broker.connect()) {
            assertEquals(0L, wire.produce(1, Wire.batch(7, 0, 40, "forgotten")));
        }
        broker.writing = new KafkaOptions.Writing(new Acknowledgement.Replicated(1), null);
        try (Wire wire = broker.restart().connect()) {
            for (final int id : new int[] {7, 8}) {
                assertEquals(Errors.NOT_ENOUGH_REPLICAS, wire.produce(Wire.ALL, Wire.batch(id, 0, 41, "first")));
                assertEquals(Errors.NOT_ENOUGH_REPLICAS, wire.produce(1, Wire.batch(id, 0, 42, "second")));
                assertInstanceOf(Long.class, wire.produce(1, Wire.batch(id, 0, 41, "first")));
                assertInstanceOf(Long.class, wire.produce(1, Wire.batch(id, 0, 42, "second")));
            }
        }
        assertEquals(List.of("forgotten", "first", "second", "first", "second"), broker.read());
    }

    @Test
    void shouldRememberAProducerWhoseBatchesAreDeleted() throws Exception {
        try (Wire wire = broker.connect()) {
            assertEquals(0L, wire.produce(Wire.ALL, Wire.batch(7, 0, 0, "rare")));
        }
        for (int i = 0; i < 5 * SEGMENT_FRAMES; i += 7) {
            try (Wire wire = broker.restart().connect()) {
                assertEquals(0L, wire.produce(Wire.ALL, Wire.batch(7, 0, 0, "rare")));
                for (int j = i; j < i + 7; j++) {
                    assertEquals(j + 1L, wire.produce(Wire.ALL, Wire.batch(8, 0, j, "frequent")));
                }
            }
            retain();
        }
        assertFalse(broker.read().contains("rare"));
    }

    @Test
    void shouldKeepNoPartOfATornBatch() throws Exception {
        final SplittableRandom random = new SplittableRandom(1);
        final String[] values = Stream.generate(
                        () -> random.longs(500).boxed().toList().toString())
                .limit(8)
                .toArray(String[]::new);
        final Path copy = Files.createDirectories(folder.resolve("killed").resolve(Broker.TOPIC));
        try (Wire wire = broker.connect()) {
            wire.produce(Wire.ALL, Wire.batch(7, 0, 0, "first"));
            copyFiles(copy, name -> true);
            wire.produce(Wire.ALL, Wire.batch(7, 0, 1, values));
        }
        copyFiles(copy, name -> name.startsWith("frames-"));
        final FrameLocation location = FrameLocation.of(broker.directory, 4);
        try (FileChannel file =
                FileChannel.open(copy.resolve(location.file().getFileName()), StandardOpenOption.WRITE)) {
            file.truncate(location.payloadOffset());
        }
        try (Broker killed = new Broker(copy.getParent()).restart();
                Wire wire = killed.connect()) {
            assertEquals(List.of("first"), wire.fetch(0, 0));
            assertEquals(1L, wire.produce(Wire.ALL, Wire.batch(7, 0, 1, values)));
            assertEquals(broker.read(), killed.read());
        }
    }

    private void copyFiles(final Path target, final Predicate<String> isWanted) throws IOException {
        try (Stream<Path> files = Files.list(broker.directory)) {
            for (final Path file : files.filter(
                            path -> isWanted.test(path.getFileName().toString()))
                    .toList()) {
                Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    @Test
    void shouldNotGuessIfASequenceIsDamaged() throws Exception {
        try (Wire wire = broker.connect()) {
            wire.produce(Wire.ALL, Wire.batch(7, 0, 0, "first"));
            wire.produce(Wire.ALL, Wire.batch(7, 0, 1, "second"));
            wire.produce(Wire.ALL, Wire.plain("other"));
        }
        broker.restart();
        damage(2);
        try (Wire wire = broker.connect()) {
            assertEquals(Errors.KAFKA_STORAGE_ERROR, wire.produce(Wire.ALL, Wire.batch(7, 0, 1, "second")));
            assertTrue(broker.hasLogged("venation link verify"), broker.log::toString);
        }
    }

    @Test
    void shouldNotLetNewProducersDisplaceActiveOnes() throws Exception {
        try (Broker large =
                        new Broker(Files.createDirectory(folder.resolve("large"))).create(FrameJournal.SEGMENT_FRAMES);
                Wire wire = large.connect()) {
            for (int id = 0; id < 4_096; id++) {
                wire.send(Wire.encode(Wire.produceRequest(0, Wire.batch(id, 0, 0, "x")), 9));
            }
            assertEquals(Errors.KAFKA_STORAGE_ERROR, wire.produce(Wire.ALL, Wire.batch(4_096, 0, 0, "x")));
            assertEquals(0L, wire.produce(Wire.ALL, Wire.batch(0, 0, 0, "x")));
            assertTrue(large.hasLogged("refused a new idempotent producer"), large.log::toString);
        }
    }

    @Test
    void shouldWriteEachRecordOnceThroughAFullDisk() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=8m"), "skipped: this user cannot mount a small disk");
        final SplittableRandom random = new SplittableRandom(1);
        final List<String> values = Stream.generate(
                        () -> random.longs(1_000).boxed().toList().toString())
                .limit(300)
                .toList();
        final Path filler = Files.write(disk.resolve("filler"), new byte[6 << 20]);
        try (Broker small = new Broker(disk).create(SEGMENT_FRAMES);
                KafkaProducer<String, String> producer = small.producer()) {
            final List<Future<RecordMetadata>> answers = values.stream()
                    .map(value -> producer.send(new ProducerRecord<>(Broker.TOPIC, value)))
                    .toList();
            Broker.await(() -> small.hasLogged("the disk is full"));
            assertFalse(answers.getLast().isDone());
            Files.delete(filler);
            for (int i = 0; i < values.size(); i++) {
                assertEquals(i, answers.get(i).get().offset());
            }
            assertEquals(values, small.read());
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    void shouldLetTheJavaClientSplitALongBatch() throws Exception {
        final List<String> values = IntStream.range(0, 20)
                .mapToObj(i -> Character.toString('a' + i).repeat(1_000_000))
                .toList();
        try (KafkaProducer<String, String> producer = broker.producer(
                "batch.size", 24 << 20,
                "max.request.size", 24 << 20,
                "buffer.memory", 128 << 20,
                "linger.ms", 60_000,
                "compression.type", "zstd")) {
            final List<Future<RecordMetadata>> answers = values.stream()
                    .map(value -> producer.send(new ProducerRecord<>(Broker.TOPIC, value)))
                    .toList();
            producer.flush();
            for (int i = 0; i < answers.size(); i++) {
                assertEquals(i, answers.get(i).get().offset());
            }
            assertTrue(producer.metrics().values().stream()
                    .anyMatch(metric -> metric.metricName().name().equals("batch-split-total")
                            && (Double) metric.metricValue() > 0));
        }
        assertIterableEquals(values, broker.read());
    }
}
