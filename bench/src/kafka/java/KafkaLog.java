import io.venation.bench.internal.message.Content;
import io.venation.bench.internal.message.Lines;
import io.venation.bench.internal.message.MessageLog;
import io.venation.bench.internal.message.Payload;
import io.venation.bench.internal.message.Requests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes to one partition with two replicas: {@code KafkaLog ADDRESS BATCH_BYTES [INPUT]}. A request has the arguments of {@link #turn}. The
 * producer needs no callbacks, because each turn reads its messages back.
 *
 * <p>With an input, which is that of {@link Lines#of}, the producer compresses. It then has {@code acks=1}, so that it does not wait for a
 * WAN, and a turn ends when the second broker has all records.
 */
final class KafkaLog extends MessageLog {
    private static final TopicPartition PARTITION = new TopicPartition("bench", 0);

    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private byte[] value = {};

    private KafkaLog(final String address, final int batchLength, final boolean compresses)
            throws InterruptedException, ExecutionException {
        admin = Admin.create(Map.of("bootstrap.servers", address));
        admin.createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(0, 1)))))
                .all()
                .get();
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        address,
                        "acks",
                        compresses ? "1" : "all",
                        "compression.type",
                        compresses ? "zstd" : "none",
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

    public static void main(final String[] args) throws IOException, InterruptedException, ExecutionException {
        final Lines lines = args.length > 2 ? Lines.of(args[2]) : null;
        try (KafkaLog log = new KafkaLog(args[0], Integer.parseInt(args[1]), lines != null)) {
            // If the benchmark is killed during a turn, the producer would wait minutes for its brokers.
            ProcessHandle.current()
                    .parent()
                    .orElseThrow()
                    .onExit()
                    .thenRun(() -> Runtime.getRuntime().halt(1));
            Requests.serve(request -> {
                final String[] words = request.split(" ", -1);
                final Content content = lines == null ? new Payload(Integer.parseInt(words[0])) : lines;
                return Double.toString(log.turn(content, Long.parseLong(words[1]), Long.parseLong(words[2])));
            });
        }
    }

    @Override
    protected void append(final DirectBuffer message) {
        if (message.byteArray() != null) {
            producer.send(new ProducerRecord<>(PARTITION.topic(), PARTITION.partition(), null, message.byteArray()));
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
        while (end() < count() && System.nanoTime() - startNs < TimeUnit.MINUTES.toNanos(1)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    @Override
    protected void read(final long firstNumber) throws InterruptedException, ExecutionException {
        final long end = end();
        consumer.seek(PARTITION, firstNumber);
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
        admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(end)))
                .all()
                .get();
    }

    private long end() {
        return consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        consumer.close();
    }
}
