package io.venation.cli.internal.command.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.StoreFrames;
import io.venation.cli.Threaded;
import io.venation.frame.LatticeFrame;
import io.venation.transfer.TestTree;
import io.venation.transfer.TreeComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Runs {@code replicate}, {@code send} and {@code receive} with {@code --store} as processes. */
final class ObjectTransferProcessTest {
    private static final Set<String> FIELDS = Set.of(
            "peer",
            "name",
            "bytes",
            "files",
            "frames",
            "frames_shared",
            "root",
            "seconds",
            "gb_per_s",
            "frames_per_s",
            "rejected",
            "kernel",
            "chain_head",
            "sent_bytes",
            "complete",
            "failed_count",
            "ok");
    private static final Set<String> SENDER_FIELDS = Stream.concat(
                    FIELDS.stream(), Stream.of("failed", "skipped_count", "skipped"))
            .collect(Collectors.toSet());

    @TempDir
    private Path folder;

    private Path source;
    private Path store;

    @BeforeEach
    void name() {
        source = folder.resolve("source");
        store = folder.resolve("store");
    }

    private void assertHolds(final Path directory, final String root, final Path tree) throws IOException {
        final Path copy = Files.createTempDirectory(folder, "copy").resolve("copy");
        final CommandRun get = CommandRun.of("store", "get", root, copy.toString(), "--store", directory.toString());
        assertEquals(0, get.exitCode(), get.err());
        if (Files.isDirectory(tree)) {
            TreeComparison.assertSameContents(tree, copy, root);
        } else {
            assertEquals(-1, Files.mismatch(tree, copy));
        }
        final CommandRun ls = CommandRun.of("store", "ls", "--store", directory.toString());
        assertTrue(ls.out().contains(root), ls.out());
    }

