package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.host.Polling;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a group of three members behind HAProxy, and kills the original again and again. No operator helps. */
@Tag("long")
@Timeout(3_600)
final class KafkaGroupFailoverTest {
    private static final int FAILOVER_COUNT = Integer.getInteger("venation.kafka.faults", 30);
    private static final int PARTITION_COUNT = 12;
    private static final int KEY_COUNT = 50;

    /** By partition and offset. */
    private final Map<Integer, Map<Long, Integer>> consumed = new ConcurrentHashMap<>();

    private final AtomicInteger consumedCount = new AtomicInteger();
    private volatile boolean isProducing = true;
    private volatile boolean isConsuming = true;

    @TempDir
    private Path folder;

    private boolean leadsInSync(final int site) {
        return IntStream.range(0, PARTITION_COUNT).allMatch(partition -> {
            final Path stream =
                    folder.resolve("site-" + site).resolve(partition == 0 ? "orders" : "orders@" + partition);
            try (JournalControl control = JournalControl.open(stream)) {
                final SiteState state = control.state();
                return state.invitesWriters() && state.members != null && state.members.size() == 2;
            } catch (final IOException _) {
                return false;
            }
        });
    }

    private int produce(final String address) throws Exception {
        final List<Future<RecordMetadata>> answers = new ArrayList<>();
        try (KafkaProducer<Integer, Integer> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address), new IntegerSerializer(), new IntegerSerializer())) {
            while (isProducing) {
                final int value = answers.size();
                answers.add(producer.send(new ProducerRecord<>("orders", value % KEY_COUNT, value)));
                if (value % KEY_COUNT == 0 && value > KEY_COUNT) {
                    answers.get(value - KEY_COUNT).get();
                }
            }
        }
        for (final Future<RecordMetadata> answer : answers) {
            answer.get();
        }
        return answers.size();
    }

    private void consume(final String address) {
        try (KafkaConsumer<Integer, Integer> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "group.id", "billing", "auto.offset.reset", "earliest"),
                new IntegerDeserializer(),
                new IntegerDeserializer())) {
            consumer.subscribe(List.of("orders"));
            while (isConsuming) {
                for (final ConsumerRecord<Integer, Integer> record : consumer.poll(Duration.ofMillis(200))) {
                    final Integer former = consumed.computeIfAbsent(
                                    record.partition(), _ -> new ConcurrentSkipListMap<>())
                            .putIfAbsent(record.offset(), record.value());
                    assertEquals(Objects.requireNonNullElse(former, record.value()), record.value());
                    consumedCount.addAndGet(former == null ? 1 : 0);
                }
            }
        }
    }

    @Test
    void shouldLoseNothingAndKeepTheOrderOfEachKey() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false);
                ProxiedSites sites = new ProxiedSites();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            sites.isAllIn = true;
            sites.options = "--min-in-sync 1 --arbiter " + etcd.url();

            sites.start(folder, "orders");
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", sites.address))) {
                admin.createTopics(List.of(new NewTopic("orders", PARTITION_COUNT, (short) 3)))
                        .all()
                        .get();
            }
            final Future<Integer> producer = threads.submit(() -> produce(sites.address));
            final List<Future<?>> clients = new ArrayList<>(List.of(producer));
            IntStream.range(0, 3).forEach(_ -> clients.add(threads.submit(() -> consume(sites.address))));
            try {
                Polling.until(() -> leadsInSync(0) || leadsInSync(1));
                final int first = leadsInSync(0) ? 0 : 1;
                for (int round = 0; round <= FAILOVER_COUNT; round++) {
                    final int original = (first + round) % 2;
                    Polling.until(() -> leadsInSync(original));
                    final int count = consumedCount.get();
                    await(() -> consumedCount.get() > count + 10 * KEY_COUNT, clients);
                    if (round < FAILOVER_COUNT) {
                        sites.kill(original);
                        Polling.until(() ->
                                sites.journals.get(1 - original).out("status").contains("only this site is in sync"));
                        sites.start(original);
                    }
                }
                isProducing = false;
                final int total = producer.get();
                await(() -> consumedCount.get() >= total, clients.subList(1, clients.size()));
                checkOrder(total);
            } finally {
                isProducing = false;
                isConsuming = false;
            }
        }
    }

    private static void await(final BooleanSupplier condition, final List<Future<?>> clients) throws Exception {
        Polling.until(() -> {
            for (final Future<?> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            return condition.getAsBoolean();
        });
    }

    private void checkOrder(final int total) {
        final int[] next = IntStream.range(0, KEY_COUNT).toArray();
        consumed.values()
                .forEach(partition -> partition.values().forEach(value -> {
                    assertEquals(next[value % KEY_COUNT], value);
                    next[value % KEY_COUNT] += KEY_COUNT;
                }));
        assertEquals(total, consumedCount.get());
    }
}
