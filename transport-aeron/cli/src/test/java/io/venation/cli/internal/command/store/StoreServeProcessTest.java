package io.venation.cli.internal.command.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Polling;
import io.venation.cli.StoreFrames;
import io.venation.cli.Threaded;
import io.venation.transfer.TestTree;
import io.venation.transfer.TreeComparison;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs {@code venation store serve} and its peers as processes on one machine. */
@Timeout(180)
final class StoreServeProcessTest {
    private static final String MARK = "the bytes that will be damaged";
    private static final int LARGE = 60_000_000;
    /** Enough for two levels of nodes. */
    private static final int MEDIUM = 4_000_000;

    @TempDir
    private Path folder;

    private Path tree;
    private Path store;
    private String root;
    private final int port = FreePort.find();

    /** Creates a tree that contains a file of this length, and a store with its snapshot. */
    private void fill(final int length) throws IOException {
        tree = folder.resolve("tree");
        store = folder.resolve("store");
        new TestTree(31).grow(tree);
        Files.setAttribute(tree, "unix:mode", 0755);
        new TestTree(32).fill(tree.resolve("large"), length);
        root = create("one", MARK);
    }

    private String address() {
        return "127.0.0.1:" + port;
    }

    private Forked serve(final Path directory, final String... more) throws Exception {
        final Forked serve = Forked.start(
                List.of(),
                Map.of(),
                Stream.concat(
                                Stream.of("store", "serve", "--store", directory.toString(), "--listen", address()),
                                Stream.of(more))
                        .toArray(String[]::new));
        serve.waitFor(() -> serve.err().contains("serving"));
        return serve;
    }

    private Threaded serveHere(final Path directory) throws Exception {
        return Threaded.start("store", "serve", "--store", directory.toString(), "--listen", address());
    }

    private static Map<String, Object> json(final CommandRun run) throws IOException {
        assertEquals(0, run.exitCode(), run.err());
        assertEquals("", run.err());
        return JSON.std.mapFrom(run.out());
    }

    private CommandRun sync(final Path target, final String... more) {
        return CommandRun.of(Stream.concat(Stream.of("snapshot", "sync", address(), target.toString()), Stream.of(more))
                .toArray(String[]::new));
    }

    private void assertRestores(final Path target) throws IOException {
        final Path copy = Files.createTempDirectory(folder, "copy");
        final CommandRun restore =
                CommandRun.of("snapshot", "restore", "--store", target.toString(), "one", copy.toString());
        assertEquals(0, restore.exitCode(), restore.err());
        TreeComparison.assertSameContents(tree, copy, "restored");
        assertEquals(
                0,
                CommandRun.of("store", "verify", "--store", target.toString()).exitCode());
    }

    @Test
    void shouldGiveAReplicaAllThatARootStandsOn() throws Exception {
        fill(LARGE);
        final Path target = folder.resolve("target");
        try (Forked serve = serve(store, "--json")) {
            final Map<String, Object> first = json(sync(target, root, "--json"));
            assertEquals(1, first.get("roots_complete"));
            assertTrue((int) first.get("frames_fetched") > LARGE / 12_288, first.toString());
            assertTrue((int) first.get("round_trips") < 20, first.toString());
            assertTrue((int) first.get("wire_bytes") > LARGE, first.toString());
            assertRestores(target);

            Files.writeString(tree.resolve("small"), "other");
            assertEquals(
                    0,
                    CommandRun.of("snapshot", "create", "--store", store.toString(), "two", tree.toString())
                            .exitCode(),
                    "its writer writes beside it");
            final String second = CommandRun.of("snapshot", "list", "--store", store.toString())
                    .out()
                    .lines()
                    .filter(line -> line.endsWith(" two"))
                    .findFirst()
                    .orElseThrow()
                    .split(" ")[0];
            final Map<String, Object> change = json(sync(target, second, "--json"));
            assertEquals(3, change.get("frames_fetched"), "a file, a directory, the snapshot");

            Polling.until(() -> serve.out().lines().count() == 2);
            final Map<String, Object> served =
                    JSON.std.mapFrom(serve.out().lines().toList().getLast());
            final Map<String, Object> roots = json(sync(target, "--json"));
            assertEquals(2, roots.get("roots"));
            assertEquals(0, roots.get("frames_fetched"));
            Files.writeString(tree.resolve("small"), "yet other");
            CommandRun.of("store", "put", "--store", store.toString(), tree.toString());
            final Map<String, Object> all = json(sync(target, "--all", "--json"));
            assertEquals(2, all.get("frames_fetched"), "a file, a directory");
            assertEquals(3, all.get("roots_complete"));
            assertTrue((int) all.get("messages") <= 6, all.toString());
            assertEquals(3, served.get("frames"));
            assertEquals(true, served.get("ok"));
            serve.interrupt();
        }
    }

