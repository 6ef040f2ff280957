package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for several streams, and a failover with a source and a sink. */
@Timeout(120)
@Tag("slow")
final class LinkSitesCommandTest {

    @TempDir
    private Path folder;

    private final String address = FreePort.findAddress();

    private String at(final String site, final String text) {
        return text.replaceAll("site-[ab]|10\\.0\\.0\\.2:40914", address)
                .replace("/srv", folder.resolve(site).toString());
    }

    private String[] words(final String site, final String command) {
        return at(site, command).split(" ", -1);
    }

    private static void write(final String line, final String... words) {
        final CommandRun run = CommandRun.withInput((line + '\n').getBytes(StandardCharsets.UTF_8), words);
        assertEquals(0, run.exitCode(), run::toString);
    }

    private static String get(final int port, final String path) throws Exception {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void shouldCopyTwoStreamsAndFailBack() throws Exception {
        final int page = FreePort.find();
        try (Threaded source = Threaded.start(
                        words("a", "link source /srv/prices /srv/orders --listen site-a --page " + page));
                Threaded sink = Threaded.start(words("b", "link sink site-a /srv/orders /srv/prices --page 0"))) {
            sink.waitFor(() -> sink.err().contains("connected to the stream prices"));
            write("order 1", words("a", "link write /srv/orders --lines --acknowledge replicated=1"));
            assertTrue(get(page, "/metrics").contains("link_durable_frames_total{stream=\"orders\"} 1"));
            assertTrue(get(page, "/status").contains("\"streams\":[{\"name\":\"prices\""));
            sink.interrupt();
            source.interrupt();
        }
        write("order 2", words("a", "link write /srv/orders --lines --acknowledge durable"));

        assertEquals(
                0, CommandRun.of(words("b", "link promote /srv/orders --force")).exitCode());
        write("order 3", words("b", "link write /srv/orders --lines --acknowledge durable"));
        try (Threaded source = Threaded.start(words("b", "link source /srv/orders --listen site-b --page 0"));
                Threaded sink = Threaded.start(words("a", "link sink site-b /srv/orders --rewind --page 0"))) {
            sink.waitFor(() -> sink.err()
                    .contains(at(
                            "a",
                            "rewound /srv/orders to frame 1, and saved frame 1 in the journal /srv/orders/tail-1")));
            assertEquals(
                    "order 2\n",
                    CommandRun.of(words("a", "link read /srv/orders/tail-1")).out());
            sink.waitFor(() ->
                    CommandRun.of(words("a", "link read /srv/orders")).out().equals("order 1\norder 3\n"));
            sink.interrupt();
            source.interrupt();
        }
    }

    @Test
    void shouldRefuseAmbiguousStreams() {
        for (final String command :
                List.of("link sink site-a /srv/a /srv/b --stream a", "link source /srv/a/x /srv/b/x --page 0")) {
            final CommandRun run = CommandRun.of(words("a", command));
            assertEquals(2, run.exitCode(), run::toString);
            assertTrue(run.err().contains(" name"), run::toString);
        }
    }
}
