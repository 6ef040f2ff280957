package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Threaded;
import io.venation.cli.internal.text.StatusJson;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Watermark;
import io.venation.metrics.Metric;
import io.venation.receipt.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs two sites with {@code link run}, and operates them with commands and HTTP. */
@Timeout(180)
@Tag("slow")
final class LinkRunCommandTest {
    private static final String LOCAL = "write --lines --acknowledge durable";
    private static final String SAFE = "write --lines --acknowledge replicated=1";

    @TempDir
    private Path folder;

    private final Map<String, String> addresses = Map.of("a", FreePort.findAddress(), "b", FreePort.findAddress());
    private final Map<String, String> monitors = Map.of("a", FreePort.findAddress(), "b", FreePort.findAddress());

    private JournalCommands add(final String site, final String stream) throws IOException {
        return new JournalCommands(Files.createDirectories(folder.resolve(site).resolve(stream)));
    }

    private Threaded start(final String site) throws Exception {
        return start(site, site.equals("a") ? " --create" : "");
    }

    private Threaded start(final String site, final String options) throws Exception {
        final boolean isFirst = site.equals("a");
        return Threaded.start(("link run --all-in " + folder.resolve(site) + " --listen " + addresses.get(site)
                        + " --peer " + addresses.get(isFirst ? "b" : "a") + " --page 0 --metrics " + monitors.get(site)
                        + options)
                .split(" "));
    }

    private HttpURLConnection get(final String site, final String path) throws IOException {
        return (HttpURLConnection)
                URI.create("http://" + monitors.get(site) + path).toURL().openConnection();
    }

