package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.Forked;
import io.venation.kafka.MavenJars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs Kafka's own verifiable clients behind HAProxy, through kills, switchovers and failovers. */
@Tag("long")
@Timeout(3_600)
final class KafkaFailoverTest {
    private static final int FAULT_COUNT = Integer.getInteger("venation.kafka.faults", 50);

    private static Forked tool(final Path jars, final String words) throws IOException {
        return Forked.startJvm(MavenJars.java(jars), Map.of(), ("org.apache.kafka.tools." + words).split(" "));
    }

    private static List<Map<String, Object>> events(final Forked tool, final String name) throws IOException {
        final List<Map<String, Object>> events = new ArrayList<>();
        for (final String line : tool.out()
                .lines()
                .filter(text -> text.contains('"' + name + '"') && text.endsWith("}"))
                .toList()) {
            events.add(JSON.std.mapFrom(line));
        }
        return events;
    }

    @Test
    void shouldNeitherLoseNorDoubleNorReorder(@TempDir final Path folder) throws Exception {
        final Path jars = MavenJars.ofKafka(folder);
        final Path settings = Files.writeString(
                folder.resolve("producer.properties"),
                "# The tool turns retries off.\nretries=2147483647\nenable.idempotence=true\ndelivery.timeout.ms=600000\nmax.block.ms=600000\n");
        final SplittableRandom random = new SplittableRandom(1);
        try (ProxiedSites sites = new ProxiedSites()) {
            sites.start(folder, "orders");
            final String common = " --topic orders --bootstrap-server " + sites.address;
            try (Forked producer =
                            tool(jars, "VerifiableProducer --throughput 100 --command-config " + settings + common);
                    Forked consumer = tool(
                            jars, "VerifiableConsumer --verbose --group-id billing --reset-policy earliest" + common)) {
                for (int fault = 0; fault < FAULT_COUNT; fault++) {
                    awaitRecords(producer);
                    inject(sites, random);
                    sites.awaitCopy();
                }
                awaitRecords(producer);
                producer.signal("TERM");
                producer.outcome();
                assertEquals(List.of(), events(producer, "producer_send_error"));
                final List<Map<String, Object>> acknowledged = events(producer, "producer_send_success");
                consumer.waitFor(() -> consumer.out().contains("\"value\":\"" + (acknowledged.size() - 1) + '"'));
                final List<Map<String, Object>> consumed = events(consumer, "record_data");
                Stream.concat(acknowledged.stream(), consumed.stream())
                        .forEach(event -> assertEquals(event.get("offset").toString(), event.get("value")));
                final List<String> expected = IntStream.range(0, acknowledged.size())
                        .mapToObj(Integer::toString)
                        .toList();
                assertEquals(
                        expected,
                        consumed.stream()
                                .map(event -> event.get("value"))
                                .distinct()
                                .limit(expected.size())
                                .toList());
                for (final JournalCommands journal : sites.journals) {
                    final List<String> stored = journal.out("read").lines().toList();
                    assertEquals(expected, stored.subList(0, expected.size()));
                    assertTrue(stored.size() <= expected.size() + 1, "the signal can interrupt one more send");
                }
            }
        }
    }

    private static void awaitRecords(final Forked producer) throws Exception {
        final int length = producer.out().length();
        producer.waitFor(() -> producer.out().indexOf("producer_send_success", length) >= 0);
    }

    private static void inject(final ProxiedSites sites, final SplittableRandom random) throws Exception {
        switch (random.nextInt(3)) {
            case 0 -> sites.promote("");
            case 1 -> sites.failOver();
            default -> {
                final int site = random.nextInt(2);
                sites.kill(site);
                sites.start(site);
            }
        }
    }
}
