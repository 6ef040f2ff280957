package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.kafka.MavenJars;
import io.venation.kafka.RealKafka;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs Kafka's own programs against one site. No test creates a topic that the program would create at Kafka. */
@Timeout(900)
final class KafkaApplicationsTest {
    private static final Path PROJECTS = Path.of(System.getProperty("venation.root"), "transport-aeron/kafka/src/test");

    private final String address = FreePort.findAddress();

    @TempDir
    private Path folder;

    private Path streams;
    private Path jars;
    private Forked site;

    @BeforeEach
    void start() throws Exception {
        streams = Files.createDirectory(folder.resolve("streams"));
        site = Forked.start(
                List.of(),
                Map.of(),
                ("link run --create --page 0 --all-in " + streams + " --listen " + FreePort.findAddress() + " --kafka "
                                + address)
                        .split(" "));
        site.waitFor(() -> site.err().contains("until interrupted"));
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private Forked java(final String words) throws IOException {
        return Forked.startJvm(MavenJars.java(jars), Map.of(), words.split(" "));
    }

    private String tool(final String words, final String input) throws Exception {
        try (Forked tool = java("org.apache.kafka.tools." + words)) {
            tool.process().getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
            tool.process().getOutputStream().close();
            final CommandRun run = tool.outcome();
            assertEquals(0, run.exitCode(), run::toString);
            return run.out();
        }
    }

    private String tool(final String words) throws Exception {
        return tool(words + " --bootstrap-server " + address, "");
    }

    private List<String> read(final String stream) {
        return new JournalCommands(streams.resolve(stream))
                .run("read", "")
                .out()
                .lines()
                .toList();
    }

    @Test
    @Tag("slow")
    void shouldRunTheToolsAndAStatefulApplication() throws Exception {
        jars = MavenJars.ofKafka(folder);
        tool("TopicCommand --create --topic lines --partitions 3");
        int round = 0;
        for (final String state : List.of("first", "second")) { // the second run restores its state from the changelog
            final int count = ++round;
            tool("ConsoleProducer --topic lines --bootstrap-server " + address, "tea cake\ntea\n");
            try (Forked application =
                    java(PROJECTS.resolve("example/WordCount.java") + " " + address + " " + folder.resolve(state))) {
                application.waitFor(() -> read("counts").containsAll(List.of("tea=" + 2 * count, "cake=" + count)));
                application.signal("TERM");
                application.outcome();
            }
        }
        assertTrue(
                read("counts").stream().allMatch(line -> line.matches("tea=[1-4]|cake=[12]")),
                read("counts")::toString);
        final String topics = tool("TopicCommand --describe");
        assertTrue(
                topics.matches("(?s).*-changelog\\s[^\\n]*PartitionCount: 3[^\\n]*cleanup.policy=compact.*"), topics);
        final String group = tool("consumer.group.ConsumerGroupCommand --describe --group words");
        assertTrue(group.matches("(?s).*words +lines +\\d +([1-4]) +\\1 +0 .*"), group);
        assertContains(
                "keeps all records and grows",
                new JournalCommands(streams.resolve("words-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog@2"))
                        .out("status"));
    }

    @Test
    @Tag("long")
    void shouldRunConnectInDistributedMode() throws Exception {
        jars = MavenJars.of(PROJECTS.resolve("connect.xml"), folder);
        final String rest = FreePort.findAddress();
        final Path input = Files.writeString(folder.resolve("input"), "one\n");
        final Path settings = Files.writeString(folder.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=http://%s
                group.id=connect-cluster
                key.converter=org.apache.kafka.connect.storage.StringConverter
                value.converter=org.apache.kafka.connect.storage.StringConverter
                offset.storage.topic=connect-offsets
                config.storage.topic=connect-configs
                status.storage.topic=connect-status
                plugin.discovery=service_load
                """.formatted(address, rest));
        final Path output = Files.createFile(folder.resolve("output"));
        final String worker = "org.apache.kafka.connect.cli.ConnectDistributed " + settings;
        try (Forked first = java(worker)) {
            first.waitFor(() -> put(rest, "in", "FileStreamSource", input, "topic"));
            first.waitFor(() -> put(rest, "My%20Sink", "FileStreamSink", output, "topics"));
            first.waitFor(() -> Files.readString(output).equals("one\n"));
            first.signal("TERM");
            first.outcome();
        }
        Files.writeString(input, "two\n", StandardOpenOption.APPEND);
        try (Forked second = java(worker)) {
            second.waitFor(() -> Files.readString(output).contains("two"));
        }
        assertEquals("one\ntwo\n", Files.readString(output));
    }

    private static boolean put(
            final String rest, final String name, final String type, final Path file, final String topicField)
            throws InterruptedException {
        final String body = """
                {"connector.class": "%s", "file": "%s", "%s": "lines"}""".formatted(type, file, topicField);
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                                    HttpRequest.newBuilder(
                                                    URI.create("http://" + rest + "/connectors/" + name + "/config"))
                                            .header("Content-Type", "application/json")
                                            .PUT(HttpRequest.BodyPublishers.ofString(body))
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode()
                    < 300;
        } catch (final IOException _) { // it is still starting
            return false;
        }
    }

    @Test
    @Tag("long")
    void shouldMirrorATopicOfKafka() throws Exception {
        final int port = FreePort.find();
        final Path home = Files.createDirectory(folder.resolve("real"));
        final Process kafka = RealKafka.start(home, port);
        try {
            jars = home.resolve("jars");
            final String source = " --topic orders --bootstrap-server 127.0.0.1:" + port;
            tool("TopicCommand --create --partitions 12" + source, "");
            tool(
                    "ConsoleProducer --reader-property parse.key=true" + source,
                    IntStream.range(0, 1_200).mapToObj(i -> i + "\t" + i + "\n").reduce("", String::concat));
            jars = MavenJars.of(PROJECTS.resolve("connect.xml"), folder);
            final Path settings = Files.writeString(folder.resolve("mm2.properties"), """
                    clusters=kafka,link
                    kafka.bootstrap.servers=127.0.0.1:%d
                    link.bootstrap.servers=%s
                    kafka->link.enabled=true
                    replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
                    # The source has only one broker.
                    offset-syncs.topic.replication.factor=1
                    link->kafka.emit.heartbeats.enabled=false
                    """.formatted(port, address));
            final List<String> partitions = IntStream.range(0, 12)
                    .mapToObj(i -> i == 0 ? "orders" : "orders@" + i)
                    .toList();
            try (Forked mirror = java("org.apache.kafka.connect.mirror.MirrorMaker " + settings)) {
                mirror.waitFor(() ->
                        partitions.stream().mapToInt(name -> read(name).size()).sum() >= 1_200);
            }
            for (int partition = 0; partition < partitions.size(); partition++) {
                final int own = partition;
                assertEquals(
                        IntStream.range(0, 1_200)
                                .mapToObj(Integer::toString)
                                .filter(key -> partitionOf(key, partitions.size()) == own)
                                .toList(),
                        read(partitions.get(partition)));
            }
        } finally {
            kafka.destroyForcibly().waitFor();
        }
    }

    private static int partitionOf(final String key, final int count) {
        return Utils.toPositive(Utils.murmur2(key.getBytes(StandardCharsets.UTF_8))) % count;
    }
}
