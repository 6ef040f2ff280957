package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.aeron.FreePort;
import io.venation.kafka.RealKafka;
import io.venation.link.internal.batch.ProducerBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends the same seeded requests to Kafka and to a link, and compares records, offsets and errors. */
@Tag("long")
@Timeout(900)
final class SameAsKafkaTest extends SingleSite {
    private static final int OPERATION_COUNT = 5_000;
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private final SplittableRandom random = new SplittableRandom(1);
    private final long startMs = System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(10);
    private final Map<Integer, List<ProducerBatch>> accepted = new HashMap<>();
    private final Set<Object> errors = new HashSet<>();
    private Wire kafka;
    private Wire link;
    private long end;

    private interface Operation {
        Object run(Wire wire) throws IOException;
    }

    @Test
    void shouldAnswerAsKafkaDoes() throws Exception {
        final int port = FreePort.find();
        final Process server = RealKafka.start(folder, port);
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port, "default.api.timeout.ms", 300_000))) {
            admin.createTopics(List.of(new NewTopic(Broker.TOPIC, 1, (short) 1)))
                    .all()
                    .get();
            admin.listConsumerGroupOffsets("group-0").all().get(); // starts the coordinator
            kafka = new Wire(port);
            link = broker.connect();
            Broker.await(() -> kafka.watermark() == 0);
            for (int i = 0; i < OPERATION_COUNT; i++) {
                if (i % 500 == 499) {
                    link.close();
                    link = broker.restart().connect();
                }
                step();
            }
            assertEquals(7, errors.size(), errors::toString);
        } finally {
            CloseHelper.closeAll(kafka, link);
            server.destroyForcibly().waitFor();
        }
    }

    private Object compare(final String name, final Operation operation) throws IOException {
        final Object expected = operation.run(kafka);
        assertEquals(expected, operation.run(link), name);
        if (expected instanceof Errors error && error != Errors.NONE) {
            errors.add(error);
        }
        return expected;
    }

    private void step() throws IOException {
        final String group = "group-" + random.nextInt(3);
        final long offset = Math.max(0, end + 2 - random.nextInt(random.nextBoolean() ? 5 : 100));
        final long timeMs = random.nextInt(5) == 0 ? -1 - random.nextInt(2) : startMs + random.nextLong(end + 100);
        switch (random.nextInt(8)) {
            case 0, 1 -> compare("fetch from " + offset, wire -> fetch(wire, offset));
            case 2 -> compare("offset at " + timeMs, wire -> wire.offset(timeMs));
            case 3 -> {
                final OffsetCommitRequestData request = Wire.commitRequest(group, offset, -1);
                request.topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .setCommittedMetadata("m".repeat(random.nextInt(10) == 0 ? 4_096 + random.nextInt(2) : 0));
                compare("commit", wire -> wire.commit(request));
            }
            case 4 -> compare("position", wire -> wire.committed(group));
            default -> produce();
        }
    }

    /** Reads up to the high watermark, because a reply can end at any record. */
    private static Object fetch(final Wire wire, final long offset) throws IOException {
        final List<Object> seen = new ArrayList<>();
        FetchResponseData.PartitionData answer;
        do {
            answer = ((FetchResponseData) wire.call(Wire.fetchRequest(offset + seen.size(), 0), 12))
                    .responses()
                    .getFirst()
                    .partitions()
                    .getFirst();
            if (answer.errorCode() != 0) {
                return Errors.forCode(answer.errorCode());
            }
            FetchResponse.recordsOrFail(answer).records().forEach(record -> {
                if (record.offset() >= offset) { // Kafka returns whole batches
                    seen.add(List.of(record.offset(), new SimpleRecord(record)));
                }
            });
        } while (offset + seen.size() < answer.highWatermark());
        return List.of(answer.highWatermark(), answer.lastStableOffset(), answer.logStartOffset(), seen);
    }

    private byte[] bytes(final int limit) {
        final byte[] bytes = new byte[random.nextInt(limit)];
        random.nextBytes(bytes);
        return random.nextInt(5) == 0 ? null : bytes;
    }

    /** A new producer starts at 0, because Kafka accepts another sequence only in a partition with records. */
    private ProducerBatch choose(final int id) {
        final List<ProducerBatch> former = accepted.computeIfAbsent(id, _ -> new ArrayList<>());
        final int count = 1 + random.nextInt(5);
        if (id < 0 || former.isEmpty()) {
            return new ProducerBatch(id, Math.min(id, 0), Math.min(id, 0), count);
        }
        final ProducerBatch last = former.getLast();
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> former.get(former.size() - 1 - random.nextInt(Math.min(7, former.size())));
            case 3 -> new ProducerBatch(id, last.epoch(), last.nextSequence() + 1, count);
            case 4 -> new ProducerBatch(id, last.epoch() + 1, random.nextInt(2), count);
            default -> new ProducerBatch(id, last.epoch(), last.nextSequence(), count);
        };
    }

    private void produce() throws IOException {
        final int id = random.nextInt(-1, 3);
        final ProducerBatch batch = choose(id);
        final int fault = random.nextInt(40);
        final SimpleRecord[] records = Stream.generate(() -> new SimpleRecord(
                        fault == 0 ? startMs + TimeUnit.HOURS.toMillis(3) : startMs + end + random.nextInt(50),
                        bytes(10),
                        bytes(random.nextInt(20) == 0 ? 30_000 : 100),
                        Stream.generate(() -> new RecordHeader("h" + random.nextInt(2), bytes(5)))
                                .limit(random.nextInt(3))
                                .toArray(Header[]::new)))
                .limit(batch.count())
                .toArray(SimpleRecord[]::new);
        final ByteBuffer bytes = MemoryRecords.withIdempotentRecords(
                        Compression.of(CODECS.get(random.nextInt(CODECS.size())))
                                .build(),
                        id,
                        (short) batch.epoch(),
                        batch.firstSequence(),
                        records)
                .buffer();
        if (fault == 1) {
            bytes.put(bytes.limit() - 1, (byte) ~bytes.get(bytes.limit() - 1));
        }
        final Object answer = compare(
                batch.toString(),
                wire -> wire.produce(fault == 2 ? 2 : Wire.ALL, MemoryRecords.readableRecords(bytes.duplicate())));
        if (answer.equals(end)) {
            accepted.get(id).add(batch);
            end += batch.count();
        }
    }
}