    /** Replies and frames arrive at one port. The second peer of the command uses it too. */
    @Test
    @Tag("nightly")
    void shouldReceiveAtTheChosenPort() throws Exception {
        fill(MEDIUM);
        final String other = FreePort.findAddress();
        final String receivePort = String.valueOf(FreePort.find());
        try (Threaded serve = serveHere(store);
                Threaded again = Threaded.start("store", "serve", "--store", store.toString(), "--listen", other)) {
            final Path target = folder.resolve("target");
            try (DatagramSocket _ = new DatagramSocket(Integer.parseInt(receivePort))) {
                final CommandRun refused = sync(target, root, "--receive-port", receivePort);
                assertTrue(refused.err().contains("--receive-port=" + receivePort + ": "), refused::toString);
            }
            final CommandRun synced = sync(target, root, "--from", other, "--receive-port", receivePort);
            assertEquals(0, synced.exitCode(), synced::toString);
            assertTrue(serve.isAlive() && again.isAlive());
        }
        assertEquals(2, sync(folder.resolve("none"), "--receive-port", "65536").exitCode());
    }

    private Forked syncUntilSomeFramesAreThere(final Path target) throws Exception {
        final Forked sync =
                Forked.start(List.of(), Map.of(), "snapshot", "sync", address(), target.toString(), root, "--json");
        Polling.until(() -> Files.exists(target) || !sync.isAlive());
        while (StoreFrames.count(target) <= 100 && sync.isAlive()) {
            Thread.sleep(1); // the copy could end during a longer pause
        }
        return sync;
    }

    @Test
    @Tag("nightly")
    void shouldGoOnAfterAReplicaWasKilled() throws Exception {
        fill(LARGE);
        final Path target = folder.resolve("target");
        try (Threaded serve = serveHere(store)) {
            try (Forked sync = syncUntilSomeFramesAreThere(target)) {
                sync.process().destroyForcibly().waitFor();
            }
            final CommandRun rest = sync(target, root, "--json"); // standard error may report a recovery
            assertEquals(0, rest.exitCode(), rest.err());
            final Map<String, Object> fields = JSON.std.mapFrom(rest.out());
            assertEquals(1, fields.get("roots_complete"));
            assertTrue((int) fields.get("frames_shared") > 100, fields.toString());
            assertRestores(target);
            assertTrue(serve.isAlive());
        }
    }

    @Test
    @Tag("nightly")
    void shouldGoOnAfterTheStoreWasKilled() throws Exception {
        fill(LARGE);
        Path target;
        CommandRun outcome;
        int round = 0;
        do { // until a command is killed before its end
            target = folder.resolve("target" + round++);
            try (Forked serve = serve(store);
                    Forked sync = syncUntilSomeFramesAreThere(target)) {
                serve.process().destroyForcibly().waitFor();
                outcome = sync.outcome();
            }
        } while (outcome.exitCode() == 0);
        assertEquals(1, outcome.exitCode(), outcome::toString);
        assertTrue(outcome.err().contains("the store at " + address() + " is gone"), outcome::toString);
        assertEquals(1, outcome.err().lines().count(), outcome::toString);
        final long there = StoreFrames.count(target);
        assertTrue(there > 100, "there=" + there);
        try (Threaded serve = serveHere(store)) {
            final Map<String, Object> rest = json(sync(target, root, "--json"));
            assertTrue((int) rest.get("frames_shared") >= there, rest.toString());
            assertRestores(target);
            assertTrue(serve.isAlive());
        }
    }

