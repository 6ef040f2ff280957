package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Threaded;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs sites as an orchestrator does, which knows only {@code /live} and {@code /ready}. */
@Timeout(180)
@Tag("slow")
final class HealthRoutesTest {
    private static final String SAFE = "write --lines --acknowledge in-sync";

    @TempDir
    private Path folder;

    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, String> monitors = new HashMap<>();
    private final Map<String, Threaded> running = new HashMap<>();
    private String options;

    @AfterEach
    void stopAll() {
        CloseHelper.closeAll(running.values());
        running.clear();
    }

    /** Starts each site only when the one before it is ready. */
    private void startInOrder(final List<String> sites, final String commonOptions) throws Exception {
        sites.forEach(site -> {
            addresses.put(site, FreePort.findAddress());
            monitors.put(site, FreePort.findAddress());
        });
        options = commonOptions
                + addresses.values().stream().map(peer -> " --peer " + peer).collect(Collectors.joining());
        for (final String site : sites) {
            start(site);
            await(site, "/ready", "200 ready");
        }
    }

    private void start(final String site) throws Exception {
        running.put(
                site,
                Threaded.start(("link run --all-in " + Files.createDirectories(folder.resolve(site)) + " --listen "
                                + addresses.get(site) + " --page 0 --metrics " + monitors.get(site) + options)
                        .split(" ")));
    }

    private void stop(final String site) throws Exception {
        running.remove(site).interrupt();
    }

    private String get(final String site, final String path) throws IOException {
        final HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + monitors.get(site) + path).toURL().openConnection();
        try (InputStream body =
                connection.getResponseCode() == 200 ? connection.getInputStream() : connection.getErrorStream()) {
            return connection.getResponseCode() + " " + new String(body.readAllBytes(), UTF_8);
        } catch (final ConnectException _) {
            return "no answer";
        } finally {
            connection.disconnect();
        }
    }

    private void await(final String site, final String path, final String answer) throws Exception {
        running.get(site).waitFor(() -> get(site, path).startsWith(answer));
    }

    private JournalCommands orders(final String site) {
        return new JournalCommands(folder.resolve(site).resolve("orders"));
    }

    private JournalCommands original() throws Exception {
        final String[] found = new String[1];
        running.values().iterator().next().waitFor(() -> {
            for (final String site : running.keySet()) {
                found[0] = get(site, "/original/orders").startsWith("200") ? site : found[0];
            }
            return found[0] != null;
        });
        return orders(found[0]);
    }

    @Test
    void shouldRestartThreeSitesWithAnArbiterWhileWritesContinue() throws Exception {
        try (Etcd etcd = new Etcd(folder.resolve("etcd"), false)) {
            final List<String> sites = List.of("a", "b", "c");
            startInOrder(sites, " --arbiter " + etcd.url());
            orders("a").out("create");
            orders("a").write(SAFE, "first");
            running.get("a").waitFor(() -> inSync(etcd).contains("3 sites"));
            final StringBuilder written = new StringBuilder("first\n");
            for (final String site : sites.reversed()) {
                stop(site);
                original().write(SAFE, site);
                written.append(site).append('\n');
                start(site);
                await(site, "/ready", "200 ready");
                assertContains("all streams: 3 sites are in sync", inSync(etcd));
                assertEquals(written.toString(), orders(site).out("read --unacknowledged"));
            }

            stop("a");
            etcd.stop();
            start("a");
            await("a", "/ready", "503 this site is not known to be in the in-sync set, and the arbiter does not");
            etcd.start();
            await("a", "/ready", "200 ready");
            assertFailsWithItsDisk("a");
            stopAll();
        }
    }

    private static String inSync(final Etcd etcd) {
        return CommandRun.of("link", "arbiter", etcd.url()).out();
    }

    @Test
    void shouldBeReadyWithoutAnArbiterOnlyWithTheMessagesOfTheOriginal() throws Exception {
        startInOrder(List.of("a", "b"), "");
        orders("a").out("create");
        orders("b").out("create");
        orders("a").write(SAFE, "one");
        stop("b");
        orders("a").write("write --lines --acknowledge durable", "two");
        assertEquals("200 ready", get("a", "/ready"));
        start("b");
        await("b", "/ready", "200 ready");
        assertEquals("one\ntwo\n", orders("b").out("read --unacknowledged"));

        stop("a");
        stop("b");
        start("b");
        await("b", "/ready", "503 this site has just started, and waits for its peers");
        start("a");
        await("a", "/ready", "200 ready");
        await("b", "/ready", "200 ready");
    }

    @Test
    void shouldFailWithADeadDiskButNotWithAFullOneOrAForeignDirectory() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("b"));
        assumeTrue(SmallDisk.mount(disk, "size=8m"), "skipped: this user cannot mount a small disk");
        try {
            startInOrder(List.of("a", "b"), "");
            orders("a").out("create");
            orders("b").out("create");
            Files.createFile(Files.createDirectory(disk.resolve(".notes")).resolve("run"));
            Files.move(disk.resolve(".notes"), disk.resolve("notes"));
            final Path probe = disk.resolve("orders/run/probe");
            running.get("b").waitFor(() -> Files.exists(probe));
            SmallDisk.fillUp(disk);
            Files.move(probe, disk.resolve("former-probe")); // its block stays in use
            assertFailsWithItsDisk("a");
            assertEquals(0, Files.size(probe), "the full disk has refused the byte");
            assertEquals("200 live", get("b", "/live"));
        } finally {
            stopAll();
            SmallDisk.unmount(disk);
        }
    }

    /** A directory in the place of the probe's file fails each write, as a dead file system does. */
    private void assertFailsWithItsDisk(final String site) throws Exception {
        final Path probe = orders(site).directory().resolve("run/probe");
        running.get(site).waitFor(() -> {
            Files.deleteIfExists(probe);
            return probe.toFile().mkdir();
        });
        await(site, "/live", "503 a disk fails: Is a directory");
        assertContains("503 a disk fails", get(site, "/ready"));
        Files.delete(probe);
        await(site, "/live", "200 live");
    }
}
