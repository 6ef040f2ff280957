package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Threaded;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.StatusJson;
import io.venation.host.Polling;
import io.venation.kafka.internal.KafkaOptions;
import io.venation.metrics.Metric;
import io.venation.security.internal.WatchedFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Tests the options of Kafka's clients, and runs kcat and kafka-python with their defaults. */
@Timeout(180)
final class KafkaCommandTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)\n((?:[^$`].*\n)*)");

    private final String address = FreePort.findAddress();

    @TempDir
    private Path folder;

    private Path users(final String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("users"), text), PosixFilePermissions.fromString("rw-------"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "run --kafka 0.0.0.0:9092 | needs --kafka-cert and --kafka-users",
                "run --acknowledge in-sync | applies only to the producers of --kafka",
                "run --compress zstd | needs --kafka",
                "run --kafka 127.0.0.1:9092 --acknowledge written | must be durable, in-sync or replicated=K",
                "run --kafka 127.0.0.1:9092 --kafka-key key.pem | needs --kafka-cert",
                "promote --alone | needs --force",
                "promote --drill --force | Give one of them"
            })
    void shouldRefuseUnsafeOptions(final String command, final String problem) {
        final CommandRun run = new JournalCommands(folder.resolve("orders")).run(command, "");
        assertEquals(2, run.exitCode(), run::toString);
        assertContains(problem, run.err());
        assertFalse(Files.exists(folder.resolve("orders")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "shop hunter2",
                "shop hunter 2 read:a",
                "shop \"hunter2\" read:a",
                "a hunter2 read:a\na b read:a",
                "a hunter2 all",
                "a hunter2 read:ord*",
                "a hunter2 read:\"orders\"",
                "a hunter2 read:orders;",
                "a hunter2 read:/srv/orders",
                "a hunter2 read:a write:",
                "a b read:hunter2*"
            })
    void shouldRefuseAnUnclearUserWithoutShowingAPassword(final String text) throws IOException {
        final Path file = users(text);
        final String problem =
                assertThrows(CommandFailure.class, () -> KafkaUsers.watch(file)).getMessage();
        assertTrue(problem.startsWith(file + ": ") && !problem.contains("hunter"), problem);
    }

    @Test
    void shouldFollowTheFileOfUsersWhileItIsValid() throws IOException {
        final Path file = users("\uFEFF# users\r\nshop\ts#1  read:orders, write:orders # the shop\r\n");
        final WatchedFiles<Map<String, KafkaOptions.User>> users = KafkaUsers.watch(file);
        assertEquals(
                Map.of("shop", new KafkaOptions.User("shop", "s#1", Set.of("read:orders", "write:orders"))),
                users.get());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertContains("chmod o=", settle(users).getFirst());
        assertEquals(Set.of("shop"), users.get().keySet());
        Files.writeString(file, "billing x read:*\n");
        assertContains("chmod o=", settle(users).getFirst());
        assertEquals(Map.of(), users.get());
        users("billing x read:*");
        assertEquals(List.of(), settle(users));
        assertEquals(Set.of("billing"), users.get().keySet());
        users("");
        settle(users);
        assertEquals(Set.of("billing"), users.get().keySet(), "its writer may have just begun");
        assertEquals(List.of(), users.poll(Instant.EPOCH.plusSeconds(3), _ -> {}));
        assertEquals(Map.of(), users.get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"typo x raed:a", "typo x read:a*", "same y read:*", "# B\u00fcro"})
    void shouldKeepOnlyUnchangedUsersWhileTheFileIsInvalid(final String defect) throws IOException {
        final Path file = users("""
                same x read:a
                gone x read:a
                comment x read:a
                password x read:a
                more x read:a
                less x read:a,write:a
                typo x read:a
                """);
        final WatchedFiles<Map<String, KafkaOptions.User>> users = KafkaUsers.watch(file);
        Files.writeString(file, defect + """

                same  x  read:a # aligned
                #comment x read:a
                password y read:a
                more x read:a,write:a
                less x read:a
                new x read:a
                """, StandardCharsets.ISO_8859_1);
        assertContains(file + ": line ", settle(users).getFirst());
        assertEquals(Map.of("same", new KafkaOptions.User("same", "x", Set.of("read:a"))), users.get());
    }

    @Test
    @Tag("slow")
    void shouldReadTheUsersAgainWhileItRuns() throws Exception {
        final Path file = users("shop old read:*");
        final String words = "link run " + folder.resolve("orders") + " --create --page 0 --listen "
                + FreePort.findAddress() + " --kafka " + address + " --kafka-users " + file;
        try (Threaded site = Threaded.start(words.split(" "))) {
            users("shop new read:*");
            Polling.until(() -> site.err().contains("read again: " + file));
        }
    }

    private static List<String> settle(final WatchedFiles<?> files) {
        files.poll(Instant.EPOCH, _ -> {});
        return files.poll(Instant.EPOCH, _ -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"--kafka-users", "--kafka-cert"})
    void shouldNameAFileThatItCannotRead(final String option) throws IOException {
        final Path large = users("");
        try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength(20 << 20);
        }
        for (final Path file : List.of(large, folder, folder.resolve("missing"))) {
            final String words = "run --listen " + address + " --kafka " + address + " " + option + " " + file;
            assertContains(file + ": ", new JournalCommands(folder.resolve("orders")).error(words));
        }
    }

    private static String shell(final String command) throws Exception {
        try (Forked forked = Forked.startJvm(List.of("bash", "-o", "pipefail", "-c", command), Map.of())) {
            final CommandRun run = forked.outcome();
            assumeTrue(
                    run.exitCode() != 127 && !run.err().contains("No module named"), command + ": is not on the PATH");
            assertEquals(0, run.exitCode(), run::toString);
            return run.out();
        }
    }

    @Test
    @Tag("slow")
    void shouldServeKcatAndPythonAsDocumented() throws Exception {
        final String page = Files.readString(Path.of(System.getProperty("venation.root"), "docs/guides/kafka.md"))
                .replace("127.0.0.1:9092", address)
                .replace("/srv", folder.toString());
        final List<MatchResult> commands = COMMAND.matcher(page).results().toList();
        final String service = commands.getFirst().group(1).replaceAll("^venation | &$", "");
        final JournalCommands orders = new JournalCommands(folder.resolve("orders"));
        try (Threaded _ = Threaded.start((service + " --page 0 --listen " + FreePort.findAddress()).split(" "))) {
            for (final MatchResult command : commands.subList(1, commands.size())) {
                final String words = command.group(1);
                assertEquals(
                        command.group(2),
                        words.startsWith("venation ")
                                ? CommandRun.of(words.substring("venation ".length())
                                                .split(" "))
                                        .out()
                                : shell(words));
            }
            for (final String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
                shell("seq 100 | sed s/.*/k:" + codec + "/ | kcat -P -t orders -K : -H a=1 -z " + codec + " -b "
                        + address);
            }
            final String script = """
                    import kafka
                    producer = kafka.KafkaProducer(bootstrap_servers="%1$s")
                    print(producer.send("orders", key=b"gone").get(60).offset)
                    consumer = kafka.KafkaConsumer("orders", bootstrap_servers="%1$s", group_id="billing")
                    records = [next(consumer) for _ in range(401)]
                    print(records[0].offset, records[0].value, records[399].value, records[400].value)
                    consumer.close()
                    """.formatted(address);
            assertEquals("401\n1 b'gzip' b'zstd' None\n", shell("/usr/bin/python3 -c '" + script + "'"));
            assertTrue(orders.out("status").matches("(?s).*billing \\(shared\\) +402 .*"));
        }
        final List<String> lines = orders.out("read --json --from 400").lines().toList();
        final Map<String, Object> record = JSON.std.mapFrom(lines.getFirst());
        assertEquals("aw==", record.get("key"));
        assertEquals(1, ((List<?>) record.get("headers")).size());
        assertEquals(true, JSON.std.mapFrom(lines.getLast()).get("null"));

        assertContains(
                "means only durable here",
                orders.run("promote --force --alone", "").err());
        assertEquals(1, StatusJson.sum(orders.status(), Metric.LINK_ALONE));
    }
}