    @Test
    @Tag("nightly")
    void shouldStartAfterAWriterWasKilled() throws Exception {
        final Path small = folder.resolve("small");
        try (Forked put = Forked.start(List.of(), Map.of(), "store", "put", "--store", small.toString(), "-")) {
            final byte[] bytes = new byte[4_000_000];
            new SplittableRandom(1).nextBytes(bytes);
            put.process().getOutputStream().write(bytes); // more than a pipe holds, so the store is open afterwards
            put.process().toHandle().destroyForcibly();
            put.process().waitFor();
        }
        try (Threaded serve = serveHere(small)) {
            assertTrue(serve.isAlive());
        }
    }

    private static Map<String, Object> lastLine(final CommandRun run) throws IOException {
        assertEquals(0, run.exitCode(), run.err());
        return JSON.std.mapFrom(run.out().lines().toList().getLast());
    }

    private String create(final String name, final String text) throws IOException {
        Files.writeString(tree.resolve("small"), text);
        return CommandRun.of("snapshot", "create", "--store", store.toString(), name, tree.toString())
                .out()
                .lines()
                .toList()
                .getLast();
    }

    private static Object roots(final Path of) throws IOException {
        return lastLine(CommandRun.of("store", "stat", "--store", of.toString(), "--json"))
                .get("roots");
    }

    @Test
    @Tag("nightly")
    void shouldFollowAServedStoreThatEndsAndStartsAgain() throws Exception {
        fill(LARGE);
        final Path target = folder.resolve("target");
        try (Forked serve = serve(store)) {
            final Map<String, Object> first = lastLine(sync(target, root, "--follow", "--until-current", "--json"));
            assertEquals(
                    List.of(1, 0, 0, true),
                    Stream.of("pins", "incomplete", "restarts", "done")
                            .map(first::get)
                            .toList());
            assertTrue((int) first.get("frames_fetched") > LARGE / 12_288, first.toString());
            assertTrue((int) first.get("round_trips") < 60, first.toString());
            assertTrue((int) first.get("wire_bytes") > LARGE, first.toString());
            assertEquals(first.get("end"), first.get("sequence"));
            assertRestores(target);

            create("two", "other");
            final Map<String, Object> second = lastLine(sync(target, "--follow", "--until-current", "--json"));
            assertEquals(List.of(1, 3), List.of(second.get("pins"), second.get("frames_fetched")));
            assertTrue((int) second.get("sequence") > (int) first.get("sequence"), second.toString());

            try (Forked following = Forked.start(
                    List.of(), Map.of(), "snapshot", "sync", address(), target.toString(), "--follow", "--json")) {
                create("three", "yet other");
                Polling.until(() -> following.out().contains("\"pins\":1") || !following.isAlive());
                serve.process().destroyForcibly().waitFor();
                following.waitFor(() -> following.err().contains("the store at " + address() + " is gone"));
                create("three again", "once more");
                try (Threaded again = serveHere(store)) {
                    following.waitFor(() -> roots(target).equals(4));
                    following.interrupt();
                    assertTrue(again.isAlive());
                }
            }
        }
        final String fourth = create("four", "the last");
        try (Forked serve = serve(store)) {
            final Map<String, Object> rest = lastLine(sync(target, "--follow", "--until-current", "--json"));
            assertEquals(
                    List.of(1, 3, 0),
                    Stream.of("pins", "frames_fetched", "restarts")
                            .map(rest::get)
                            .toList());
            assertEquals(
                    0,
                    CommandRun.of("store", "rm", "--store", store.toString(), fourth)
                            .exitCode());
            assertEquals(
                    1,
                    lastLine(sync(target, "--follow", "--until-current", "--mirror", "--json"))
                            .get("unpins"));
            final CommandRun none = sync(target, "0".repeat(64), "--follow");
            assertEquals(1, none.exitCode());
            assertTrue(serve.isAlive());
        }
        assertEquals(4, roots(target));
        assertEquals(
                0,
                CommandRun.of("store", "verify", "--store", target.toString()).exitCode());
    }

