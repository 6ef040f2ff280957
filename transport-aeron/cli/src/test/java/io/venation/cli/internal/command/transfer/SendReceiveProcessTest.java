package io.venation.cli.internal.command.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.EndlessFile;
import io.venation.cli.Forked;
import io.venation.cli.Threaded;
import io.venation.transfer.TestTree;
import io.venation.transfer.TreeComparison;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Runs {@code venation send} and {@code receive} as two processes on one machine. */
final class SendReceiveProcessTest {
    @TempDir
    private Path folder;

    private Path source;
    private Path target;

    @BeforeEach
    void name() {
        source = folder.resolve("source");
        target = folder.resolve("target");
    }

    @ParameterizedTest
    @ValueSource(ints = {62_400, 1_440})
    @Tag("slow")
    void shouldCarryTreesFromProcessToProcess(final int mtu) throws Exception {
        final long seed = 21;
        final int port = FreePort.find();
        new TestTree(seed).grow(source);
        Files.setAttribute(source, "unix:mode", 0555);
        Files.createDirectory(target);
        Files.setAttribute(target, "unix:mode", 0750);
        try (Forked receive = receive(port, "127.0.0.1")) {
            for (int round = 1; round <= 2; round++) {
                final CommandRun sent = CommandRun.of(
                        "send", source.toString(), "--to", "127.0.0.1:" + port, "--mtu", String.valueOf(mtu), "--json");
                assertEquals(0, sent.exitCode(), sent::toString);
                assertEquals("", sent.err());
                TreeComparison.assertSame(source, target.resolve("source"), "seed=" + seed + " mtu=" + mtu);
                assertEquals(
                        0750, (int) Files.getAttribute(target, "unix:mode") & 0777, "the receiver's folder is its own");
                final int count = round;
                receive.waitFor(() -> receive.out().lines().count() == count);
                final Map<String, Object> fields = JSON.std.mapFrom(sent.out());
                final Map<String, Object> received =
                        JSON.std.mapFrom(receive.out().lines().toList().get(round - 1));
                for (final String name : List.of("bytes", "files", "frames", "rejected", "chain_head", "ok")) {
                    assertEquals(fields.get(name), received.get(name), name);
                }
            }
            receive.interrupt();
            assertEquals(1, receive.outcome().err().lines().count(), "it says where it receives, nothing else");
        }
    }

    @Test
    @Tag("nightly")
    void shouldReceiveManyShortTransfersInLittleMemory() throws Exception {
        Files.writeString(source, "short");
        final int port = FreePort.find();
        final Map<String, String> memory = Map.of("JAVA_TOOL_OPTIONS", "-Dvenation.receive.memory.limit=32m");
        final String[] arguments = {"receive", "--listen", "127.0.0.1:" + port, "--into", target.toString()};
        try (Forked receive = Forked.start(List.of(), memory, arguments)) {
            receive.waitFor(() -> receive.err().contains("receiving at"));
            for (int i = 0; i < 3; i++) {
                final CommandRun sent = CommandRun.of("send", source.toString(), "--to", "127.0.0.1:" + port);
                assertEquals(0, sent.exitCode(), () -> sent + "\n" + receive);
                final String result = ": 5 bytes in 1 file, 1 frame verified, ";
                assertTrue(sent.out().startsWith("source sent to 127.0.0.1:" + port + result), sent::toString);
                final int count = i + 1;
                receive.waitFor(() -> receive.out()
                                .lines()
                                .filter(line -> line.startsWith("source from 127.0.0.1:") && line.contains(result))
                                .count()
                        == count);
            }
        }
    }

    @Test
    void shouldKeepTwoSourcesApart() throws Exception {
        final int port = FreePort.find();
        try (Threaded receive = receiveHere(port, "127.0.0.1")) {
            for (final String site : new String[] {"siteA", "siteB"}) {
                Files.createDirectory(folder.resolve(site));
                Files.writeString(folder.resolve(site).resolve("index.html"), site);
                final CommandRun sent =
                        CommandRun.of("send", folder.resolve(site).toString(), "--to", "127.0.0.1:" + port);
                assertEquals(0, sent.exitCode(), sent::toString);
            }
            Files.createDirectories(source.resolve("siteA"));
            final String other = source.resolve("siteA").toString();
            final CommandRun refused = CommandRun.of("send", other, "--to", "127.0.0.1:" + port);
            assertEquals(1, refused.exitCode(), refused::toString);
            assertTrue(refused.err().contains("siteA is there already"), refused::toString);
            final CommandRun renamed = CommandRun.of("send", other, "--as", "ümlaut", "--to", "127.0.0.1:" + port);
            assertEquals(0, renamed.exitCode(), renamed::toString);
            final CommandRun replaced = CommandRun.of("send", other, "--overwrite", "--to", "127.0.0.1:" + port);
            assertEquals(0, replaced.exitCode(), replaced::toString);
            receive.interrupt();
        }
        for (final String site : new String[] {"siteA", "siteB"}) {
            assertEquals(site, Files.readString(target.resolve(site).resolve("index.html")));
        }
        assertTrue(Files.isDirectory(TestTree.child(target, "ümlaut".getBytes(StandardCharsets.UTF_8))));
    }

