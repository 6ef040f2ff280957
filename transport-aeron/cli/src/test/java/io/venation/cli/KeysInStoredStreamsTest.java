package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.SmallProfile;
import io.venation.aeron.FreePort;
import io.venation.log.Cursor;
import io.venation.log.Log;
import io.venation.log.Position;
import io.venation.log.Site;
import io.venation.message.MessageAttributes;
import io.venation.message.MessageAttributes.Header;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Appends keys and headers to the streams of {@link StoredMessagesTest}, which have a format without them, while their copy follows. */
@Tag("slow")
@SmallProfile
@Timeout(120)
final class KeysInStoredStreamsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int STORED_COUNT = 6;

    private final Map<String, String> addresses = Map.of("a", FreePort.findAddress(), "b", FreePort.findAddress());

    @TempDir
    private Path path;

    @ParameterizedTest
    @ValueSource(strings = {"messages-a1c51b39", "messages-c0dc29a5"})
    void shouldTakeKeysAndHeadersWhileTheCopyFollows(final String archive) throws Exception {
        final CommandFolder folder = CommandFolder.unpack(archive, path);
        final String stored = folder.output("link read ./b/orders");
        final Header header = new Header("origin", wrap("shop"));
        try (Site original = start("b", "a");
                Site copy = start("a", "b")) {
            final Log log = original.log("orders");
            assertEquals(
                    STORED_COUNT, log.append(wrap("key"), wrap("oil"), header).get());

            final List<MessageAttributes> found = new ArrayList<>();
            final Cursor cursor = copy.log("orders").read(Position.START);
            while (found.size() <= STORED_COUNT) {
                cursor.poll((_, _, _, message) -> found.add(message.attributes()), PATIENCE);
            }
            assertEquals(
                    new MessageAttributes(MessageAttributes.NO_TIMESTAMP, wrap("key"), List.of(header), false),
                    found.getLast());
        }
        assertEquals(stored + "oil\n", folder.output("link read ./a/orders"));
        assertEquals(stored + "oil\n", folder.output("link read ./b/orders"));
    }

    private Site start(final String name, final String peer) throws IOException {
        keys(name).trust(peer, keys(peer).key().id(), addresses.get(peer), "read:orders", "promote:orders");
        return Site.builder(path.resolve(name))
                .keys(keys(name))
                .listen(addresses.get(name))
                .peer(peer)
                .start();
    }

    private KeyDirectory keys(final String name) {
        return new KeyDirectory(path.resolve("new-keys").resolve(name));
    }

    private static ByteBuffer wrap(final String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
