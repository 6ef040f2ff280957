package io.venation.cli.internal.command.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Polling;
import io.venation.cli.Threaded;
import io.venation.cli.internal.text.StatusJson;
import io.venation.host.DistributedCAM;
import io.venation.host.UncheckedNames;
import io.venation.metrics.Metric;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Uses the store of a network with one node. */
@Timeout(180)
final class NetworkStoreCommandTest {
    private static final int PORT_COUNT = 5;

    @TempDir
    private Path folder;

    /** The page has the port after those of the node. */
    private final int port = FreePort.find(PORT_COUNT + 1);

    private final String address = "127.0.0.1:" + port;

    private String path(final String name) {
        return folder.resolve(name).toString();
    }

    private CommandRun run(final String user, final String... words) {
        final List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--store", address, "--dir", path(user)));
        return CommandRun.of(all.toArray(String[]::new));
    }

    private String succeed(final String... words) {
        final CommandRun run = run("node", words);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private static void assertFails(final String message, final CommandRun run) {
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains(message), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
    }

    private Threaded start(final String... options) throws Exception {
        final List<String> words =
                new ArrayList<>(List.of("node", "start", "--dir", path("node"), "--listen", address));
        words.addAll(List.of("--page", String.valueOf(port + PORT_COUNT), "--store"));
        words.addAll(List.of(options));
        final Threaded node = Threaded.start(words.toArray(String[]::new));
        node.waitFor(() -> node.err().contains(" runs at " + address));
        return node;
    }

    @Test
    @Tag("nightly")
    void shouldReplaceASnapshotWithAnIncompleteOne() throws Exception {
        final Path source = Files.createDirectory(folder.resolve("source"));
        Files.writeString(source.resolve("a.txt"), "old");
        try (Threaded _ = start()) {
            succeed("snapshot", "create", "site", path("source"));
            Files.writeString(source.resolve("a.txt"), "new");
            Files.createFile(source.resolve(".venation-notes"));
            final CommandRun run = run("node", "snapshot", "create", "site", path("source"), "--replace");
            assertEquals(3, run.exitCode(), run::toString);
            assertTrue(succeed("snapshot", "list").endsWith("site (incomplete: lacks 1 entry)\n"));
            assertEquals("new", succeed("store", "cat", "site/a.txt"));
            assertTrue(succeed("store", "ls").contains(" directory"), "the old contents");
        }
    }

    @Test
    @Tag("slow")
    void shouldUseANodeLikeADirectory() throws Exception {
        final Path source = Files.createDirectories(folder.resolve("source/inner"));
        Files.writeString(source.resolve("a.txt"), "text");
        Files.write(source.resolve("large"), new byte[100_000]);
        try (Threaded node = start()) {
            final String root =
                    succeed("store", "put", path("source")).lines().toList().getLast();
            assertEquals(
                    root,
                    succeed("store", "put", path("source")).lines().toList().getLast());
            assertTrue(succeed("store", "ls").contains(" directory"));
            assertEquals("text", succeed("store", "cat", root + "/inner/a.txt"));
            succeed("store", "get", root, path("copy"));
            assertEquals(100_000, Files.size(folder.resolve("copy/inner/large")));
            node.waitFor(() -> status().contains("fewer than 3 nodes")); // at the start, the store has no status
            showStatus();
            succeed("snapshot", "create", "site", "--root", root);
            assertFails("site", run("node", "snapshot", "create", "site", path("source")));
            assertTrue(succeed("snapshot", "list").contains("site"));
            assertTrue(page("site", "/inner/a.txt").endsWith("\r\n\r\ntext"));
            assertTrue(page("other", "/").startsWith("HTTP/1.1 404"));
            copyAsTheListingTells();
            syncBothWays();
            final long before = kept();
            succeed("store", "rm", root);
            assertEquals(before, kept(), "the snapshot needs all frames");
            succeed("snapshot", "rm", "site");
            assertEquals(0, kept());
            assertEquals("0 frames, 0 roots, 0 damaged\n", succeed("store", "verify"));
            removeALostSnapshot();
            refuseStrangers();
            protectNames();
        }
        assertFails("frames of a network", CommandRun.of("store", "sweep", "--store", path("node/frames")));
        final Path link = Files.createSymbolicLink(Path.of(path("link")), Path.of(path("node/frames")));
        assertFails("frames of a network", CommandRun.of("store", "sweep", "--store", link.toString()));
        assertFails("", run("node", "store", "ls"));
    }

    /** A read of the current state is a command of the ledger, so it raises the height. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAskTheLedgerForEachNameUnlessNamesMayBeStale(final boolean isStale) throws Exception {
        final int requestCount = 20;
        final Path file = Files.createDirectory(folder.resolve("source")).resolve("a.txt");
        try (Threaded node = isStale ? start("--stale-names") : start()) {
            for (final String text : List.of("old", "new")) {
                Files.writeString(file, text);
                succeed("snapshot", "create", "site", path("source"), "--replace");
                if (isStale) {
                    node.waitFor(() -> page("site", "/a.txt").endsWith(text));
                }
                assertTrue(page("site", "/a.txt").endsWith(text));
            }
            final int before = height();
            for (int i = 0; i < requestCount; i++) {
                assertTrue(page("site", "/a.txt").endsWith("new"));
            }
            final int commandCount = height() - before;
            assertEquals(isStale, commandCount < requestCount, commandCount + " commands");
        }
    }

    private int height() throws IOException {
        final CommandRun put = CommandRun.of("ledger", "put", "key", "value", "--json", "--dir", path("node"));
        return (int) JSON.std.mapFrom(put.out()).get("height");
    }

    @Test
    void shouldRejectAWrongNumberOfCopies() {
        assertMisused("must be from 1 to 7", "--store", "--copies", "0");
        assertMisused("must be from 1 to 7", "--store", "--copies", "8");
    }

    private void assertMisused(final String message, final String... options) {
        final List<String> all = new ArrayList<>(List.of("node", "start", "--dir", path("node"), "--listen", address));
        all.addAll(List.of(options));
        final CommandRun run = CommandRun.of(all.toArray(String[]::new));
        assertEquals(2, run.exitCode(), run::toString);
        assertTrue(run.err().contains(message), run::toString);
    }

    /** Runs the commands in a listing, with a change of the files between them. */
    private void copyAsTheListingTells() throws IOException {
        final Matcher command = Pattern.compile("venation (.*?)(?:</pre>)?\n").matcher(page("site", "/?source"));
        for (int i = 0; i < 2; i++) {
            assertTrue(command.find());
            final CommandRun run = CommandRun.of(command.group(1)
                    .replace(" site ", " " + path("fork") + " ")
                    .replaceAll("'|&#39;", "")
                    .split(" "));
            assertEquals(0, run.exitCode(), run::toString);
            Files.writeString(folder.resolve("fork/inner/a.txt"), "changed");
        }

        assertTrue(succeed("snapshot", "diff", "site", "NAME").contains("inner/a.txt"));
        assertTrue(succeed("store", "stat").contains("roots"));
        succeed("snapshot", "restore", "NAME", path("restored"));
        assertEquals("changed", Files.readString(folder.resolve("restored/inner/a.txt")));
        succeed("snapshot", "rm", "NAME");
    }

    private CommandRun sync(final String... words) {
        final List<String> all = new ArrayList<>(List.of("snapshot", "sync", "--dir", path("node")));
        all.addAll(List.of(words));
        return CommandRun.of(all.toArray(String[]::new));
    }

    /** Copies a snapshot to a directory, and another one to the network. */
    private void syncBothWays() throws Exception {
        final CommandRun saved = sync(address, path("backup"), "site", "--network");
        assertEquals(0, saved.exitCode(), saved::toString);
        assertEquals(
                "text",
                CommandRun.of("store", "cat", "site/inner/a.txt", "--store", path("backup"))
                        .out());

        final byte[] contents = new byte[4_000_000]; // two levels of nodes
        new Random(1).nextBytes(contents);
        Files.write(folder.resolve("new"), contents);
        assertEquals(
                0,
                CommandRun.of("snapshot", "create", "new", path("new"), "--store", path("backup"))
                        .exitCode());
        final CommandRun published = Forked.run( // as a path, the address would be inside the source
                List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", path("backup")),
                Map.of(),
                "snapshot",
                "sync",
                ".",
                address,
                "--dir",
                path("node"));
        assertEquals(0, published.exitCode(), published::toString);
        succeed("store", "get", "new", path("new-copy"));
        assertEquals(-1, Files.mismatch(folder.resolve("new"), folder.resolve("new-copy")));

        assertEquals(
                0,
                CommandRun.of("snapshot", "create", "new", path("source"), "--replace", "--store", path("backup"))
                        .exitCode());
        assertFails("there is a snapshot of that name", sync(path("backup"), address, "new"));
        assertEquals(2, sync(path("backup"), address, "--follow").exitCode());
        succeed("snapshot", "rm", "new");
    }

    private String status() {
        return CommandRun.of("node", "status", "--dir", path("node")).out();
    }

    /** The only node has the only copy of each frame. */
    private void showStatus() throws Exception {
        final Map<String, Object> status;
        try (InputStream body = URI.create("http://127.0.0.1:" + (port + PORT_COUNT) + "/status")
                .toURL()
                .openStream()) {
            status = JSON.std.mapFrom(body);
        }
        final int frames = (int) StatusJson.sum(status, Metric.STORE_FRAMES);
        final Map<?, ?> store = (Map<?, ?>) status.get("store");
        assertEquals(frames, store.get("frames"));
        assertEquals(frames, store.get("incomplete_frames"));
        assertEquals(48, ((List<?>) store.get("shards")).size());
        final Map<?, ?> shard = (Map<?, ?>) ((List<?>) store.get("shards")).get(47);
        assertEquals(List.of(List.of(47 * 256, 12_287)), shard.get("slots"));
        assertEquals(List.of(status.get("node")), shard.get("holders"));
        final Map<?, ?> member = (Map<?, ?>) ((List<?>) status.get("nodes")).getFirst();
        assertEquals(frames * 12_288, member.get("stored_bytes"));
        final String text = status();
        assertTrue(text.contains("\nstore: " + frames + " of " + frames + " frames are on fewer than 3 nodes\n"), text);
        assertTrue(text.contains("\nstore: only 1 node stores frames. For 3 copies, start others: "), text);
    }

    /** No other node has the frame. */
    @Test
    @Tag("nightly")
    void shouldNameAFileWithoutAnUndamagedCopy() throws Exception {
        final Path source = Files.createDirectories(folder.resolve("source"));
        Files.writeString(source.resolve("whole"), "text");
        Files.writeString(source.resolve("damaged"), "x".repeat(20_000));
        try (Threaded node = start()) {
            succeed("snapshot", "create", "site", source.toString());
            assertEquals(
                    true, JSON.std.mapFrom(succeed("store", "verify", "--json")).get("ok"));
            node.interrupt();
        }
        try (RandomAccessFile segment = new RandomAccessFile(path("node/frames/segment-00000000"), "rw")) {
            final byte[] bytes = new byte[1 << 20];
            segment.readFully(bytes);
            segment.seek(new String(bytes, StandardCharsets.ISO_8859_1).indexOf("x".repeat(1_000)));
            segment.write('y');
        }
        try (Threaded _ = start()) {
            final CommandRun verified = run("node", "store", "verify");
            assertEquals(1, verified.exitCode(), verified::toString);
            assertTrue(verified.err().contains("snapshot site: damaged: damaged\n"), verified::toString);
            assertFalse(verified.err().contains("whole"), verified::toString);
            assertTrue(verified.out().endsWith(" 1 damaged\n"), verified::toString);
        }
    }

    private long kept() throws IOException {
        return ((Number) JSON.std.mapFrom(succeed("store", "sweep", "--json")).get("kept")).longValue();
    }

    /** Another machine needs a permission of the node for each kind of command. */
    private void refuseStrangers() throws IOException {
        trust("user", "node", "");
        assertFails("does not allow", run("user", "store", "ls"));
        trust("node", "user", "store-read");
        assertEquals(0, run("user", "store", "ls").exitCode());
        assertFails("does not allow", run("user", "store", "put", path("source")));
        trust("node", "user", "store-read,store-write");
        final CommandRun put = run("user", "store", "put", path("source"));
        assertEquals(0, put.exitCode(), put::toString);
        assertFails("does not allow", run("user", "store", "sweep"));
    }

    /** Returns the answer of the node to a browser. */
    private String page(final String site, final String path) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port + PORT_COUNT)) {
            socket.setSoTimeout(60_000); // JUnit cannot interrupt a read
            final String request = "GET " + path + " HTTP/1.1\r\nHost: " + site + ".localhost:" + socket.getPort()
                    + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    /** The node and the user can both write, but have different keys. */
    private void protectNames() throws Exception {
        succeed("snapshot", "create", "site", path("source"));
        final String belongs = "site belongs to node (" + id("node") + ")";
        assertFails(belongs, run("user", "snapshot", "create", "site", path("source/inner")));
        assertFails(belongs, run("user", "snapshot", "create", "site", path("source/inner"), "--replace"));
        assertFails(belongs, run("user", "snapshot", "rm", "site"));
        succeed("store", "sweep");
        assertEquals("text", succeed("store", "cat", "site/inner/a.txt"));
        succeed("snapshot", "create", "site", path("source/inner"), "--replace");
        assertEquals("text", succeed("store", "cat", "site/a.txt"));
        succeed("snapshot", "rm", "site");
        final CommandRun taken = run("user", "snapshot", "create", "site", path("source"));
        assertEquals(0, taken.exitCode(), taken::toString);
        assertFails("site belongs to user (", run("node", "snapshot", "rm", "site"));
        final CommandRun removed = CommandRun.of("node", "remove", id("user"), "--dir", path("node"));
        assertEquals(0, removed.exitCode(), removed::toString);
        // the ledger applies the removal of the user later
        Polling.until(() -> run("node", "snapshot", "rm", "site").exitCode() == 0);
        assertEquals("", succeed("snapshot", "list"));
    }

    private void removeALostSnapshot() throws IOException {
        final KeyDirectory keys = new KeyDirectory(folder.resolve("node/keys"), new char[0]);
        final NodeId self = keys.key().id();
        keys.trustMembers(() -> List.of(TrustedNode.unnamed(self, List.of(), "")));
        UncheckedNames.assign(address, keys, "lost", new Digest(5, 6, 7, 8));
        assertEquals("", succeed("snapshot", "list"));
        succeed("snapshot", "rm", "lost");
        assertEquals(0, kept());

        succeed("snapshot", "create", "site", path("source"));
        final Digest site;
        try (DistributedCAM cam = DistributedCAM.connect(address, null, keys)) {
            site = cam.names().orElseThrow().get("site");
        }
        UncheckedNames.assign(address, keys, "trap", site);
        assertFails("no snapshot or root", run("node", "snapshot", "rm", "trap"));
        succeed("snapshot", "rm", "site");
        succeed("snapshot", "rm", "trap");
    }

    private String id(final String user) throws IOException {
        return new KeyDirectory(folder.resolve(user + "/keys"), new char[0])
                .key()
                .id()
                .toString();
    }

    private void trust(final String directory, final String other, final String permissions) throws IOException {
        final List<String> words =
                new ArrayList<>(List.of("keys", "trust", other, id(other), "--keys", path(directory + "/keys")));
        if (!permissions.isEmpty()) {
            words.addAll(List.of("--allow", permissions));
        }
        final CommandRun trusted = CommandRun.of(words.toArray(String[]::new));
        assertEquals(0, trusted.exitCode(), trusted::toString);
    }
}