    /**
     * Kills one of two receivers with the same inbox. The other continues, and the next receiver deletes the temporary
     * files of the killed one.
     */
    @Test
    @Tag("nightly")
    void shouldRemoveWhatAKilledReceiverHasLeft() throws Exception {
        final int port = FreePort.find();
        final int otherPort = FreePort.find();
        Files.createDirectory(source);
        EndlessFile.create(source.resolve("endless"));
        try (Forked killed = receive(port, "127.0.0.1")) {
            try (Forked send = Forked.start(
                            List.of(),
                            Map.of(),
                            "send",
                            source.toString(),
                            "--to",
                            "127.0.0.1:" + port,
                            "--patience",
                            "1s");
                    Threaded other = receiveHere(otherPort, "127.0.0.1")) {
                killed.waitFor(() -> temporaries() == 1);
                other.interrupt();
                try (Threaded third = receiveHere(otherPort, "127.0.0.1")) {
                    assertEquals(1, temporaries(), "its writer lives");
                    killed.process().destroyForcibly().waitFor();
                    final CommandRun sent = send.outcome();
                    assertEquals(1, sent.exitCode(), sent::toString);
                    assertTrue(
                            sent.err().contains("did not return within 1 s: start `venation receive`"), sent::toString);
                    assertEquals(1, temporaries(), "nobody has removed it");
                    third.interrupt();
                }
            }
            try (Threaded next = receiveHere(port, "127.0.0.1")) {
                assertEquals(0, temporaries());
                try (Stream<Path> left = Files.list(target)) {
                    assertArrayEquals(new Path[] {target.resolve("source")}, left.toArray());
                }
                next.interrupt();
            }
        }
    }

    /** The sender notices the death soon. If it is mistaken on a slow machine, it only continues once more. */
    @Test
    @Tag("nightly")
    void shouldContinueAfterTheReceiverWasKilled() throws Exception {
        final int count = 50;
        Files.createDirectory(source);
        for (int i = 0; i < count; i++) {
            new TestTree(i).fill(source.resolve("file" + i), 4_000_000);
        }
        final int port = FreePort.find();
        final Path copy = target.resolve("source");
        boolean isComplete;
        do { // until a receiver is killed before the end
            IoUtil.delete(target.toFile(), true);
            try (Forked killed = receive(port, "127.0.0.1");
                    Forked send =
                            Forked.start(List.of(), Map.of(), "send", source.toString(), "--to", "127.0.0.1:" + port)) {
                killed.waitFor(() -> Files.exists(copy) && files(copy) > 0);
                killed.process().destroyForcibly().waitFor();
                final long inPlace = files(copy);
                isComplete = inPlace == count;
                if (!isComplete) {
                    try (Threaded receive = receiveHere(port, "127.0.0.1")) {
                        final CommandRun sent = send.outcome();
                        assertEquals(0, sent.exitCode(), sent::toString);
                        assertTrue(sent.out().contains(" in " + count + " files"), sent::toString);
                        receive.waitFor(() -> receive.out().contains("\"ok\":true"));
                        final String last =
                                receive.out().lines().toList().getLast(); // the rest of the old session failed
                        assertEquals(
                                count - (int) inPlace, JSON.std.mapFrom(last).get("files"));
                        receive.interrupt();
                    }
                    TreeComparison.assertSame(source, copy, "continued");
                }
            }
        } while (isComplete);
    }

