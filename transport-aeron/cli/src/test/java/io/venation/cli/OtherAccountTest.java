package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses servers on loopback as another user of the system. */
@Timeout(120)
@Tag("slow")
final class OtherAccountTest {
    /** The capability lets the user read the class path. */
    private static final List<String> AS_OTHER_USER = List.of(
            "setpriv",
            "--reuid=54321",
            "--regid=54321",
            "--clear-groups",
            "--inh-caps=+dac_override",
            "--ambient-caps=+dac_override");

    private final String address = FreePort.findAddress();
    private final int pagePort = FreePort.find();

    @TempDir
    private Path folder;

    @BeforeEach
    void requireRoot() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can act as another user");
    }

    private String request(final String path) throws IOException {
        final String script = "exec 3<>/dev/tcp/127.0.0.1/" + pagePort + "; printf 'GET " + path
                + " HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3; cat <&3";
        final Process client = new ProcessBuilder(Stream.concat(AS_OTHER_USER.stream(), Stream.of("bash", "-c", script))
                        .toList())
                .redirectErrorStream(true)
                .start();
        return new String(client.getInputStream().readAllBytes(), UTF_8);
    }

    @Test
    void shouldShowAnotherUserOnlyTheHealthOfASite() throws Exception {
        final String journal = folder.resolve("orders").toString();
        try (Threaded _ =
                Threaded.start("link", "run", journal, "--create", "--listen", address, "--page=" + pagePort)) {
            final String status = request("/status");
            assertTrue(status.startsWith("HTTP/1.1 403") && status.contains("--page-open"), status);
            assertTrue(request("/live").startsWith("HTTP/1.1 200"));

            final String copy = folder.resolve("copy").toString();
            try (Forked sink = Forked.start(AS_OTHER_USER, Map.of(), "link", "sink", address, copy, "--page=0")) {
                sink.waitFor(
                        () -> sink.err().contains("belongs to user 0, not to user 54321. Give --keys DIR or --open"));
                stop(sink);
            }
        }
    }

    @Test
    void shouldServeRoot() throws Exception {
        final Path file = Files.writeString(folder.resolve("note"), "text");
        final Path inbox = Files.setAttribute(Files.createDirectory(folder.resolve("inbox")), "unix:uid", 54_321);
        try (Forked receiver =
                Forked.start(AS_OTHER_USER, Map.of(), "receive", "--into=" + inbox, "--listen", address, "--page=0")) {
            receiver.waitFor(() -> receiver.err().contains("until interrupted"));
            final CommandRun run = CommandRun.of("send", file.toString(), "--to", address);
            assertEquals(0, run.exitCode(), run::toString);
            assertEquals("text", Files.readString(inbox.resolve("note")));
            stop(receiver);
        }
    }

    /** No later command removes the shared memory of another user's killed process. */
    private static void stop(final Forked command) throws Exception {
        command.signal("TERM");
        command.outcome();
        assertEquals(0, command.driverDirectories());
    }
}