    /** The file of host names is a pipe for one lookup. So the test knows that this lookup has failed. */
    @Test
    @Tag("nightly")
    void shouldFollowAfterAFailedLookupOfTheHost() throws Exception {
        fill(MEDIUM);
        final String names = "127.0.0.1 localhost source.example\n";
        final Path hosts = Files.writeString(folder.resolve("hosts"), names);
        final Path pipe = folder.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        final Path security = Files.writeString(
                folder.resolve("security"), "networkaddress.cache.ttl=0\nnetworkaddress.cache.negative.ttl=0\n");
        try (Forked serve = serve(store);
                Forked following = Forked.start(
                        List.of(),
                        Map.of(
                                "JAVA_TOOL_OPTIONS",
                                "-Djdk.net.hosts.file=" + hosts + " -Djava.security.properties=" + security),
                        "snapshot",
                        "sync",
                        "source.example:" + port,
                        "--open",
                        folder.resolve("target").toString(),
                        "--follow",
                        "--json")) {
            following.waitFor(() -> following.out().contains("\"pins\":1"));
            serve.process().destroyForcibly().waitFor();
            following.waitFor(() -> following.err().contains("connects again"));
            Files.move(pipe, hosts, StandardCopyOption.ATOMIC_MOVE);
            try (OutputStream _ = Files.newOutputStream(hosts, StandardOpenOption.WRITE)) { // waits for a lookup
                Files.move(Files.writeString(pipe, names), hosts, StandardCopyOption.ATOMIC_MOVE);
            }
            final Path file = Files.writeString(folder.resolve("later"), "later");
            assertEquals(
                    0,
                    CommandRun.of("store", "put", "--store", store.toString(), file.toString())
                            .exitCode());
            try (Threaded _ = serveHere(store)) {
                following.waitFor(() -> roots(folder.resolve("target")).equals(2));
            }
        }
    }

    /** With --mirror, the target would otherwise lose all roots that the other store lacks. */
    @Test
    @Tag("nightly")
    void shouldNotFollowAnotherStoreAfterALostConnection() throws Exception {
        fill(MEDIUM);
        final Path target = folder.resolve("target");
        final Path other = folder.resolve("other");
        final Path file = Files.writeString(folder.resolve("file"), "other");
        assertEquals(
                0,
                CommandRun.of("store", "put", "--store", other.toString(), file.toString())
                        .exitCode());
        try (Forked serve = serve(store);
                Forked following = Forked.start(
                        List.of(),
                        Map.of(),
                        "snapshot",
                        "sync",
                        address(),
                        target.toString(),
                        "--follow",
                        "--mirror",
                        "--json")) {
            following.waitFor(() -> following.out().contains("\"pins\":1"));
            serve.process().destroyForcibly().waitFor();
            following.waitFor(() -> following.err().contains("connects again"));
            try (Threaded again = serveHere(other)) {
                following.waitFor(() -> following.err().contains("another store is served there now"));
                assertTrue(again.isAlive());
            }
            assertEquals(1, following.process().waitFor());
        }
        final CommandRun restarted = CommandRun.of(
                "snapshot", "sync", other.toString(), target.toString(), "--follow", "--until-current", "--mirror");
        assertTrue(restarted.err().contains("TARGET has never followed this store"), restarted::toString);
        assertEquals(1, roots(target));
    }

