package io.venation.cli.internal.command.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.RunningCommand;
import io.venation.cli.Threaded;
import io.venation.cli.VenationMain;
import io.venation.security.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs two nodes, and controls them. */
@Timeout(180)
final class NodeCommandTest {
    @TempDir
    private Path folder;

    private final String addressA = "127.0.0.1:" + FreePort.find();
    private final String addressB = "127.0.0.1:" + FreePort.find();
    private RunningCommand a;
    private RunningCommand b;

    @AfterEach
    void close() throws IOException {
        if (a != null) {
            a.close();
        }
        if (b != null) {
            b.close();
        }
    }

    private String path(final String name) {
        return folder.resolve(name).toString();
    }

    private CommandRun node(final String command, final String name, final String... more) {
        final List<String> words = new ArrayList<>(List.of("node", command, "--dir", path(name)));
        words.addAll(List.of(more));
        return CommandRun.of(words.toArray(String[]::new));
    }

    private String[] words(final String name, final String address, final String... more) {
        final List<String> words = new ArrayList<>(
                List.of("node", "start", "--dir", path(name), "--listen", address, "--page", "0", "--json"));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    private Threaded start(final String name, final String address, final String... more) throws Exception {
        return Threaded.start(words(name, address, more));
    }

    private Forked fork(final String name, final String address, final String... more) throws Exception {
        final Forked process = Forked.start(List.of(), Map.of(), words(name, address, more));
        process.waitFor(() -> process.err().contains(" runs at " + address));
        return process;
    }

    private static void assertFails(final String message, final CommandRun run) {
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains(message), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
    }

    private long aliveCount(final String name) throws IOException {
        final CommandRun status = node("status", name, "--json");
        assertEquals(0, status.exitCode(), status::toString);
        return ((List<?>) JSON.std.mapFrom(status.out()).get("nodes"))
                .stream()
                        .filter(node -> "alive".equals(((Map<?, ?>) node).get("state")))
                        .count();
    }

    private String joinFile(final String text) throws IOException {
        return Files.writeString(folder.resolve("join-line"), text).toString();
    }

    private void startBoth() throws Exception {
        a = start("a", addressA);
        final CommandRun invited = node("invite", "a");
        assertEquals(0, invited.exitCode(), invited::toString);
        b = start(
                "b",
                addressB,
                "--join",
                joinFile("\uFEFF# from a\r\n\r\n'" + invited.out().strip() + "' \r\n"));
        b.waitFor(() -> aliveCount("a") == 2 && aliveCount("b") == 2);
    }

    @Test
    void shouldTellAllNodesAndProveIt() throws Exception {
        startBoth();
        final Path proof = folder.resolve("proof");
        final CommandRun told = node("tell", "b", "a text", "--at-least", "2", "--proof", proof.toString());
        assertEquals(0, told.exitCode(), told::toString);
        assertTrue(told.out().startsWith("delivered to 2 of 2 nodes in "), told::toString);
        for (final RunningCommand process : List.of(a, b)) {
            process.waitFor(() -> process.out().endsWith("\n")); // another thread prints the line
            assertEquals("a text", JSON.std.mapFrom(process.out()).get("text"));
        }
        assertEquals(
                1,
                node("tell", "a", "again", "--at-least", "3", "--timeout", "1s").exitCode());
        assertEquals(2, node("tell", "a", "again", "--timeout", "1m").exitCode());

        final CommandRun inspected = CommandRun.of("inspect", proof.toString());
        assertEquals(0, inspected.exitCode(), inspected::toString);
        assertTrue(inspected.out().contains(": a text\n"), inspected::toString);
        assertEquals(3, inspected.out().lines().count(), inspected::toString);
        final CommandRun tooLong = node("tell", "a", "text", "--timeout", "31s");
        assertEquals(2, tooLong.exitCode(), tooLong::toString);
        assertTrue(tooLong.err().contains("--timeout=31s: must be at most 30s"), tooLong::toString);
        final byte[] bytes = Files.readAllBytes(proof);
        for (int i = 0; i < bytes.length; i += 13) {
            final byte[] changed = bytes.clone();
            changed[i] ^= 1;
            assertEquals(
                    1,
                    CommandRun.withInput(changed, "inspect", "-").exitCode(),
                    "a proof is valid although bit 0 of byte " + i + " has changed");
        }
    }

    @Test
    void shouldRefuseASecretInItsArguments() throws Exception {
        final String secret = "00079f3c5a8d0e6b7c41d2f3a4b5c6d7e8f90a1b";
        final String line = addressA + "/" + NodeId.of(new byte[32]) + "/" + secret;
        for (final String argument : List.of(line, line.substring(30), line.substring(0, line.length() - 1))) {
            final CommandRun run = node("start", "b", "--join", argument);
            assertEquals(2, run.exitCode(), run::toString);
            assertTrue(run.err().startsWith("venation: --join: "), run::toString);
            assertFalse(run.err().contains(secret.substring(0, 30)), run::toString);
        }
        assertTrue(node("start", "b", "--join=" + line).err().contains("Treat this line as disclosed"));
        assertTrue(
                node("start", "b", "--join", joinFile("")).err().contains("join-line: the join line is not complete"));
        assertFails(path("missing"), node("start", "b", "--join", path("missing")));
        assertFalse(Files.exists(folder.resolve("b/network")), "the node has founded a network");
    }

    /** A pipe holds 64 KiB. */
    @Test
    @Tag("nightly")
    void shouldContinueIfNothingReadsItsOutput() throws Exception {
        final List<String> command =
                new ArrayList<>(Forked.java("-XX:TieredStopAtLevel=1", VenationMain.class.getName()));
        command.addAll(List.of("node", "start", "--dir", path("a"), "--listen", addressA, "--page", "0"));
        final Path errors = folder.resolve("errors");
        final Process process =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        try {
            while (!Files.readString(errors).contains(" runs at ")) {
                assertTrue(process.isAlive(), Files.readString(errors));
                Thread.sleep(10);
            }
            final String text = "x".repeat(12_000);
            for (int i = 0; i < 8; i++) {
                assertEquals(
                        "delivered to 1 of 1 nodes",
                        node("tell", "a", text).out().substring(0, 25));
            }
            assertEquals(1, aliveCount("a"));
            process.destroy();
            process.waitFor();
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    @Test
    void shouldAskTheOtherNodeForPermission() throws Exception {
        startBoth();
        assertFails("the node does not allow this", node("status", "a", "--at", addressB));
        b.waitFor(() -> b.err().contains("has no permission operate. To allow it: venation "));
        final String remedy =
                b.err().substring(b.err().indexOf("venation keys trust")).strip();
        final CommandRun allowed =
                CommandRun.of(remedy.substring("venation ".length()).split(" "));
        assertEquals(0, allowed.exitCode(), allowed::toString);
        final CommandRun status = node("status", "a", "--at", addressB);
        assertEquals(0, status.exitCode(), status::toString);
        assertTrue(status.out().contains(addressA), status::toString);
    }

    @Test
    @Tag("nightly")
    void shouldRefuseWrongStarts() throws Exception {
        assertFails("no node has run here. Start one: venation node start", node("invite", "a"));
        assertFails("no node has run here. Start one: venation node start", node("status", "a"));
        a = fork("a", addressA);
        final String line = node("invite", "a").out().strip();
        final String wrong = line.substring(0, line.length() - 1) + (line.endsWith("0") ? "1" : "0");
        assertFails("the join line is wrong or too old", node("start", "b", "--join", joinFile(wrong), "--page", "0"));
        assertFails("a node is running in this directory", node("start", "a", "--page", "0"));
        final CommandRun incomplete = node("start", "b", "--join", line.substring(1, 100));
        assertEquals(2, incomplete.exitCode(), incomplete::toString);
        assertFalse(incomplete.err().contains(line.substring(90, 100)), "the message contains the secret");
    }

    @Test
    @Tag("slow")
    void shouldRememberTheNetwork() throws Exception {
        startBoth();
        b.interrupt();
        b.close();
        b = fork("b", addressB);
        b.waitFor(() -> aliveCount("a") == 2 && aliveCount("b") == 2);
        final CommandRun joined =
                node("start", "b", "--join", joinFile(node("invite", "a").out()), "--page", "0");
        assertFails("a node is running in this directory", joined);
        final byte[] told = node("tell", "a", "text", "--json").outBytes();
        assertEquals(
                2, JSON.std.mapFrom(new String(told, StandardCharsets.UTF_8)).get("delivered"));
        b.interrupt();
    }

    @Test
    void shouldRemoveANode() throws Exception {
        startBoth();
        assertFails("no node has this address or id", node("remove", "a", "127.0.0.1:1"));
        assertFails(": is not another node of the network", node("remove", "a", addressA));
        final CommandRun removed = node("remove", "a", addressB);
        assertEquals(0, removed.exitCode(), removed::toString);
        final CommandRun ended = b.outcome();
        assertEquals(1, ended.exitCode(), ended::toString);
        assertTrue(ended.err().contains("has removed this node from the network. To join again, "), ended::toString);
        b.close();
        b = start("b", addressB);
        final CommandRun again = b.outcome();
        assertTrue(again.err().contains("has removed this node from the network"), again::toString);
        final CommandRun status = node("status", "a");
        assertTrue(status.out().contains("removed    removed by node "), status::toString);
        assertEquals(1, aliveCount("a"));
    }

    @Test
    @Tag("long")
    void shouldStopACopyOfANode() throws Exception {
        startBoth();
        copy(folder.resolve("b"), folder.resolve("copy"));
        final String address = "127.0.0.1:" + FreePort.find();
        for (int i = 0; i < 2; i++) { // a service manager starts it again
            try (Threaded copy = start("copy", address)) {
                final CommandRun ended = copy.outcome();
                assertEquals(1, ended.exitCode(), ended::toString);
                assertTrue(
                        ended.err()
                                .contains("another process at " + addressB + " has the same key, so " + path("copy")),
                        ended::toString);
            }
        }
        b.waitFor(() -> aliveCount("a") == 2 && aliveCount("b") == 2);
    }

    /** Omits the files that a running node is about to rename. */
    private static void copy(final Path source, final Path target) throws IOException {
        Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
        if (Files.isDirectory(source)) {
            try (Stream<Path> files = Files.list(source)) {
                for (final Path file :
                        files.filter(each -> !each.toString().endsWith(".new")).toList()) {
                    copy(file, target.resolve(file.getFileName()));
                }
            }
        }
    }

    /** The work usually takes too long for a test. But the node can find a proof in the first attempt. */
    @Test
    void shouldShowTheWorkOfAGuest() throws Exception {
        final String address = "127.0.0.1:" + FreePort.find(5);
        a = start("a", address, "--ledger", "--public");
        a.waitFor(() -> a.err().contains("anyone can join as a guest: venation node start --join " + address + "/"));
        final String line = a.err().substring(a.err().indexOf("--join ") + 7).strip();
        b = fork("b", addressB, "--join", line);
        b.waitFor(() -> node("status", "b")
                .out()
                .matches("(?s).*public network: (works to be a )?guest of " + address
                        + "(: [\\d,]+ attempts, | until ).*"));
        assertTrue(
                node("status", "a").out().matches("(?s).*public network: [01] of 192 places for guests are taken.*"));
        assertEquals(2, node("start", "c", "--public").exitCode());
        assertEquals(2, node("start", "c", "--ledger", "--join", line).exitCode());
    }

    @Test
    @Tag("nightly")
    void shouldJoinAgainWithANewKey() throws Exception {
        startBoth();
        b.interrupt();
        b.close();
        assertEquals(
                0,
                CommandRun.of("keys", "rotate", "--keys", path("b") + "/keys").exitCode());
        assertFails(
                "has a new key, so the network does not know this node. Join again", node("start", "b", "--page", "0"));
        b = start("b", addressB, "--join", joinFile(node("invite", "a").out()));
        b.waitFor(() -> aliveCount("a") == 2 && aliveCount("b") == 2);
    }
}
