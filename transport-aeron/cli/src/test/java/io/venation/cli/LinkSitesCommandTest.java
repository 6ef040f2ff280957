package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for several streams, and those of docs/operating/failover.md. */
@Timeout(120)
@Tag("slow")
final class LinkSitesCommandTest {
    private static final Pattern COMMAND =
            Pattern.compile("site-(.)\\$ (?:echo \"(.*)\" \\| )?venation (.*)\n((?:(?!site-|```).*\n)*)");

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

    private String[] words(final MatchResult command) {
        return words(command.group(1), command.group(3));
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
    void shouldCopyTwoStreamsAndFailBackAsDocumented() throws Exception {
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
        write("order 2", words("a", "link write /srv/orders --lines"));

        final List<MatchResult> commands = COMMAND.matcher(
                        Files.readString(Path.of(System.getProperty("venation.root"), "docs/operating/failover.md")))
                .results()
                .toList();
        assertEquals(5, commands.size());
        write(commands.get(0).group(2), words(commands.get(0)));
        try (Threaded source = Threaded.start(words(commands.get(1)));
                Threaded sink = Threaded.start(words(commands.get(2)))) {
            sink.waitFor(() -> sink.err().contains(at("a", commands.get(2).group(4))));
            assertEquals(
                    commands.get(3).group(4),
                    CommandRun.of(words(commands.get(3))).out());
            sink.waitFor(() -> CommandRun.of(words(commands.get(4)))
                    .out()
                    .equals(commands.get(4).group(4)));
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
