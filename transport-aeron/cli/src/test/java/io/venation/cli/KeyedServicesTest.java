package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.SegmentFiles;
import java.io.RandomAccessFile;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Serves a store and a stream to nodes with different permissions. */
@Timeout(180)
final class KeyedServicesTest {
    @TempDir
    private Path folder;

    private final int port = FreePort.find();
    private final String address = "127.0.0.1:" + port;
    private TestNode server;
    private TestNode client;
    private TestNode guest;

    @BeforeEach
    void makeKeys() throws Exception {
        server = new TestNode(folder.resolve("server"));
        client = new TestNode(folder.resolve("client"));
        guest = new TestNode(folder.resolve("guest"));
        server.trust("site-b", client, "--allow", "store-read,read:orders");
        server.trust("guest", guest);
        client.trust("site-a", server, "--at", address);
        guest.trust("site-a", server, "--at", "127.0.0.1:1");
    }

    private String path(final String name) {
        return folder.resolve(name).toString();
    }

    @Test
    void shouldServeAStoreToNodesThatMayReadIt() throws Exception {
        final String file = Files.writeString(folder.resolve("file"), "text").toString();
        final CommandRun stored = CommandRun.of("store", "put", file, "--store", path("store"));
        assertEquals(0, stored.exitCode(), stored::toString);
        try (Threaded serve = server.serve("store", "serve", "--store", path("store"), "--listen", address)) {
            serve.waitFor(() -> serve.err().contains(" to 2 trusted nodes until interrupted"));
            final CommandRun synced = client.run("snapshot", "sync", "site-a", path("copy"));
            assertEquals(0, synced.exitCode(), synced::toString);
            assertTrue(synced.out().startsWith("1 of 1 roots complete"), synced::toString);
            assertTrue(synced.out().contains(" s, over "), synced::toString);
            final CommandRun overTcp =
                    client.run("snapshot", "sync", "site-a", path("copy"), "--tcp", "always", "--json");
            assertTrue(
                    overTcp.out()
                            .matches(
                                    "(?s).*\"network_paths\": ?\\[\\{\"source\": ?\"site-a\", ?\"transport\": ?\"tcp\".*"),
                    overTcp::toString);
            final CommandRun refused = guest.run("snapshot", "sync", "site-a:" + port, path("none"));
            assertEquals(1, refused.exitCode(), refused::toString);
            assertTrue(refused.err().contains("not allowed"), refused::toString);
            final CommandRun withRoot = guest.run("snapshot", "sync", "site-a:" + port, path("none"), "0".repeat(64));
            assertTrue(withRoot.exitCode() == 1 && withRoot.err().contains("not allowed"), withRoot::toString);
            serve.waitFor(
                    () -> serve.out().contains("venation keys trust guest " + guest.id() + " --allow store-read"));
            serve.interrupt();
        }
    }

    @Test
    @Tag("nightly")
    void shouldNameThePathOfATransfer() throws Exception {
        final String file = Files.writeString(folder.resolve("file"), "text").toString();
        server.trust("site-b", client, "--allow", "send:" + path("inbox"));
        try (Threaded receive = server.serve("receive", "--into", path("inbox"), "--listen", address, "--json")) {
            receive.waitFor(() -> receive.err().contains("until interrupted"));
            final CommandRun sent = client.run("send", file, "--to", "site-a", "--tcp", "always");
            assertTrue(sent.out().contains(", over TCP"), sent::toString);
            receive.waitFor(() -> receive.out().contains("chain_head"));
            assertTrue(receive.out().matches("(?s).*\"network_path\": ?\\{\"transport\": ?\"tcp\".*"), receive.out());
            receive.interrupt();
        }
    }

    private void write(final String text) {
        final CommandRun written = CommandRun.withInput(
                text.getBytes(StandardCharsets.UTF_8),
                "link",
                "write",
                path("orders"),
                "--acknowledge",
                "replicated=1");
        assertEquals(0, written.exitCode(), written::toString);
    }

    @Test
    @Tag("slow")
    void shouldKeepAStreamIfKeysChangeAndIfTheSourceIsKilled() throws Exception {
        try (Threaded sink = client.serve("link", "sink", "site-a", path("copy"))) {
            try (Forked source = server.start("link", "source", path("orders"), "--listen", address)) {
                source.waitFor(() -> source.err().contains(" to 2 trusted nodes until interrupted"));
                write("first");
                final CommandRun status = CommandRun.of("link", "status", path("orders"));
                assertTrue(status.out().matches("(?s).*\nsite-b +streaming .*, over (UDP|TCP).*"), status::toString);
                source.waitFor(() -> source.err().contains("sink site-b: connected, over "));
                assertTrue(sink.err().contains("continuing at frame 0, over "), sink.err());

                client.keys("rotate"); // the running session gets new keys
                source.waitFor(() -> server.keys("list").out().contains("site-b " + client.id()));
                write("second");
                assertEquals(1, sink.err().split("connected to", -1).length - 1, "still the same session");
                source.process().destroyForcibly().waitFor();
            }
            try (Threaded source = source()) {
                write("third");
                assertEquals(
                        "firstsecondthird",
                        CommandRun.of("link", "read", path("copy")).out());
                source.interrupt();
            }
            sink.interrupt();
        }
    }

