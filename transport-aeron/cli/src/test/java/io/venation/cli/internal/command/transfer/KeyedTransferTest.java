package io.venation.cli.internal.command.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.aeron.RelayedLine;
import io.venation.cli.CommandRun;
import io.venation.cli.EndlessFile;
import io.venation.cli.Forked;
import io.venation.cli.StoreFrames;
import io.venation.cli.TestNode;
import io.venation.cli.Threaded;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.JournalControl;
import io.venation.security.Relay;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends files between processes that authenticate each other. */
@Timeout(180)
final class KeyedTransferTest {
    private static final String TEXT = "these words must not cross the network";
    /** 160 frames, and a datagram carries at most five. */
    private static final String CONTENT = TEXT.repeat(50_000);

    @TempDir
    private static Path folder;

    private static final int PORT = FreePort.find();
    private static final String ADDRESS = "127.0.0.1:" + PORT;

    private static TestNode receiver;
    private static TestNode sender;
    private static Path inbox;
    private static Path file;
    private static Forked receive;

    private static TestNode node(final String name) {
        return new TestNode(folder.resolve(name));
    }

    @BeforeAll
    static void receive() throws Exception {
        receiver = node("receiver");
        sender = node("sender");
        inbox = Files.createDirectory(folder.resolve("inbox")).toRealPath();
        file = Files.writeString(folder.resolve("file-with-a-name"), CONTENT);
        receiver.trust("site-a", sender, "--allow", "send:" + inbox);
        sender.trust("site-b", receiver, "--at", ADDRESS);
        receive = receiver.start("receive", "--verbose", "--listen", ADDRESS, "--into", inbox.toString());
        receive.waitFor(
                () -> receive.err().contains("receiving at " + ADDRESS + " from 1 trusted node until interrupted"));
    }

    @AfterAll
    static void end() throws Exception {
        receive.interrupt();
        receive.close();
    }

    @Test
    void shouldSendToANamedNode() throws Exception {
        final CommandRun sent = sender.run("send", file.toString(), "--to", "site-b");
        assertEquals(0, sent.exitCode(), sent::toString);
        assertEquals(CONTENT, Files.readString(inbox.resolve(file.getFileName())));
    }