    /** Flips a bit in the frame that contains the mark. */
    private static void damage(final Path directory) throws IOException {
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(directory, "segment-*")) {
            for (final Path segment : segments) {
                final byte[] bytes = Files.readAllBytes(segment);
                final int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(MARK);
                if (at >= 0) {
                    bytes[at] ^= 1;
                    Files.write(segment, bytes);
                    return;
                }
            }
        }
        throw new AssertionError("no segment holds the mark");
    }

    @Test
    @Tag("nightly")
    void shouldAskAnotherWhereOneIsDamagedAndRepairIt() throws Exception {
        fill(MEDIUM);
        final Path good = folder.resolve("good");
        assertEquals(
                0,
                CommandRun.of("snapshot", "sync", store.toString(), good.toString())
                        .exitCode());
        damage(store);
        final Path target = folder.resolve("target");
        try (Threaded serve = serveHere(store)) {
            final CommandRun alone = sync(target, root);
            assertEquals(1, alone.exitCode());
            assertTrue(alone.err().contains(": damaged in " + address()), alone.err());
            assertTrue(alone.err().contains(": missing"), alone.err());
            assertTrue(alone.out().startsWith("0 of 1 roots complete"), alone.out());
            Polling.until(() -> serve.err().contains(": damaged in " + store));
            final CommandRun both = sync(target, root, "--from", good.toString(), "--json");
            assertEquals(0, both.exitCode(), both.err());
            final Map<String, Object> fields = JSON.std.mapFrom(both.out());
            assertEquals(1, fields.get("frames_fetched"));
            assertEquals(1, fields.get("rejected"));
            assertRestores(target);
        }
        try (Threaded serve = serveHere(good)) {
            final CommandRun verify =
                    CommandRun.of("store", "verify", "--store", store.toString(), "--repair-from", address(), "--json");
            assertEquals(0, verify.exitCode(), verify.err());
            assertTrue(verify.err().contains("damaged, repaired"), verify.err());
            final Map<String, Object> fields = JSON.std.mapFrom(verify.out());
            assertEquals(1, fields.get("repaired"));
            assertEquals(List.of(), fields.get("damaged"));
            assertTrue(serve.isAlive());
        }
        assertRestores(store);
        damage(store);
        assertEquals(
                1, CommandRun.of("store", "verify", "--store", store.toString()).exitCode(), "the frame is lost");
        final CommandRun found =
                CommandRun.of("store", "verify", "--store", store.toString(), "--repair-from", good.toString());
        assertEquals(0, found.exitCode(), found.err());
        assertTrue(found.out().contains("1 repaired, 0 damaged"), found.out());
        assertRestores(store);
    }

    @Test
    @Tag("nightly")
    void shouldEndARepairThatIsInterrupted() throws Exception {
        fill(LARGE);
        final Path copy = folder.resolve("copy");
        assertEquals(
                0,
                CommandRun.of("snapshot", "sync", store.toString(), copy.toString())
                        .exitCode());
        try (Threaded serve = serveHere(store);
                Forked verify = Forked.start( // for a minute
                        List.of(),
                        Map.of(),
                        "store",
                        "verify",
                        "--store",
                        copy.toString(),
                        "--rate",
                        "1",
                        "--repair-from",
                        address())) {
            final String holder = "pid " + verify.process().pid() + " ";
            Polling.until(() -> Files.readString(copy.resolve("venation.lock")).contains(holder) || !verify.isAlive());
            verify.interrupt();
            assertTrue(serve.isAlive());
        }
        final CommandRun whole = CommandRun.of("store", "verify", "--store", copy.toString());
        assertEquals(0, whole.exitCode(), whole.err());
        assertEquals("", whole.err(), "it was closed, there is nothing to recover");
    }

    @Test
    @Tag("nightly")
    void shouldTellADirectoryFromAPeer() throws Exception {
        fill(MEDIUM);
        final CommandRun none = sync(folder.resolve("target"), root);
        assertEquals(1, none.exitCode());
        assertTrue(none.err().contains("no store at " + address()), none.err());
        assertFalse(Files.exists(folder.resolve("target")));
        try (Forked serve = Forked.start(
                List.of(),
                Map.of(),
                "store",
                "serve",
                "--store",
                store.toString(),
                "--listen",
                "0.0.0.0:" + port,
                "--open")) {
            Polling.until(() -> serve.err().contains("serving"));
            assertTrue(serve.err().contains("unauthenticated: anyone who reaches the port can read"), serve.err());
        }
        final CommandRun nowhere = CommandRun.of("store", "serve", "--store", tree.toString());
        assertEquals(1, nowhere.exitCode());
        assertTrue(nowhere.err().contains("no store"), nowhere.err());
        assertEquals(
                2,
                CommandRun.of("store", "serve", "--store", store.toString(), "--peers", "0")
                        .exitCode());
        assertTrue(CommandRun.of("snapshot", "sync", "--help").out().contains("HOST:PORT"));
    }

    @Test
    @Tag("nightly")
    void shouldStillWantItsSnapshotAfterALostConnection() throws Exception {
        fill(MEDIUM);
        final Path target = folder.resolve("target");
        final String two = create("two", "other");
        damage(store); // only "one" contains the mark
        try (Forked serve = serve(store)) {
            lastLine(sync(target, two, "--follow", "--until-current", "--json"));
            try (Forked following = Forked.start(
                    List.of(), Map.of(), "snapshot", "sync", address(), target.toString(), root, "--follow")) {
                following.waitFor(() -> following.err().contains(": incomplete"));
                serve.process().destroyForcibly().waitFor();
                following.waitFor(() -> following.err().contains("connects again"));
                try (Threaded again = serveHere(store)) {
                    following.waitFor(() -> following.err().split(": incomplete").length > 2);
                    assertTrue(again.isAlive());
                }
            }
        }
    }
}
