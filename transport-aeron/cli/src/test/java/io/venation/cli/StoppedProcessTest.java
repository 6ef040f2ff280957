package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops commands for longer than any timeout of Aeron, like {@code kill -STOP} or a suspended machine. All commands are
 * stopped at the same time, because only the stop has a fixed duration. Their streams are paced, as between machines.
 */
@Timeout(240)
@Tag("nightly")
final class StoppedProcessTest {
    private static final long STOPPED_MS = TimeUnit.SECONDS.toMillis(15);

    @TempDir
    private Path folder;

    @Test
    void shouldWorkAfterProcessesStoodStill() throws Exception {
        final Path tree = Files.createDirectory(folder.resolve("tree"));
        Files.writeString(tree.resolve("file"), "content");
        final Path endless = folder.resolve("endless");
        EndlessFile.create(endless);
        final Path store = folder.resolve("store");
        create(store, "one", tree);
        final Path replica = folder.resolve("replica");
        final Path inbox = folder.resolve("inbox");
        final Path interrupted = folder.resolve("interrupted");
        final String receiveAddress = FreePort.findAddress();
        final String runningAddress = FreePort.findAddress();
        final String serveAddress = FreePort.findAddress();
        final String runningServeAddress = FreePort.findAddress();
        final String busyAddress = FreePort.findAddress();
        final String keyedAddress = FreePort.findAddress();
        final Path busyInbox = folder.resolve("busy");
        final Path target = folder.resolve("target");
        final TestNode keyedReceiver = new TestNode(folder.resolve("receiver"));
        final TestNode keyedSender = new TestNode(folder.resolve("sender"));
        final Path keyedInbox = Files.createDirectory(folder.resolve("keyed")).toRealPath();
        keyedReceiver.trust("sender", keyedSender, "--allow", "send:" + keyedInbox);
        keyedSender.trust("receiver", keyedReceiver, "--at", keyedAddress);
        try (Forked receive = start("receive", "--listen", receiveAddress, "--into", inbox.toString());
                Forked running = start("receive", "--listen", runningAddress, "--into", interrupted.toString());
                Forked busy = start("receive", "--listen", busyAddress, "--into", busyInbox.toString());
                Forked keyed = start(
                        keyedReceiver.with("receive", "--listen", keyedAddress, "--into", keyedInbox.toString()));
                Forked serve = start("store", "serve", "--store", store.toString(), "--listen", serveAddress);
                Forked runningServe =
                        start("store", "serve", "--store", store.toString(), "--listen", runningServeAddress)) {
            for (final Forked receiver : List.of(receive, running, busy, keyed)) {
                receiver.waitFor(() -> receiver.err().contains("receiving at"));
            }
            serve.waitFor(() -> serve.err().contains("serving"));
            runningServe.waitFor(() -> runningServe.err().contains("serving"));
            final String left = folder.resolve("left").toString();
            try (Forked follow = start("snapshot", "sync", serveAddress, replica.toString(), "--follow");
                    Forked leftBehind = start("snapshot", "sync", runningServeAddress, left, "--follow");
                    Forked send = start("send", endless.toString(), "--to", runningAddress, "--patience", "0s");
                    Forked sendToBusy = start("send", endless.toString(), "--to", busyAddress);
                    Forked put = start("store", "put", endless.toString(), "--store", target.toString())) {
                follow.waitFor(() -> follow.out().contains("1 roots pinned"));
                leftBehind.waitFor(() -> leftBehind.out().contains("1 roots pinned"));
                send.waitFor(() -> hasEntry(interrupted));
                sendToBusy.waitFor(() -> hasEntry(busyInbox));
                put.waitFor(() -> StoreFrames.count(target) > 0);

                final List<Forked> stopped = List.of(receive, busy, keyed, serve, follow, leftBehind, send, put);
                signal("STOP", stopped);
                Thread.sleep(STOPPED_MS);
                signal("CONT", stopped);

                assertSends(tree, receiveAddress, inbox);
                assertSaysThatItWasLeft(send, runningAddress);
                leftBehind.waitFor(() -> leftBehind.err().contains(runningServeAddress + " is gone"));
                running.waitFor(() -> running.err().contains("interrupted: the sender"));
                assertSends(tree, runningAddress, interrupted);
                sendToBusy.interrupt();
                assertSends(tree, busyAddress, busyInbox);
                final CommandRun sent = keyedSender.run("send", tree.toString(), "--to", "receiver");
                assertEquals(0, sent.exitCode(), sent::toString);
                put.interrupt();
                create(target, "one", tree);

                create(store, "two", tree);
                follow.waitFor(() -> follow.out().contains("2 roots pinned"));
                leftBehind.waitFor(() ->
                        CommandRun.of("snapshot", "list", "--store", left).out().contains(" two\n"));
                final CommandRun synced = CommandRun.of(
                        "snapshot", "sync", serveAddress, folder.resolve("new").toString());
                assertEquals(0, synced.exitCode(), synced::toString);
            }
            for (final Forked forked : List.of(receive, running, busy, keyed, serve, runningServe)) {
                forked.interrupt();
            }
            for (final Forked forked : List.of(receive, keyed, serve)) {
                assertEquals(1, forked.outcome().err().lines().count(), "it has said where it listens, nothing else");
            }
        }
        try (Stream<Path> files = Files.walk(folder)) {
            assertEquals(
                    List.of(),
                    files.filter(file -> file.getFileName().toString().startsWith(".venation-"))
                            .toList());
        }
    }

    private static void assertSends(final Path tree, final String address, final Path inbox) throws Exception {
        final CommandRun sent = CommandRun.of("send", tree.toString(), "--to", address);
        assertEquals(0, sent.exitCode(), sent::toString);
        assertEquals("content", Files.readString(inbox.resolve("tree/file")));
    }

    /** The peer was not stopped, and has ended the session. */
    private static void assertSaysThatItWasLeft(final Forked forked, final String address) throws Exception {
        final CommandRun outcome = forked.outcome();
        assertEquals(1, outcome.exitCode(), outcome::toString);
        assertEquals(1, outcome.err().lines().count(), outcome::toString);
        assertTrue(outcome.err().contains(address + " is gone"), outcome::toString);
    }

    private static void create(final Path store, final String name, final Path tree) {
        final CommandRun run = CommandRun.of("snapshot", "create", "--store", store.toString(), name, tree.toString());
        assertEquals(0, run.exitCode(), run.err());
    }

    private static Forked start(final String... arguments) throws Exception {
        return Forked.startOnLine(arguments);
    }

    private static boolean hasEntry(final Path directory) throws Exception {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (var entries = Files.list(directory)) {
            return entries.findAny().isPresent();
        }
    }

    private static void signal(final String name, final List<Forked> processes) throws Exception {
        for (final Forked forked : processes) {
            forked.signal(name);
        }
    }
}