    /** Counts the files that have their names. */
    private static long files(final Path directory) throws Exception {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().startsWith("file"))
                    .count();
        }
    }

    @Test
    @Tag("nightly")
    void shouldRemoveEverythingWhenReceiveIsInterrupted() throws Exception {
        final int port = FreePort.find();
        Files.createDirectory(source);
        EndlessFile.create(source.resolve("endless"));
        try (Forked receive = receive(port, "127.0.0.1");
                Forked send = Forked.start(
                        List.of(),
                        Map.of(),
                        "send",
                        source.toString(),
                        "--to",
                        "127.0.0.1:" + port,
                        "--patience",
                        "0s")) {
            receive.waitFor(() -> temporaries() == 1);
            assertEquals(1, receive.driverDirectories());
            receive.interrupt();
            assertEquals(0, temporaries());
            assertFalse(Files.exists(target.resolve("source/endless")));
            final CommandRun sent = send.outcome();
            assertEquals(1, sent.exitCode(), sent::toString);
            assertEquals(1, sent.err().lines().count(), sent::toString);
            assertEquals(0, send.driverDirectories());
        }
    }

    @Test
    @Tag("nightly")
    void shouldRemoveEverythingWhenSendIsInterrupted() throws Exception {
        final int port = FreePort.find();
        Files.createDirectory(source);
        EndlessFile.create(source.resolve("endless"));
        try (Threaded receive = receiveHere(port, "127.0.0.1");
                Forked send =
                        Forked.start(List.of(), Map.of(), "send", source.toString(), "--to", "127.0.0.1:" + port)) {
            receive.waitFor(() -> temporaries() == 1);
            send.interrupt();
            receive.waitFor(() -> temporaries() == 0);
            receive.waitFor(() -> receive.out().contains("\"ok\":false"));
            assertFalse(Files.exists(target.resolve("source/endless")));
            receive.interrupt();
        }
    }

    @Test
    @Tag("nightly")
    void shouldSayThatNobodyListens() throws Exception {
        Files.createDirectory(source);
        final long startNs = System.nanoTime();
        final CommandRun sent = CommandRun.of("send", source.toString(), "--to", "127.0.0.1:" + FreePort.find());
        assertEquals(1, sent.exitCode(), sent::toString);
        assertEquals(1, sent.err().lines().count(), sent::toString);
        assertTrue(sent.err().contains("no receiver at 127.0.0.1:"), sent::toString);
        assertTrue(
                System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(30),
                "on any machine; by a clock in hand it is ten");
    }

    @Test
    void shouldNameASuiteThatIsNotTaken() throws Exception {
        final int port = FreePort.find();
        Files.createDirectory(source);
        try (Threaded receive = receiveHere(port, "127.0.0.1", "--suite", "sha3")) {
            final CommandRun sent = CommandRun.of("send", source.toString(), "--to", "127.0.0.1:" + port);
            assertEquals(1, sent.exitCode(), sent::toString);
            assertTrue(sent.err().contains("suite mismatch"), sent::toString);
            final CommandRun right =
                    CommandRun.of("send", source.toString(), "--to", "127.0.0.1:" + port, "--suite", "sha3");
            assertEquals(0, right.exitCode(), right::toString);
            receive.interrupt();
        }
    }

    @Test
    @Tag("nightly")
    void shouldWarnWhereTheLinkLeavesLoopback() throws Exception {
        final int port = FreePort.find();
        try (Forked receive = receive(port, "0.0.0.0", "--open")) {
            assertTrue(receive.err().contains("unauthenticated"), receive.err());
        }
        final CommandRun sent = CommandRun.of("send", "/no-such-file", "--to", "192.0.2.1:" + port, "--open");
        assertEquals(1, sent.exitCode(), sent::toString);
        assertTrue(sent.err().contains("unauthenticated"), sent::toString);
    }

    @Test
    void shouldReceiveRepliesAtTheChosenPort() throws Exception {
        Files.writeString(source, "text");
        final int port = FreePort.find();
        final int receivePort = FreePort.find();
        final String[] arguments = {
            "send", source.toString(), "--to", "127.0.0.1:" + port, "--receive-port", String.valueOf(receivePort)
        };
        try (Threaded receive = receiveHere(port, "127.0.0.1")) {
            try (DatagramSocket _ = new DatagramSocket(receivePort)) {
                final CommandRun refused = CommandRun.of(arguments);
                assertEquals(1, refused.exitCode(), refused::toString);
                assertEquals(1, refused.err().lines().count(), refused::toString);
                assertTrue(refused.err().contains("--receive-port=" + receivePort + ": "), refused::toString);
            }
            final CommandRun sent = CommandRun.of(arguments);
            assertEquals(0, sent.exitCode(), sent::toString);
            receive.interrupt();
        }
    }

    @Test
    void shouldWorkOverIpVersion6() throws Exception {
        if (NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) == null) {
            return; // this machine has no such address
        }
        final int port = FreePort.find();
        Files.createDirectory(source);
        Files.writeString(source.resolve("file"), "six");
        try (Threaded receive = receiveHere(port, "[::1]")) {
            final CommandRun sent = CommandRun.of("send", source.toString(), "--to", "[::1]:" + port);
            assertEquals(0, sent.exitCode(), sent::toString);
            TreeComparison.assertSame(source, target.resolve("source"), "IPv6");
            assertTrue(receive.err().contains("receiving at [::1]:" + port), receive.err());
            receive.interrupt();
        }
    }

    private long temporaries() throws Exception {
        if (!Files.exists(target.resolve("source"))) {
            return 0;
        }
        try (Stream<Path> entries = Files.list(target.resolve("source"))) {
            return entries.filter(entry -> entry.getFileName().toString().endsWith(".part"))
                    .count();
        }
    }

    private Forked receive(final int port, final String host, final String... more) throws Exception {
        final Forked receive = Forked.start(List.of(), Map.of(), words(port, host, more));
        receive.waitFor(() -> receive.err().contains("receiving at"));
        return receive;
    }

    private Threaded receiveHere(final int port, final String host, final String... more) throws Exception {
        return Threaded.start(words(port, host, more));
    }

    private String[] words(final int port, final String host, final String... more) {
        return Stream.concat(
                        Stream.of("receive", "--listen", host + ":" + port, "--into", target.toString(), "--json"),
                        Stream.of(more))
                .toArray(String[]::new);
    }
}
