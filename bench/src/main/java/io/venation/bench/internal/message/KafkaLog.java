package io.venation.bench.internal.message;

import io.venation.bench.internal.wan.SiteKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes to one partition with Kafka's Java client, in a process of its own. {@link #arguments} describes its start. Its requests are:
 *
 * <ul>
 *   <li>{@code turn LENGTH NS BYTES}, for {@link #turn}. The producer needs no callbacks, because each turn reads its messages back.
 *   <li>{@code delay RATE NS} returns the median and the 99th percentile in ms. Its producer has the default settings.
 *   <li>{@code crowd COUNT NS} runs a {@link KafkaCrowd}, which stays connected until the next request.
 * </ul>
 */
final class KafkaLog extends MessageLog {
    private static final TopicPartition PARTITION = new TopicPartition(SiteKeys.STREAM, 0);

    /** Null at a link, which creates and trims its stream itself. */
    private final Admin admin;

    private final String address;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final KafkaProducer<byte[], byte[]> steadyProducer;
    private byte[] value = {};

    /** Gets the answer to the next message of {@link #delays}. Null during a turn. */
    private Callback callback;

    private KafkaCrowd crowd;

    /** Records of crowds, which a turn does not read. */
    private long foreignCount;

    private KafkaLog(
            final String address, final boolean isLink, final String acks, final String codec, final int batchLength)
            throws InterruptedException, ExecutionException {
        this.address = address;
        admin = isLink ? null : Admin.create(Map.of("bootstrap.servers", address));
        if (admin != null) {
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(0, 1)))))
                    .all()
                    .get();
        }
        steadyProducer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address), new ByteArraySerializer(), new ByteArraySerializer());
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        address,
                        "acks",
                        acks,
                        "compression.type",
                        codec,
                        "compression.zstd.level",
                        1,
                        "batch.size",
                        batchLength,
                        "linger.ms",
                        20,
                        "max.request.size",
                        32 << 20,
                        "send.buffer.bytes",
                        -1),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", address,
                        "max.poll.records", 10_000,
                        "max.partition.fetch.bytes", 8 << 20,
                        "fetch.max.wait.ms", 10,
                        "receive.buffer.bytes", -1),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(List.of(PARTITION));
        end(); // waits for the leader
    }

    /** Returns the arguments of the process. Without an input, which is that of {@link Lines#of}, each turn names a length. */
    static String[] arguments(
            final String address,
            final boolean isLink,
            final String acks,
            final String codec,
            final int batchLength,
            final String input) {
        return Stream.of(address, isLink, acks, codec, batchLength, input)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .toArray(String[]::new);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action ends the process
    public static void main(final String[] args) throws IOException, InterruptedException, ExecutionException {
        final Lines lines = args.length > 5 ? Lines.of(args[5]) : null;
        try (KafkaLog log =
                new KafkaLog(args[0], Boolean.parseBoolean(args[1]), args[2], args[3], Integer.parseInt(args[4]))) {
            // If the benchmark is killed during a turn, the producer would wait minutes for its brokers.
            ProcessHandle.current()
                    .parent()
                    .orElseThrow()
                    .onExit()
                    .thenRun(() -> Runtime.getRuntime().halt(1));
            Requests.serve(request -> log.answer(request.split(" ", -1), lines));
        }
    }

    private String answer(final String[] words, final Lines lines)
            throws IOException, InterruptedException, ExecutionException {
        CloseHelper.close(crowd);
        crowd = null;
        foreignCount = end() - count();
        final int number = Integer.parseInt(words[1]);
        final long durationNs = Long.parseLong(words[2]);
        return switch (words[0]) {
            case "turn" ->
                Double.toString(
                        turn(lines == null ? new Payload(number) : lines, durationNs, Long.parseLong(words[3])));
            case "delay" -> delays(lines, number, durationNs);
            default -> {
                crowd = new KafkaCrowd(address, PARTITION, number, end());
                yield Long.toString(crowd.run(lines, durationNs));
            }
        };
    }

    /** Counts from the planned time of each message, so a producer that falls behind cannot hide that. */
    private String delays(final Lines lines, final int perSecond, final long durationNs)
            throws IOException, InterruptedException, ExecutionException {
        final Histogram delays = new Histogram(3);
        final long stepNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        final long startNs = System.nanoTime();
        for (long i = 0; i < Math.max(1, durationNs / stepNs); i++) {
            final long plannedNs = startNs + i * stepNs;
            while (plannedNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(plannedNs - System.nanoTime());
            }
            callback = (_, _) -> delays.recordValue(System.nanoTime() - plannedNs);
            appendNext(lines);
        }
        callback = null;
        steadyProducer.flush();
        readBack();
        return delays.getValueAtPercentile(50) / 1e6 + " " + delays.getValueAtPercentile(99) / 1e6;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the turn reads each message back
    protected void append(final DirectBuffer message) {
        if (message.byteArray() != null) {
            (callback == null ? producer : steadyProducer)
                    .send(
                            new ProducerRecord<>(PARTITION.topic(), PARTITION.partition(), null, message.byteArray()),
                            callback);
            return;
        }
        if (value.length != message.capacity()) {
            value = new byte[message.capacity()];
            message.getBytes(0, value);
        }
        // Messages of one length differ only at their ends. A full copy would be work that the other systems do not
        // have.
        final int tail = value.length - Long.BYTES;
        view.wrap(value);
        view.putLong(0, message.getLong(0));
        view.putLong(tail, message.getLong(tail));
        producer.send(new ProducerRecord<>(PARTITION.topic(), PARTITION.partition(), null, value));
    }

    @Override
    protected void flush() {
        producer.flush();
        final long startNs = System.nanoTime();
        while (end() < foreignCount + count() && System.nanoTime() - startNs < TimeUnit.MINUTES.toNanos(1)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    @Override
    protected void read(final long firstNumber) throws InterruptedException, ExecutionException {
        final long end = end();
        consumer.seek(PARTITION, foreignCount + firstNumber);
        while (consumer.position(PARTITION) < end) {
            final ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMinutes(1));
            if (records.isEmpty()) {
                return; // the caller reports the missing messages
            }
            records.forEach(record -> {
                view.wrap(record.value());
                check(view, 0, view.capacity());
            });
        }
        if (admin != null) {
            admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(end)))
                    .all()
                    .get();
        }
    }

    private long end() {
        return consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        steadyProducer.close(Duration.ZERO);
        CloseHelper.closeAll(crowd, admin, consumer);
    }
}
