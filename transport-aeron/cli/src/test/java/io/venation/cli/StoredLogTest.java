package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.log.Cursor;
import io.venation.log.Log;
import io.venation.log.Position;
import io.venation.log.RewoundException;
import io.venation.log.Site;
import io.venation.message.MessageAttributes;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Continues the replicated log of two applications of release 0.3.0, from the positions that they have stored as text and as bytes.
 *
 * <pre>
 * epoch  original        messages                             positions
 * 0      a               0 tea, with a key and a header       start at 0, created at 1
 *                        1 milk
 * 1      b, switchover   2 rice                               promoted at 3
 *                        3 lost, which is now in a tail       lost at 4
 * 2      a, failover     3 salt                               end at 4
 * </pre>
 */
@Timeout(300)
final class StoredLogTest {
    @TempDir
    private Path path;

    private CommandFolder folder;
    private StoredSites sites;

    @BeforeEach
    void unpack() throws Exception {
        folder = CommandFolder.unpack("log-5fcc8497", path);
        sites = StoredSites.inPlace(folder);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    private Position position(final String name) throws IOException {
        return Position.parse(Files.readString(path.resolve(name + ".text")));
    }

    @ParameterizedTest
    @CsvSource({"start, 0, 0", "created, 1, 0", "promoted, 3, 1", "lost, 4, 1", "end, 4, 2"})
    void shouldReadBothFormsOfAPosition(final String name, final long number, final long epoch) throws IOException {
        final Position position = position(name);

        assertEquals(List.of(number, epoch), List.of(position.number(), position.epoch()));
        assertEquals(position, Position.of(Files.readAllBytes(path.resolve(name + ".bytes"))));
    }

    @Test
    void shouldReadFromEachPositionAtBothSites() throws Exception {
        try (Site a = start("a", "b");
                Site b = start("b", "a")) {
            assertEquals(4, a.log("orders").append("oil".getBytes(UTF_8)).get());
            b.log("orders").promote();
            assertEquals(5, b.log("orders").append("flour".getBytes(UTF_8)).get());

            for (final Log log : List.of(a.log("orders"), b.log("orders"))) {
                assertEquals("key: tea shop=paris, milk, rice, salt, oil, flour", read(log, position("start")));
                assertEquals("milk, rice, salt, oil, flour", read(log, position("created")));
                assertEquals("salt, oil, flour", read(log, position("promoted")));
                assertEquals("oil, flour", read(log, position("end")));
                final Position fork = assertThrows(RewoundException.class, () -> read(log, position("lost")))
                        .fork();
                assertEquals("salt, oil, flour", read(log, fork));
            }
        }
        assertEquals("lost\n", folder.output("link read ./b/streams/orders/tail-1"));
    }

    @Test
    void shouldKeepTheHoldOfTheSnapshot() throws InterruptedException {
        folder.awaitConsumer("./b/streams/orders", "snapshot", 3);

        final String hold = folder.output("link retain ./b/streams/orders --json");

        assertTrue(hold.contains("\"snapshot\""), hold);
    }

    private Site start(final String name, final String peer) throws IOException {
        return Site.builder(path.resolve(name + "/streams"))
                .keys(new KeyDirectory(path.resolve(name + "/keys"), new char[0]))
                .listen(sites.address(name))
                .peer(sites.address(peer).replace("127.0.0.1", peer))
                .start();
    }

    /** Returns the messages from a position up to number 5. */
    private static String read(final Log log, final Position start) throws IOException, InterruptedException {
        final List<String> messages = new ArrayList<>();
        try (Cursor cursor = log.read(start)) {
            while (cursor.position().number() <= 5) {
                cursor.poll(
                        (buffer, offset, length, header) -> messages.add(
                                describe(buffer.getStringWithoutLengthUtf8(offset, length), header.attributes())),
                        Duration.ofSeconds(1));
            }
        }
        return String.join(", ", messages);
    }

    private static String describe(final String value, final MessageAttributes attributes) {
        return (attributes.key() == null ? "" : text(attributes.key()) + ": ")
                + value
                + attributes.headers().stream()
                        .map(header -> " " + header.name() + "=" + text(header.value()))
                        .collect(Collectors.joining());
    }

    private static String text(final ByteBuffer bytes) {
        return UTF_8.decode(bytes.duplicate()).toString();
    }
}
