package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Connects many of Kafka's clients to one partition. Half of them produce ten records a second each, and the others read all records. */
final class KafkaCrowd implements AutoCloseable {
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final TopicPartition partition;
    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final List<KafkaConsumer<byte[], byte[]>> consumers = new ArrayList<>();

    KafkaCrowd(final String address, final TopicPartition partition, final int count, final long firstOffset) {
        this.partition = partition;
        final Map<String, Object> settings = Map.of("bootstrap.servers", address);
        while (producers.size() + consumers.size() < count) {
            producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
            consumers.add(new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
            consumers.getLast().assign(List.of(partition));
            consumers.getLast().seek(partition, firstOffset);
        }
    }

    /** Returns the number of records, when each consumer has all. */
    long run(final Lines lines, final long durationNs) throws InterruptedException, ExecutionException {
        final List<Future<RecordMetadata>> answers = new ArrayList<>();
        final long startNs = System.nanoTime();
        do {
            for (final KafkaProducer<byte[], byte[]> producer : producers) {
                answers.add(producer.send(new ProducerRecord<>(
                        partition.topic(), lines.numbered(answers.size()).byteArray())));
            }
            consumers.forEach(consumer -> consumer.poll(Duration.ZERO));
            LockSupport.parkNanos(STEP_NS);
        } while (System.nanoTime() - startNs < durationNs);
        long end = 0;
        for (final Future<RecordMetadata> answer : answers) {
            end = Math.max(end, answer.get().offset() + 1);
        }
        for (final KafkaConsumer<byte[], byte[]> consumer : consumers) {
            while (consumer.position(partition) < end) {
                Check.that(
                        !consumer.poll(Duration.ofMinutes(1)).isEmpty(),
                        "a consumer has waited a minute for its records");
            }
        }
        return answers.size();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(producers);
        consumers.forEach(consumer -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    }
}
