package io.venation.bench.internal.commit;

import io.venation.bench.internal.measure.Check;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageReader;
import io.venation.link.LinkMessageWriter;
import io.venation.log.Log;
import io.venation.seal.ResultCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Commits through a link, and counts the messages of its copy. */
final class LinkCommitter implements Committer {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Path copy;
    private final Client client;
    private final Closeable input;
    private long storedCount;

    private LinkCommitter(final Path copy, final Client client, final Closeable input) {
        this.copy = copy;
        this.client = client;
        this.input = input;
    }

    /** All clients share one log. */
    static LinkCommitter ofLog(final Log log, final Path copy) {
        return new LinkCommitter(copy, message -> log.append(message).get(), () -> {});
    }

    /** All clients share one writer. */
    static LinkCommitter ofWriter(final Path journal, final Path copy) throws IOException {
        final LinkMessageWriter writer =
                LinkMessageWriter.open(journal, new Acknowledgement.Replicated(1), Retention.ALL);
        return new LinkCommitter(copy, message -> commit(writer, new UnsafeBuffer(message)), writer::close);
    }

    private static void commit(final LinkMessageWriter writer, final UnsafeBuffer message) throws InterruptedException {
        long ticket;
        while ((ticket = writer.offer(message, 0, message.capacity())) == ResultCode.BACK_PRESSURED) {
            LockSupport.parkNanos(1);
        }
        Check.that(
                ticket >= 0 && writer.awaitAcknowledged(ticket, TIMEOUT),
                "a commit has failed. Check the free disk space, and try again");
    }

    /** All clients share one producer, which sends each record at once. */
    static LinkCommitter ofKafka(final String address, final Path copy) {
        final KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "acks", "all", "linger.ms", 0),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        final String topic = copy.getFileName().toString();
        return new LinkCommitter(
                copy,
                message -> producer.send(new ProducerRecord<>(topic, message)).get(),
                producer);
    }

    @Override
    public Client newClient() {
        return client;
    }

    @Override
    public long storedCount() throws IOException {
        try (LinkMessageReader reader = LinkMessageReader.open(copy).readUnacknowledged()) {
            reader.seek(storedCount);
            for (int count = 1; count > 0; storedCount += Math.max(0, count)) {
                count = reader.poll((_, _, _, _) -> {}, Integer.MAX_VALUE);
            }
        }
        return storedCount;
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
