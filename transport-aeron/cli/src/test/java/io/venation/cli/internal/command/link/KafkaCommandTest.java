package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Threaded;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.StatusJson;
import io.venation.metrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
                "run --compress zstd | need --kafka",
                "run --kafka 127.0.0.1:9092 --acknowledge written | must be durable, in-sync or replicated=K",
                "run --kafka 127.0.0.1:9092 --kafka-key key.pem | needs --kafka-cert",
                "promote --alone | needs --force"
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
                "a hunter2 all"
            })
    void shouldRefuseAnUnclearUserWithoutShowingAPassword(final String text) throws IOException {
        final Path file = users(text);
        final String problem = assertThrows(CommandFailure.class, () -> new KafkaUsers(file, () -> 0, _ -> {}))
                .getMessage();
        assertTrue(problem.startsWith(file + ": ") && !problem.contains("hunter"), problem);
    }

    @Test
    void shouldFollowTheFileOfUsersWhileItIsValid() throws IOException {
        final AtomicLong nowNs = new AtomicLong();
        final List<String> log = new ArrayList<>();
        final Path file = users("\uFEFF# users\r\nshop\ts#1  read:orders, write:orders # the shop\r\n");
        final KafkaUsers users = new KafkaUsers(file, () -> nowNs.addAndGet(TimeUnit.SECONDS.toNanos(1)), log::add);
        assertEquals("s#1", users.find("shop").password());
        assertEquals(Set.of("read:orders", "write:orders"), users.find("shop").permissions());
        Files.setPosixFilePermissions(users("billing x read:*"), PosixFilePermissions.fromString("rw-r--r--"));
        assertNull(users.find("billing"));
        assertNotNull(users.find("shop"));
        assertEquals(1, log.size());
        assertContains("chmod o=", log.getFirst());
        users("billing x read:*");
        assertNull(users.find("shop"));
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