    private static void assertFailure(final CommandRun outcome, final String... words) {
        assertEquals(1, outcome.exitCode(), outcome::toString);
        assertEquals(1, outcome.err().lines().count(), outcome::toString);
        for (final String word : words) {
            assertTrue(outcome.err().contains(word), outcome::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ipc", "udp"})
    void shouldReplicateIntoAStore(final String transport) throws Exception {
        new TestTree(241).grow(source);
        final String[] command = {"replicate", source.toString(), "--store", store.toString(), "--transport", transport
        };
        final CommandRun first = CommandRun.of(command);
        assertEquals(0, first.exitCode(), first::toString);
        assertEquals("", first.err());
        assertTrue(first.out().contains(" frames verified, 0 shared, "), first::toString);
        final String root = first.out().lines().toList().getLast();
        assertHolds(store, root, source);
        final CommandRun put = CommandRun.of("store", "put", source.toString(), "--store", store.toString());
        assertEquals(root, put.out().lines().toList().getLast(), "store put prints the same");
        final CommandRun second = CommandRun.of(
                "replicate", source.toString(), "--store", store.toString(), "--transport", transport, "--json");
        assertEquals(0, second.exitCode(), second::toString);
        final Map<String, Object> fields = JSON.std.mapFrom(second.out());
        assertEquals(SENDER_FIELDS, fields.keySet());
        assertEquals(root, fields.get("root"));
        assertEquals(0, fields.get("frames"));
        assertTrue((int) fields.get("frames_shared") > 0);
        assertEquals(true, fields.get("ok"));
    }

    @Test
    void shouldWriteReceiptsOfWhatIsSent() throws Exception {
        new TestTree(242).fill(source, 300_000);
        final Path receipts = folder.resolve("receipts");
        final CommandRun outcome = CommandRun.of(
                "replicate",
                source.toString(),
                "--store",
                store.toString(),
                "--receipts",
                receipts.toString(),
                "--json");
        assertEquals(0, outcome.exitCode(), outcome::toString);
        final Map<String, Object> fields = JSON.std.mapFrom(outcome.out());
        assertEquals((int) fields.get("frames") * 128L, Files.size(receipts));
        final CommandRun inspect = CommandRun.of("inspect", receipts.toString());
        assertTrue(inspect.out().contains((String) fields.get("chain_head")), inspect.out());
    }

    @Test
    void shouldTakeTheSuiteOfTheStoreOrRefuseAnother() throws Exception {
        Files.writeString(source, "bytes");
        final CommandRun put =
                CommandRun.of("store", "put", source.toString(), "--store", store.toString(), "--suite", "sha3");
        final String root = put.out().lines().toList().getLast();
        final CommandRun same = CommandRun.of("replicate", source.toString(), "--store", store.toString());
        assertEquals(0, same.exitCode(), same::toString);
        assertEquals(root, same.out().lines().toList().getLast());
        assertFailure(
                CommandRun.of("replicate", source.toString(), "--store", store.toString(), "--suite", "blake3"),
                store.toString(),
                "the store's suite is");
        final int port = FreePort.find();
        try (Threaded receive = receiveHere(port, "--store", store.toString())) {
            assertFailure(
                    CommandRun.of("send", source.toString(), "--to", "127.0.0.1:" + port),
                    "suite mismatch",
                    "the receiver's store has");
            final CommandRun sent =
                    CommandRun.of("send", source.toString(), "--to", "127.0.0.1:" + port, "--suite", "sha3");
            assertEquals(0, sent.exitCode(), sent::toString);
            assertEquals(root, sent.out().lines().toList().getLast());
            receive.interrupt();
        }
    }

    @Test
    @Tag("nightly")
    void shouldCloseANewStoreThatReceivedNothing() throws Exception {
        try (Forked receive = receive(FreePort.find(), "--store", store.toString())) {
            receive.signal("INT");
            final CommandRun outcome = receive.outcome();
            assertEquals(1, outcome.err().lines().count(), outcome::toString);
        }
        assertEquals(
                "",
                CommandRun.of("store", "verify", "--store", store.toString()).err(),
                "the store was closed");
    }

    @Test
    void shouldRefuseAStoreThatMeetsTheSource() throws Exception {
        Files.createDirectory(source);
        assertFailure(
                CommandRun.of(
                        "replicate",
                        source.toString(),
                        "--store",
                        source.resolve("store").toString()),
                "one is inside the other");
        assertFalse(Files.exists(source.resolve("store")));
    }

    @Test
    @Tag("slow")
    void shouldCarryTreesAndObjectsFromProcessToProcess() throws Exception {
        new TestTree(243).grow(source);
        Files.createDirectories(source.resolve("sub dir"));
        new TestTree(244).fill(source.resolve("sub dir/large"), 1_000_000);
        final int port = FreePort.find();
        final String to = "127.0.0.1:" + port;
        final Path other = folder.resolve("other");
        final String root;
        try (Forked receive = receive(port, "--store", store.toString(), "--json")) {
            final CommandRun sent = CommandRun.of("send", source.toString(), "--to", to, "--json");
            assertEquals(0, sent.exitCode(), sent::toString);
            final Map<String, Object> fields = JSON.std.mapFrom(sent.out());
            assertEquals(SENDER_FIELDS, fields.keySet());
            root = (String) fields.get("root");
            receive.waitFor(() -> receive.out().lines().count() == 1);
            final Map<String, Object> received = JSON.std.mapFrom(receive.out());
            assertEquals(FIELDS, received.keySet());
            for (final String name : List.of("bytes", "files", "frames", "frames_shared", "root", "chain_head", "ok")) {
                assertEquals(fields.get(name), received.get(name), name);
            }
            assertFailure(CommandRun.of("send", root, "--to", to, "--store", "nowhere"), "nowhere: no store");
            receive.interrupt();
        }
        assertHolds(store, root, source);
        try (Threaded receive = receiveHere(port, "--store", other.toString())) {
            final CommandRun part =
                    CommandRun.of("send", root + "/sub dir", "--store", store.toString(), "--to", to, "--json");
            assertEquals(0, part.exitCode(), part::toString);
            final Map<String, Object> fields = JSON.std.mapFrom(part.out());
            assertEquals(1_000_000, fields.get("bytes"));
            assertEquals(1, fields.get("files"));
            final CommandRun whole = CommandRun.of("send", root, "--store", store.toString(), "--to", to, "--json");
            assertEquals(0, whole.exitCode(), whole::toString);
            assertTrue((int) JSON.std.mapFrom(whole.out()).get("frames_shared") >= (int) fields.get("frames"));
            receive.interrupt();
        }
        assertHolds(other, root, source);
        try (Threaded receive =
                receiveHere(port, "--into", folder.resolve("files").toString())) {
            assertFailure(
                    CommandRun.of("send", root, "--store", store.toString(), "--to", to), "keeps files", "store get");
            assertFailure(
                    CommandRun.of("send", "00".repeat(32), "--store", store.toString(), "--to", to),
                    "not in the store");
            receive.interrupt();
        }
    }

    /** Frames that a killed receiver has stored are not sent to the next receiver. */
    @Test
    @Tag("nightly")
    void shouldGoOnWhereAReceiverWasKilled() throws Exception {
        final long length = 300_000_000;
        new TestTree(245).fill(source, length);
        final int port = FreePort.find();
        final String to = "127.0.0.1:" + port;
        CommandRun interrupted;
        do { // until a receiver is killed before the end
            IoUtil.delete(store.toFile(), true);
            try (Forked receive = receive(port, "--store", store.toString());
                    Forked send = Forked.start(
                            List.of(), Map.of(), "send", source.toString(), "--to", to, "--patience", "0s")) {
                receive.waitFor(() -> StoreFrames.count(store) > 0);
                receive.process().destroyForcibly().waitFor();
                interrupted = send.outcome();
            }
        } while (StoreFrames.count(store) >= length / LatticeFrame.LENGTH);
        assertFailure(interrupted, "is gone");
        final CommandRun stat = CommandRun.of("store", "stat", "--store", store.toString(), "--json");
        assertEquals(0, stat.exitCode(), stat.err());
        final int there = (int) JSON.std.mapFrom(stat.out()).get("frames");
        try (Threaded receive = receiveHere(port, "--store", store.toString())) {
            final CommandRun sent = CommandRun.of("send", source.toString(), "--to", to, "--json");
            assertEquals(0, sent.exitCode(), sent::toString);
            final Map<String, Object> fields = JSON.std.mapFrom(sent.out());
            assertTrue(there > 0 && (int) fields.get("frames") > 0, sent::toString);
            assertEquals(there, fields.get("frames_shared"));
            receive.interrupt();
            assertHolds(store, (String) fields.get("root"), source);
        }
    }

    private static Forked receive(final int port, final String... more) throws Exception {
        final Forked receive = Forked.start(List.of(), Map.of(), words(port, more));
        receive.waitFor(() -> receive.err().contains("receiving at"));
        return receive;
    }

    private static Threaded receiveHere(final int port, final String... more) throws Exception {
        return Threaded.start(words(port, more));
    }

    private static String[] words(final int port, final String... more) {
        return Stream.concat(Stream.of("receive", "--listen", "127.0.0.1:" + port), Arrays.stream(more))
                .toArray(String[]::new);
    }
}
