package io.venation.cli.internal.command.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.security.KeyDirectory;
import io.venation.security.Secrets;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

class KeysCommandTest {
    private static final String PASSWORD = "correct horse battery staple";

    @TempDir
    private Path folder;

    @BeforeAll
    static void addPassword() {
        Secrets.add(PASSWORD.getBytes(StandardCharsets.US_ASCII));
    }

    private CommandRun keys(final String node, final String... arguments) {
        final List<String> command = new ArrayList<>(List.of("keys"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--keys", folder.resolve(node).toString()));
        return CommandRun.of(command.toArray(String[]::new));
    }

    private String id(final String node) throws IOException {
        final CommandRun run = keys(node);
        assertEquals(0, run.exitCode(), run::toString);
        Secrets.add(new KeyDirectory(folder.resolve(node), new char[0]));
        assertTrue(run.out().matches("node [0-9a-z-]{69}\n"), run::toString);
        return run.out().strip().substring("node ".length());
    }

    @Test
    void shouldMakeAKeyAndTrustNodes() throws IOException {
        final String id = id("a");
        assertEquals(id, id("a"));
        assertEquals("{\"node\":\"" + id + "\"}\n", keys("a", "--json").out());
        assertEquals("", keys("b", "list").out());

        final String line = "site-a " + id + " read:orders,send:/srv/inbox";
        assertEquals(
                line + "\n",
                keys("b", "trust", "site-a", id, "--allow", "read:orders,send:/srv/inbox")
                        .out());
        final String withAddress = line + " 10.0.0.2:40912\n";
        assertEquals(
                withAddress,
                keys("b", "trust", "site-a", id, "--at", "10.0.0.2:40912").out());
        assertEquals(withAddress, keys("b", "list").out());
        assertEquals(
                "{\"name\":\"site-a\",\"node\":\"" + id
                        + "\",\"allow\":[\"read:orders\",\"send:/srv/inbox\"],\"address\":\"10.0.0.2:40912\"}\n",
                keys("b", "list", "--json").out());

        final String newId = keys("a", "rotate").out().strip().substring("node ".length());
        assertNotEquals(id, newId);
        assertEquals(newId, id("a"));

        assertEquals(
                "{\"removed\":\"site-a\"}\n",
                keys("b", "remove", "site-a", "--json").out());
        assertEquals("", keys("b", "list").out());
    }

    /** The user may have meant the keys of a node, which are in another directory. */
    @Test
    void shouldWarnIfARemovedIdWasNotInTheList() throws IOException {
        final String id =
                JSON.std.mapFrom(keys("a", "--json").out()).get("node").toString();
        keys("b", "trust", "site-a", id);
        assertEquals("", keys("b", "remove", id).err());

        final CommandRun again = keys("b", "remove", id);
        assertEquals(0, again.exitCode(), again::toString);
        assertTrue(again.err().contains("was not in the list"), again::toString);
    }

    @Test
    void shouldNameTheRemedy() throws Exception {
        final String id = id("a");
        assertFailure("site-a: no trusted node has this name. List them: venation keys list", "remove", "site-a");
        assertFailure("is not a complete node id. Copy the id that `venation keys` prints", "trust", "x", id + "x");
        assertFailure(
                "all: must be send:DIR, read:STREAM, store-read, store-write, member or operate",
                "trust",
                "x",
                id,
                "--allow",
                "all");
        assertEquals(2, keys("b", "trust", "x", id, "--at", "host").exitCode());

        Files.writeString(folder.resolve("b/trusted"), "site-a 123 store-read\n");
        assertFailure("venation: " + folder.resolve("b/trusted") + ": line 1: 123: is not a complete node id", "list");
        Files.setPosixFilePermissions(folder.resolve("b"), PosixFilePermissions.fromString("rwxrwxrwx"));
        assertFailure("chmod 700 " + folder.resolve("b"), "list");
    }

    private void assertFailure(final String message, final String... arguments) {
        final CommandRun run = keys("b", arguments);
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains(message), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
    }

    @Test
    void shouldReadThePasswordFromAFile() throws Exception {
        final Path file = Files.writeString(folder.resolve("password"), PASSWORD + "\n");
        final String[] option = {"--password-file", file.toString()};
        final String id = keys("b", option).out();
        assertEquals(id, keys("b", option).out());
        assertFailure("the key has a password. Set --password-file or $VENATION_KEYS_PASSWORD");
        final String wrong = "wrong horse battery";
        Secrets.add(wrong.getBytes(StandardCharsets.US_ASCII));
        Files.writeString(file, wrong + "\n");
        assertFailure("the key has another password", option);
        final CommandRun verbose = keys("b", "--verbose", "--password-file", file.toString());
        assertTrue(verbose.err().contains("Caused by: "), verbose::toString);
    }

    @EnabledOnOs(OS.LINUX)
    @Test
    @Tag("slow")
    void shouldAskForAPasswordOnATerminal() throws Exception {
        final String id = id("b");
        try (Forked forked = Forked.start(
                Forked.ON_A_TERMINAL,
                Map.of("TERM", "xterm"),
                "keys",
                "--new-password",
                "--keys",
                folder.resolve("b").toString())) {
            final OutputStream keyboard = forked.process().getOutputStream();
            for (final String question : List.of("New password", "Repeat it")) {
                forked.waitFor(() -> forked.out().contains(question));
                keyboard.write((PASSWORD + "\n").getBytes(StandardCharsets.US_ASCII));
                keyboard.flush();
            }
            final CommandRun outcome = forked.outcome();
            assertTrue(outcome.out().contains("node " + id), outcome::toString);
        }
        assertFailure("the key has a password");
        final CommandRun run = Forked.run(
                List.of(),
                Map.of("VENATION_KEYS_PASSWORD", PASSWORD),
                "keys",
                "--keys",
                folder.resolve("b").toString());
        assertEquals("node " + id + "\n", run.out(), run::toString);
    }

    @Test
    void shouldNotIgnoreANewPassword() throws IOException {
        final String id = id("a");
        assertEquals(2, keys("a", "--new-password", "rotate").exitCode());
        assertEquals(id, id("a"));
    }
}
