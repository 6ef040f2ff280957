package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.link.internal.site.StreamDirectories;
import io.venation.link.internal.write.Originals;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs an endpoint on one journal, and creates clients for it. */
final class Broker implements AutoCloseable {
    static final String TOPIC = "orders";
    static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final KafkaOptions.Writing DURABLE = new KafkaOptions.Writing(new Acknowledgement.Durable(), null);

    final Path directory;
    final int port = FreePort.find();
    final List<String> log = new CopyOnWriteArrayList<>();
    KafkaOptions.Writing writing = DURABLE;
    int connectionLimit = KafkaEndpoint.CONNECTION_LIMIT;
    StreamDirectories directories;
    KafkaOptions.Layout layout = new KafkaOptions.Layout(null, false, false, 1, 1, Retention.ALL);
    Supplier<SSLContext> tls;
    KafkaOptions.Users users;
    KafkaEndpoint endpoint;

    Broker(final Path folder) {
        directory = folder.resolve(TOPIC);
        directories = () -> List.of(directory);
    }

    /** Creates the stream, and starts. */
    Broker create(final int segmentFrames) throws IOException {
        FrameJournal.create(
                        directory,
                        Originals.newHeader(segmentFrames),
                        Kernels.select(),
                        SystemEpochClock.INSTANCE,
                        false)
                .close();
        return restart();
    }

    Broker restart() throws IOException {
        close();
        final InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
        endpoint = new KafkaEndpoint(
                new KafkaOptions(address, address, tls, users, directories, layout, writing, log::add),
                connectionLimit,
                0);
        return this;
    }

    /** Takes names and values in turns. */
    Map<String, Object> settings(final Object... pairs) {
        final Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port));
        for (int i = 0; i < pairs.length; i += 2) {
            settings.put((String) pairs[i], pairs[i + 1]);
        }
        return settings;
    }

    Admin admin() {
        return Admin.create(settings());
    }

    KafkaProducer<String, String> producer(final Object... pairs) {
        return new KafkaProducer<>(settings(pairs), new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(final Object... pairs) {
        final Map<String, Object> settings = settings(pairs);
        settings.putIfAbsent("auto.offset.reset", "earliest");
        settings.putIfAbsent("fetch.max.wait.ms", 50);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    static List<ConsumerRecord<String, String>> poll(final KafkaConsumer<String, String> consumer, final int count) {
        final List<ConsumerRecord<String, String>> records = new ArrayList<>();
        while (records.size() < count) {
            consumer.poll(TIMEOUT).forEach(records::add);
        }
        return records;
    }

    Wire connect() throws IOException {
        return new Wire(port);
    }

    /** Writes as a program without Kafka does. */
    void write(final String... texts) throws IOException {
        try (LinkMessageWriter writer =
                LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL)) {
            for (final String text : texts) {
                final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                assertTrue(writer.offer(new UnsafeBuffer(bytes), 0, bytes.length) > 0);
            }
        }
    }

    List<String> read() throws IOException {
        final List<String> texts = new ArrayList<>();
        try (LinkMessageReader reader = LinkMessageReader.open(directory).readUnacknowledged()) {
            reader.poll(
                    (buffer, offset, length, _) -> texts.add(buffer.getStringWithoutLengthUtf8(offset, length)),
                    Integer.MAX_VALUE);
        }
        return texts;
    }

    boolean hasLogged(final String text) {
        return log.stream().anyMatch(line -> line.contains(text));
    }

    static void await(final Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(5);
        }
    }

    @Override
    public void close() {
        CloseHelper.close(endpoint);
        endpoint = null;
    }
}