    private static void assertRefused(final CommandRun run, final String remedy) {
        assertEquals(1, run.exitCode(), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
        assertTrue(run.err().contains(remedy), () -> remedy + "\n" + run);
    }

    private static CommandRun send(final TestNode node, final String to) {
        return node.run("send", file.toString(), "--to", to);
    }

    @Test
    void shouldNameTheRemedyIfANodeIsNotTrusted() throws Exception {
        final TestNode stranger = node("stranger");
        assertRefused(send(stranger, ADDRESS), "venation keys trust NAME " + receiver.id() + " --keys ");
        stranger.trust("site-b", receiver);
        assertRefused(send(stranger, ADDRESS), "On that machine: venation keys trust NAME " + stranger.id());
    }

    @Test
    @Tag("nightly")
    void shouldTellOnlyTheReceiverWhichPermissionIsMissing() throws Exception {
        final TestNode reader = node("reader");
        reader.trust("site-b", receiver);
        receiver.trust("reader", reader, "--allow", "read:orders");
        final CommandRun refused = send(reader, ADDRESS);
        assertRefused(refused, "not allowed");
        assertFalse(refused.err().contains(inbox.toString()), refused::toString);
        receive.waitFor(() -> receive.err()
                .contains("venation keys trust reader " + reader.id() + " --allow read:orders,send:" + inbox));
    }

    @Test
    @Tag("nightly")
    void shouldRequireThePermissionToWriteToAStore() throws Exception {
        final TestNode keeper = node("keeper");
        final TestNode writer = node("writer");
        final String address = FreePort.findAddress();
        final Path store = folder.resolve("store");
        keeper.trust("reader", sender, "--allow", "store-read,send:" + folder.toRealPath());
        keeper.trust("writer", writer, "--allow", "store-write");
        sender.trust("keeper", keeper);
        writer.trust("keeper", keeper);
        try (Threaded stored = keeper.serve("receive", "--listen", address, "--store", store.toString())) {

            assertRefused(send(sender, address), "not allowed");
            stored.waitFor(() -> stored.err().contains(",store-write"));
            assertEquals(0, StoreFrames.count(store));

            final CommandRun sent = send(writer, address);
            assertEquals(0, sent.exitCode(), sent::toString);
            stored.interrupt();
        }
        assertTrue(StoreFrames.count(store) > 0);
    }

    @Test
    void shouldNotAcceptOneTrustedNodeForAnother() throws Exception {
        final TestNode client = node("client");
        client.trust("site-b", receiver);
        client.trust("site-c", sender, "--at", ADDRESS);
        assertRefused(send(client, "site-c"), "is site-b, not site-c. Compare the addresses: venation keys list");
        client.keys("remove", "site-b");
        assertRefused(send(client, "site-c"), "venation keys remove site-c");
    }

    @Test
    @Tag("nightly")
    void shouldNameTheRemedyIfOneEndIsOpen() throws Exception {
        assertRefused(CommandRun.of("send", file.toString(), "--to", ADDRESS), "--keys");
        final String open = FreePort.findAddress();
        try (Threaded other = Threaded.start(
                "receive", "--listen", open, "--into", folder.resolve("open").toString())) {
            assertRefused(send(sender, open), "without --open");
            other.interrupt();
        }
    }

    /** Binds all addresses, which are not loopback, but uses only loopback. */
    @Test
    @Tag("nightly")
    void shouldRequireKeysOutsideLoopback() throws Exception {
        final int port = FreePort.find();
        final TestNode keys = node("config/venation/keys");
        keys.trust("site-a", sender, "--allow", "send:" + inbox);
        final Map<String, String> home =
                Map.of("XDG_CONFIG_HOME", folder.resolve("config").toString());
        try (Forked other =
                Forked.start(List.of(), home, "receive", "--listen", "0.0.0.0:" + port, "--into", inbox.toString())) {
            other.waitFor(() -> other.err().contains("from 1 trusted node until interrupted"));
            assertFalse(other.err().contains("unauthenticated"), other::toString);
            sender.trust("other", keys);
            final CommandRun sent = send(sender, "127.0.0.1:" + port);
            assertEquals(0, sent.exitCode(), sent::toString);
            other.interrupt();
        }
    }

    @Test
    @Tag("nightly")
    void shouldEndTheSessionsOfARemovedNode() throws Exception {
        final TestNode removed = node("removed");
        removed.trust("site-b", receiver);
        receiver.trust("removed", removed, "--allow", "send:" + inbox);
        final Path endless = folder.resolve("endless");
        EndlessFile.create(endless);
        try (Forked send = removed.start("send", endless.toString(), "--to", ADDRESS)) {
            send.waitFor(() -> Files.exists(inbox) && inbox.toFile().list().length > 1);
            receiver.keys("remove", "removed");
            assertRefused(send.outcome(), "no longer trusts this node");
            receive.waitFor(() -> receive.err().contains("removed is no longer trusted here"));
        }
    }

    /** The relay is in front of the receiver, at a UDP and a TCP port with the same number. */
    @Test
    void shouldShowNothingToTheLine() throws Exception {
        final AtomicLong byteCount = new AtomicLong();
        final Path frame = Files.writeString(folder.resolve("frame"), CONTENT.substring(0, LatticeFrame.LENGTH));
        final String hash = CommandRun.of("hash", frame.toString()).out().substring(0, 64); // in the first receipt
        final String digest = new String(HexFormat.of().parseHex(hash), StandardCharsets.ISO_8859_1);
        final StringBuilder readable = new StringBuilder();
        try (RelayedLine line = new RelayedLine(PORT);
                Relay _ = new Relay(line.port(), PORT)) {
            line.relay((datagram, isToServer) -> {
                byteCount.addAndGet(datagram.length);
                final String text = new String(datagram, StandardCharsets.ISO_8859_1);
                if (text.contains(TEXT) || text.contains(file.getFileName().toString()) || text.contains(digest)) {
                    readable.append(text);
                }
                line.send(datagram, isToServer);
            });
            final Thread carrier = Thread.ofPlatform().daemon().start(() -> {
                while (!Thread.interrupted()) {
                    line.carry();
                    LockSupport.parkNanos(100_000);
                }
            });
            final CommandRun sent = send(sender, "127.0.0.1:" + line.port());
            carrier.interrupt();
            carrier.join();
            assertEquals(0, sent.exitCode(), sent::toString);
        }
        assertTrue(byteCount.get() > SealedFrameLayout.LENGTH, "the relay has not carried the frame");
        assertEquals("", readable.toString());
    }

    @Test
    @Tag("slow")
    void shouldCountARenamedSiteOnce() throws Exception {
        final TestNode a = node("origin");
        final TestNode b = node("copier");
        final Path journal = folder.resolve("orders");
        final String address = FreePort.findAddress();
        a.trust("old", b, "--allow", "read:orders");
        b.trust("origin", a);
        assertEquals(
                0,
                CommandRun.withInput(new byte[1], "link", "write", journal.toString())
                        .exitCode());
        try (Threaded source = a.serve("link", "source", journal.toString(), "--listen", address);
                JournalControl control = JournalControl.open(journal)) {
            for (final String name : List.of("old", "new")) {
                try (Threaded sink =
                        b.serve("link", "sink", address, folder.resolve("copy").toString())) {
                    sink.waitFor(() -> control.peers().stream()
                            .anyMatch(peer -> peer.name().equals(name) && peer.durable() == 1));
                    sink.interrupt();
                }
                assertEquals(0, control.replicated(2));
                assertEquals(0, a.run("keys", "remove", name).exitCode());
                a.trust("new", b, "--allow", "read:orders");
            }
            source.interrupt();
        }
    }

    /** The name service could give the address of a stranger for the next connection. */
    @Test
    @Tag("nightly")
    void shouldUseKeysIfANameResolvesToLoopback() throws Exception {
        final Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost site.example\n");
        final Map<String, String> environment = Map.of(
                "XDG_CONFIG_HOME",
                folder.resolve("unknown").toString(),
                "JAVA_TOOL_OPTIONS",
                "-Djdk.net.hosts.file=" + hosts);
        try (Forked send =
                Forked.start(List.of(), environment, "send", file.toString(), "--to", "site.example:" + PORT)) {
            final CommandRun sent = send.outcome();
            assertTrue(sent.err().contains("which is not trusted here"), sent::toString);
        }
    }
}