    @Test
    @Tag("slow")
    void shouldProveAMessageAndRepairTheLastFrameForTheNextWriter() throws Exception {
        final byte[] lines = {'a', '\n', 'b', 'c', '\n'};
        final String[] write = {"link", "write", path("orders"), "--lines", "--acknowledge", "replicated=1"};
        try (Threaded source = source();
                Threaded sink = client.serve("link", "sink", "site-a", path("copy"))) {
            assertEquals(0, CommandRun.withInput(lines, write).exitCode());
            sink.waitFor(() -> CommandRun.of("link", "prove", path("copy"), "1", "--disclose")
                            .exitCode()
                    == 0);
            final CommandRun inspected = CommandRun.withInput(
                    CommandRun.of("link", "prove", path("copy"), "1", "--disclose")
                            .outBytes(),
                    "inspect",
                    "-");
            assertTrue(inspected.out().matches("(?s)message 1 of stream \\S+: 2 bytes.*"), inspected::toString);

            try (JournalControl control = JournalControl.open(folder.resolve("orders"))) {
                final FrameLocation last = FrameLocation.of(folder.resolve("orders"), control.written() - 1);
                try (RandomAccessFile file = new RandomAccessFile(last.file().toFile(), "rw")) {
                    file.seek(last.payloadOffset());
                    file.write(0);
                }
            }
            source.waitFor(() -> CommandRun.withInput(lines, write).exitCode() == 0);
            assertEquals(
                    "a\nbc\na\nbc\n",
                    CommandRun.of("link", "read", path("orders")).out());
        }
    }

    /** Returns whether a journal proves that both nodes have the first frame on disk. */
    private boolean isProven(final String journal) throws Exception {
        final CommandRun proof = CommandRun.of("link", "prove", path(journal), "0", "--json");
        if (proof.exitCode() != 0) {
            assertTrue(proof.err().contains("no node has signed frame 0"), proof::toString);
            return false;
        }
        final String base64 = proof.out().replaceAll("(?s).*\"proof\":\"([^\"]*)\".*", "$1");
        final CommandRun inspected = CommandRun.withInput(Base64.getDecoder().decode(base64), "inspect", "-");
        assertEquals(0, inspected.exitCode(), inspected::toString);
        assertTrue(inspected.out().startsWith("frame 0 of stream "), inspected::toString);
        return inspected.out().contains("on disk at node " + server.id() + ", signed 20")
                && inspected.out().contains("on disk at node " + client.id() + ", signed 20");
    }

    @Test
    @Tag("slow")
    void shouldProveAtBothSitesWhatBothHaveOnDisk() throws Exception {
        try (Threaded sink = client.serve("link", "sink", "site-a", path("copy"));
                Threaded source = source()) {
            write("first");
            source.waitFor(() -> isProven("orders"));
            sink.waitFor(() -> isProven("copy"));
            sink.interrupt();
            source.interrupt();
        }
    }

    /** As if the disk of the source was full. */
    @Test
    @Tag("slow")
    void shouldCopyAStreamWhoseSignaturesCannotBeWritten() throws Exception {
        try (Threaded source = source()) {
            Files.createDirectory(SegmentFiles.headsPath(folder.resolve("orders"), 0));
            try (Threaded sink = client.serve("link", "sink", "site-a", path("copy"))) {
                write("first");
                sink.waitFor(() -> CommandRun.of("link", "prove", path("copy"), "0", "--json")
                                .exitCode()
                        == 0);
                write("second");
                assertEquals(1, sink.err().split("connected to", -1).length - 1, sink.err());
                sink.interrupt();
            }
            assertTrue(source.err().contains("orders: a signature cannot be created, read or stored: "), source.err());
            source.interrupt();
        }
    }

    private Threaded source() throws Exception {
        final Threaded source = server.serve("link", "source", path("orders"), "--listen", address);
        source.waitFor(() -> source.err().contains(" to 2 trusted nodes until interrupted"));
        return source;
    }

    @Test
    @Tag("slow")
    void shouldShowHowManyDatagramsWereRefused() throws Exception {
        try (Threaded source = source();
                DatagramSocket stranger = new DatagramSocket()) {
            source.waitFor(() -> {
                stranger.send(new DatagramPacket(new byte[100], 100, InetAddress.getLoopbackAddress(), port));
                return CommandRun.of("link", "status", path("orders")).out().contains(" datagrams refused\n");
            });
            source.interrupt();
        }
        final CommandRun status = CommandRun.of("link", "status", path("orders"), "--json");
        assertTrue((int) JSON.std.mapFrom(status.out()).get("refused_datagrams") > 0, status::toString);
    }

    @Test
    @Tag("slow")
    void shouldCopyAStreamOnlyToNodesThatMayReadIt() throws Exception {
        try (Threaded source = source()) {
            try (Threaded sink = guest.serve("link", "sink", "site-a:" + port, path("other"))) {
                sink.waitFor(() -> sink.err().contains("not allowed"));
                final String remedy = "venation keys trust guest " + guest.id() + " --allow read:orders";
                source.waitFor(() -> source.err().contains(remedy));
                server.trust("guest", guest, "--allow", "read:orders");
                sink.waitFor(() -> sink.err().contains("connected to"));

                final int connectedIndex = sink.err().lastIndexOf("connected to");
                server.trust("guest", guest, "--allow", "store-read"); // ends the running session
                sink.waitFor(() -> sink.err().indexOf("not allowed", connectedIndex) > 0);
                sink.interrupt();
            }
            source.interrupt();
        }
    }
}