    private int code(final String site, final String path) throws IOException {
        final HttpURLConnection connection = get(site, path);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    @Test
    void shouldListANamedPeerOnceAfterItsRestart() throws Exception {
        final JournalCommands a = add("a", "orders");
        final JournalCommands b = add("b", "orders");
        try (Threaded _ = start("b", " --name b")) {
            for (final String message : List.of("one", "two")) {
                try (Threaded first = start("a", " --name a --create")) {
                    first.waitFor(() -> code("a", "/original") == 200);
                    a.write(SAFE, message);
                    try (JournalControl control = JournalControl.open(folder.resolve("b/orders"))) {
                        assertEquals(
                                List.of("a"),
                                control.peers().stream().map(PeerStatus::name).toList(),
                                b.out("status"));
                    }
                }
            }
        }
    }

    @Test
    void shouldNameTheTailsBeforeADeletion() throws IOException {
        final Path tail = Files.createDirectory(SavedTail.path(folder, 1));
        assertContains(tail + "? [y/N]", LinkDeleteCommand.question(folder, false));
    }

    @Test
    void shouldSwitchOverAndFollowNewStreams() throws Exception {
        final JournalCommands a = add("a", "orders");
        final JournalCommands b = add("b", "orders");
        try (Threaded first = start("a");
                Threaded second = start("b")) {
            first.waitFor(() -> code("a", "/original") == 200);
            a.write(SAFE, "one");
            assertEquals(503, code("b", "/original/orders"));
            assertContains("venation link promote", b.error("write --lines"));

            try (Forked writer = Forked.start(List.of(), Map.of(), a.words(SAFE + " --print-acknowledged"))) {
                writer.process().getOutputStream().write("two\n".getBytes(UTF_8));
                writer.process().getOutputStream().flush();
                writer.waitFor(() -> writer.out().contains("acknowledged 2"));
                assertContains("is now the original, in epoch 1", b.out("promote"));
                final CommandRun stopped = writer.outcome();
                assertEquals(1, stopped.exitCode());
                assertContains("Write at that site. The messages from 1 to 1 are acknowledged", stopped.err());
            }
            assertEquals(200, code("b", "/original/orders"));
            assertEquals(503, code("a", "/original/orders"));
            assertEquals(false, JSON.std.mapFrom(b.out("promote --json")).get("changed"));
            b.write(SAFE, "three");
            assertEquals("one\ntwo\nthree\n", a.out("read"));
            assertContains("copy in epoch 1", a.out("status"));
            assertEquals(List.of(), a.status().get("warnings"));
            assertEquals(List.of(), b.status().get("warnings"));

            assertEquals(503, code("a", "/original/prices"));
            add("b", "prices");
            add("a", "prices");
            second.waitFor(() -> code("a", "/original/prices") == 200);
            assertEquals(503, code("a", "/original"));
            assertEquals(200, code("b", "/original"), "an empty stream at the other site does not count");
            new JournalCommands(folder.resolve("a/prices")).write(SAFE, "one");
            assertEquals(503, code("b", "/original"));
            try (InputStream metrics = get("a", "/metrics").getInputStream()) {
                assertContains(
                        "venation_link_role{role=\"original\",stream=\"prices\"} 1",
                        new String(metrics.readAllBytes(), UTF_8));
            }
        }
    }

    @Test
    void shouldShowThatACopyHasStopped() throws Exception {
        final JournalCommands a = add("a", "orders");
        final JournalCommands b = add("b", "orders");
        final JournalCommands site = new JournalCommands(folder.resolve("a"));
        try (Threaded first = start("a")) {
            try (Threaded _ = start("b")) {
                first.waitFor(() -> code("a", "/original") == 200);
                a.write(SAFE, "one");
                first.waitFor(() -> site.out("list").endsWith("1 copy\n"));
                assertFalse(b.out("status").contains("can be old"));
            }
            first.waitFor(() -> site.out("list").endsWith(addresses.get("b") + " unreachable\n"));
            assertContains("the states of the sites can be old", b.out("status"));
        }
    }

    @Test
    void shouldRepairBothSitesAndThenTakeOverFromALostOne() throws Exception {
        final JournalCommands a = add("a", "orders");
        final JournalCommands b = add("b", "orders");
        try (Threaded second = start("b")) {
            try (Threaded first = start("a")) {
                first.waitFor(() -> code("a", "/original") == 200);
                a.write(SAFE, "one", "two", "three");
                for (final JournalCommands site : List.of(a, b)) {
                    site.damage(1);
                    assertContains("no damage", site.out("verify"));
                    assertEquals("one\ntwo\nthree\n", site.out("read"));
                }
            }
            second.waitFor(() -> StatusJson.sum(b.status(), Metric.LINK_CONNECTED) == 0);
            assertContains("add --force", b.error("promote"));
            assertContains("is now the original", b.out("promote --force"));
            assertContains("has not seen epoch 1", b.out("status"));
            assertContains(
                    "waiting, because no site is connected",
                    b.run(SAFE + " --timeout 6s", "four\n").err());

            try (Threaded first = start("a")) {
                first.waitFor(() -> a.out("read").endsWith("four\n")
                        && List.of().equals(b.status().get("warnings")));
                assertEquals(503, code("a", "/original"));
            }
        }
    }

    /** A request checks only some journals for a truncation, and remembers the result. */
    @Test
    void shouldNoticeATruncatedOriginalAmongManyStreams() throws Exception {
        for (int i = 0; i < 20; i++) {
            add("a", "orders-" + i).write("write --lines", "one", "two");
        }
        try (Threaded site = start("a", "")) {
            site.waitFor(() -> code("a", "/original") == 200);
            final JournalCommands damaged = new JournalCommands(folder.resolve("a/orders-13"));
            damaged.truncate(1);
            site.waitFor(() -> code("a", "/original") == 503);
            for (int i = 0; i < 5; i++) {
                assertEquals(503, code("a", "/original"));
            }
            Files.move(damaged.directory(), folder.resolve("removed"));
            site.waitFor(() -> code("a", "/original") == 200);
        }
    }

    @Test
    void shouldCreateListAndDeleteStreamsBesideAForeignDirectory() throws Exception {
        final JournalCommands notes = add("a", "notes");
        Files.writeString(notes.directory().resolve("readme"), "text");
        final JournalCommands site = new JournalCommands(folder.resolve("a"));
        final JournalCommands a = new JournalCommands(folder.resolve("a/orders"));
        final JournalCommands b =
                new JournalCommands(Files.createDirectories(folder.resolve("b")).resolve("orders"));
        try (Threaded first = start("a", "");
                Threaded _ = start("b")) {
            assertContains("this site is its original", a.out("create"));
            assertContains("has a stream already", a.error("create"));
            assertEquals(200, code("a", "/original"));
            assertEquals(1, a.run(SAFE + " --timeout 1s", "one\n").exitCode());
            assertContains("no other site copies this stream", a.out("status"));
            assertContains("orders  original in epoch 0, 0 copies, 1 warning", site.out("list"));
            assertContains("notes   error: ", site.out("list"));

            assertContains("this site copies it", b.out("create"));
            a.write(SAFE, "two");
            assertEquals(1, StatusJson.sum(a.status(), Metric.LINK_COPIES));
            assertContains("\"copies\":1", site.out("list --json").replace(" ", ""));
            for (final String name : List.of("a", "b")) {
                first.waitFor(() -> code(name, "/ready") == 200);
                assertEquals(200, code(name, "/live"));
            }

            assertContains("add --yes", b.error("delete"));
            assertContains("contains no journal", notes.error("delete --yes"));
            assertContains("contains no journal", site.error("delete --yes"));
            assertEquals("one\ntwo\n", b.out("read"));
            b.out("delete --yes");
            a.out("delete --yes");
            assertContains("does not exist", a.error("delete --yes"));
            assertEquals(List.of("notes"), List.of(site.directory().toFile().list()));

            assertContains("this site is its original", b.out("create"));
            assertEquals("", b.out("read"));
            assertEquals(List.of("notes"), List.of(site.directory().toFile().list()));
            assertEquals(List.of("orders"), List.of(folder.resolve("b").toFile().list()));
        }
    }

    @Test
    void shouldRewindOneStreamAndForgetASiteWithoutARestart() throws Exception {
        final List<JournalCommands> a = List.of(add("a", "orders"), add("a", "prices"));
        final List<JournalCommands> b = List.of(add("b", "orders"), add("b", "prices"));
        try (Threaded first = start("a");
                Threaded _ = start("b")) {
            first.waitFor(() -> code("a", "/original/orders") == 200 && code("a", "/original/prices") == 200);
            a.forEach(stream -> stream.write(SAFE, "one"));
        }
        a.forEach(stream -> stream.write(LOCAL, "lost"));
        for (final JournalCommands stream : b) {
            Files.delete(stream.directory().resolve("run/venation.lock"));
            Files.deleteIfExists(stream.directory().resolve("run/probe"));
            Files.delete(stream.directory().resolve("run")); // otherwise the command waits for a service
            stream.out("promote --force");
            stream.write(LOCAL, "two");
        }
        final JournalCommands site = new JournalCommands(folder.resolve("b"));
        final String forget = "forget " + addresses.get("a");
        try (Threaded second = start("b")) {
            try (Threaded first = start("a")) {
                first.waitFor(() -> a.getLast().out("status").contains("venation link rewind"));
                assertContains("follows epoch 1", a.getFirst().out("rewind"));
                b.getFirst().write(SAFE, "three");
                assertEquals("one\ntwo\nthree\n", a.getFirst().out("read"));
                assertEquals("lost\n", new JournalCommands(folder.resolve("a/orders/tail-1")).out("read"));
                assertEquals("one\nlost\n", a.getLast().out("read --unacknowledged"));
                assertContains("into the tail", a.getFirst().out("status"));
                assertContains("is still connected", site.error(forget));
            }
            b.getFirst().out("retain --up-to 1GB --site " + addresses.get("a"));
            second.waitFor(() -> StatusJson.sum(b.getFirst().status(), Metric.LINK_CONNECTED) == 0);
            final long watermark = watermark(b.getFirst());
            assertContains("knows the site", site.error("forget unknown"));
            assertContains("in 2 streams", site.out(forget));
            assertEquals(watermark, watermark(b.getFirst()));
            assertContains("waits for no site", b.getFirst().out("retain"));
            assertFalse(b.getFirst().out("status").contains(addresses.get("a")));
        }
    }

    private static long watermark(final JournalCommands stream) throws IOException {
        try (JournalControl control = JournalControl.open(stream.directory())) {
            return Watermark.of(control);
        }
    }

    @Test
    void shouldRestartAStreamThatTheRetentionHasOvertaken() throws Exception {
        final JournalCommands a = add("a", "orders");
        final JournalCommands b = add("b", "orders");
        final SegmentHeader header = new SegmentHeader(UUID.randomUUID(), Suite.DEFAULT, 8, 0, SegmentHeader.NO_HEAD);
        FrameJournal.create(a.directory(), header, Kernels.select(), SystemEpochClock.INSTANCE, false)
                .close();
        assertContains("no `venation link run` serves", a.error("restart"));
        try (Threaded first = start("a", " --keep 1kB")) {
            try (Threaded _ = start("b")) {
                a.write(SAFE, "one");
            }
            IntStream.range(0, 20).forEach(i -> a.write(LOCAL, "order " + i));
            try (JournalControl control = JournalControl.open(a.directory())) { // the retention needs a copy
                control.peer("c")
                        .confirm(control.durable(), control.state().epoch().id(), 1);
            }
            first.waitFor(() -> a.out("read").startsWith("order 15"));
            try (Threaded second = start("b")) {
                second.waitFor(() -> b.out("status").contains("venation link restart"));
                assertContains("without the frames 1 to 15", b.out("restart"));
                a.write(SAFE, "last");
                assertEquals("last\n", b.out("read --from 21"));
            }
        }
    }
}
