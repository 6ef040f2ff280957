package io.venation.cli.internal.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Polling;
import io.venation.cli.internal.option.PasswordOption;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** All trials are in one class, so that they run one at a time. Several networks on two cores miss their deadlines. */
@Timeout(1_800)
final class TryCommandTest {
    @Test
    void shouldBreakANetworkAsTold() throws Exception {
        final String commands = """
                tell hello
                kill 3
                kill 3
                cut 1 | 2
                tell divided
                heal
                start 3
                stop 2
                cont 2
                tell
                jump 2
                """;
        final CommandRun run;
        try (Forked trial = Forked.start(List.of(), Map.of(), "try", "nodes", "--nodes", "3", "--port", "0");
                Writer input = trial.process().outputWriter()) {
            input.write(commands);
            input.flush();
            // it answers each command at once, before the input ends
            Polling.until(() -> trial.err().contains("jump: unknown command") || !trial.isAlive());
            input.write("quit\n");
            input.flush();
            run = trial.outcome();
        }
        assertEquals(0, run.exitCode(), run::toString);
        final String[] lines = run.out().lines().toArray(String[]::new);
        assertTrue(lines[0].startsWith("3 nodes run on this machine, the first at 127.0.0.1:"), run::toString);
        assertTrue(lines[1].startsWith("delivered to 3 of 3 nodes in "), run::toString);
        assertTrue(lines[2].startsWith("node 3 is gone; all other nodes know it after "), run::toString);
        assertEquals("no bytes pass between [1] and [2]", lines[3], run::toString);
        assertTrue(lines[4].startsWith("delivered to 1 of 2 nodes in "), run::toString);
        assertEquals("""
                venation: node 3 does not run
                venation: tell: add a text
                venation: jump: unknown command. Use tell, kill, start, stop, cont, cut, heal or quit
                """, run.err());
        final Path proof = Path.of(lines[1].substring(lines[1].indexOf("proof: ") + "proof: ".length()));
        assertEquals(0, CommandRun.of("inspect", proof.toString()).exitCode());
        try (var files = Files.list(proof.getParent())) {
            assertEquals(2, files.count(), "only the proofs stay");
        }
        IoUtil.delete(proof.getParent().toFile(), false);
    }

    /** {@link TryFaultsTest} does the same for hundreds of faults. */
    @Test
    @Tag("long")
    void shouldSurviveFaults() throws Exception {
        final CommandRun run = Forked.withInput(new byte[0], "try", "nodes", "--port", "0", "--seconds", "5", "--json");
        assertEquals(0, run.exitCode(), run::toString);
        final Map<String, Object> result = JSON.std.mapFrom(run.out());
        assertEquals(true, result.get("ok"), run::toString);
        assertTrue((int) result.get("messages") > 0, run::toString);
    }

    @Test
    @Tag("slow")
    void shouldFailOverALinkAndPassItsAudit() throws Exception {
        final CommandRun run = Forked.withInput(new byte[0], "try", "link", "--port", "0");
        assertEquals(0, run.exitCode(), run::toString);
        assertTrue(
                run.out().matches("(?s).*both sites takes [0-9.]+ ms.* store [1-9][0-9,]* messages/s.*fault 1.*"),
                run::toString);
        assertTrue(run.out().contains("site A takes over"), run::toString);
        assertTrue(run.out().contains("audit after 7 faults: no failure"), run::toString);
        assertTrue(run.out().contains("2 sites have signed it"), run::toString);
    }

    /** The password is for the keys of the user, not for those of the trial. */
    @Test
    @Tag("long")
    void shouldIgnoreAPasswordAndDeleteTheNodesAfterASignal() throws Exception {
        final Map<String, String> environment = Map.of(PasswordOption.PASSWORD_VARIABLE, "open sesame");
        try (Forked run = Forked.start(List.of(), environment, "try", "nodes", "--nodes", "2", "--port", "0");
                Writer input = run.process().outputWriter()) {
            input.write("tell x\n");
            input.flush();
            run.waitFor(() -> run.out().endsWith("x.proof\n"));
            final Path proof = Path.of(run.out()
                    .substring(run.out().indexOf("proof: ") + "proof: ".length())
                    .strip());
            run.interrupt();
            try (Stream<Path> files = Files.list(proof.getParent())) {
                assertEquals(List.of(proof), files.toList());
            }
            IoUtil.delete(proof.getParent().toFile(), false);
        }
    }

    @Test
    @Tag("nightly")
    void shouldBreakALedgerAsTold() throws Exception {
        final CommandRun run = Forked.withInput("""
                put colour green
                damage 4 flip overlay
                kill 1
                get colour --proof
                members 2 3 4
                members
                delete colour
                start 1
                get colour
                kill 3
                kill 2
                put colour
                get
                members 2 3 4
                members 5
                jump 2
                quit
                """.getBytes(UTF_8), "try", "ledger", "--port", "0");
        assertEquals(0, run.exitCode(), run::toString);
        final String[] patterns = {
            "4 nodes; 1, 2 and 3 keep the ledger, [123] leads\\. Page: http://127\\.0\\.0\\.1:\\d+/",
            "height \\d+, \\d+ ms",
            "node 4: overlay has a flipped bit in byte \\d+",
            "node 4 starts",
            "node 4 has halted, and gets its remedy: .+/4/overlay: is missing or damaged.+",
            "node 4 is healthy after \\d+\\.\\d s",
            "writes continue after \\d+\\.\\d s; [23] leads",
            "green at height \\d+, signed by [23] of 3: .+colour\\.proof",
            "epoch \\d+; the longest write took \\d+ ms",
            "2, 3 and 4 keep the ledger, [234] leads",
            "height \\d+, \\d+ ms",
            "node 1 starts",
            "node 1 can use the ledger after \\d+\\.\\d s",
            "no value at height \\d+",
            "writes continue after \\d+\\.\\d s; [24] leads",
        };
        final String[] lines = run.out().lines().toArray(String[]::new);
        assertEquals(patterns.length, lines.length, run::toString);
        for (int i = 0; i < lines.length; i++) {
            assertTrue(lines[i].matches(patterns[i]), lines[i]);
        }
        assertEquals("""
                venation: too few members run, so the ledger cannot change. Start one of them, or continue without them: recover
                venation: put: add a key and a value
                venation: get: add a key, and --proof for a proof
                venation: too few of these nodes run. Start more of them first
                venation: '5': must be the number of a node, from 1 to 4
                venation: jump: unknown command. Use put, get, delete, members, recover, damage, kill, start, stop, cont, cut, heal or quit
                """, run.err());
        final Path proof = Path.of(lines[7].substring(lines[7].indexOf(": ") + 2));
        assertTrue(CommandRun.of("inspect", proof.toString()).out().contains(": colour is green\n"));
        IoUtil.delete(proof.getParent().toFile(), false);
    }

    @Test
    @Tag("nightly")
    void shouldWriteDuringACutAsTold() throws Exception {
        final CommandRun run = Forked.withInput("""
                put colour green
                cut 1 2 | 3 4 5
                put --provisional colour red --at 1
                get colour --at 1
                put colour blue --at 4
                put shape round --provisional --at 2
                heal
                get colour --at 5
                put colour --at 9
                get
                jump 2
                quit
                """.getBytes(UTF_8), "try", "cut", "--port", "0");
        assertEquals(0, run.exitCode(), run::toString);
        final String[] patterns = {
            "5 nodes; 3, 4 and 5 keep the ledger, [345] leads\\. Page: http://127\\.0\\.0\\.1:\\d+/",
            "height \\d+",
            "no bytes pass between \\[1, 2] and \\[3, 4, 5]",
            "provisional, known to [12] of 5 nodes",
            "red, provisional",
            "height \\d+",
            "provisional, known to [12] of 5 nodes",
            "all lines work",
            "colour is blue \\(height \\d+\\); red is at conflicts/colour/…; 1 other provisional write merged",
            "blue at height \\d+",
        };
        final String[] lines = run.out().lines().toArray(String[]::new);
        assertEquals(patterns.length, lines.length, run::toString);
        for (int i = 0; i < lines.length; i++) {
            assertTrue(lines[i].matches(patterns[i]), lines[i]);
        }
        assertEquals("""
                venation: '9': must be the number of a node, from 1 to 5
                venation: get: add a key
                venation: jump: unknown command. Use put, get, delete, kill, start, stop, cont, cut, heal or quit
                """, run.err());
    }

    @Test
    @Tag("nightly")
    void shouldProveALieAsTold() throws Exception {
        final CommandRun run = Forked.withInput("""
                put colour green
                lie 2
                lie 3
                kill 3
                get colour --proof
                members
                quit
                """.getBytes(UTF_8), "try", "strangers", "--port", "0");
        assertEquals(0, run.exitCode(), run::toString);
        final String[] patterns = {
            "4 nodes, one of them may lie\\. Page: http://127\\.0\\.0\\.1:\\d+/",
            "height \\d+, signed by 2 of 4, \\d+ ms",
            "node 2 now sends each peer something else",
            "node [134] has proof against node 2: two votes in round \\d+, .+2\\.evidence",
            "writes continue after \\d+\\.\\d s",
            "green at height \\d+, signed by 2 of 4: .+colour\\.proof",
        };
        final String[] lines = run.out().lines().toArray(String[]::new);
        assertEquals(patterns.length, lines.length, run::toString);
        for (int i = 0; i < lines.length; i++) {
            assertTrue(lines[i].matches(patterns[i]), lines[i]);
        }
        assertEquals("""
                venation: lie: no other node may lie
                venation: members: unknown command. Use put, get, delete, lie, damage, kill, start, stop, cont, cut, heal or quit
                """, run.err());
        final Path evidence = Path.of(lines[3].substring(lines[3].lastIndexOf(", ") + 2));
        final CommandRun inspected = CommandRun.of("inspect", evidence.toString());
        assertTrue(inspected.out().matches("node \\S+ has lied: two votes in round \\d+\n"), inspected::toString);
        final byte[] bytes = Files.readAllBytes(evidence);
        bytes[bytes.length - 1] ^= 1; // of a signature
        assertEquals(1, CommandRun.withInput(bytes, "inspect", "-").exitCode());
        IoUtil.delete(evidence.getParent().toFile(), false);
    }

    @Test
    @Tag("nightly")
    void shouldMoveMoneyAsTold() throws Exception {
        final CommandRun run = Forked.withInput("""
                run 1
                kill client
                run
                put colour green
                quit
                """.getBytes(UTF_8), "try", "bank", "--port", "0");
        assertEquals(0, run.exitCode(), run::toString);
        assertLinesMatch(
                List.of(
                        "4 nodes keep 2 ledgers with 1,000 accounts each\\. Page: http://127\\.0\\.0\\.1:\\d+/",
                        "[\\d,]+ transfers, \\d+ of them retried; the total was right in all \\d+ reads",
                        "\\d transfers were unfinished: \\d committed, \\d aborted, after \\d+\\.\\d s"),
                run.out().lines().toList());
        assertEquals("""
                venation: run: add the number of seconds, from 1 to 3600
                venation: put: unknown command. Use run, kill, start, stop, cont, cut, heal or quit
                """, run.err());
    }

    @Test
    @Tag("nightly")
    void shouldStoreFilesInANetworkAsTold(@TempDir final Path folder) throws Exception {
        final Path site = Files.createDirectory(folder.resolve("site"));
        Files.writeString(site.resolve("index.html"), "<p>Hello");
        final Path file = folder.resolve("file");
        final byte[] contents = new byte[1_000_000];
        new Random(12_288).nextBytes(contents);
        Files.write(file, contents);
        final CommandRun run = Forked.withInput(
                """
                put FOLDER/file
                put FOLDER/file
                name FOLDER/site my-site
                kill 4
                get my-site FOLDER/site-copy
                kill 3
                put
                get my-site
                name FOLDER/site
                name FOLDER/site my-site
                jump 2
                quit
                """.replace("FOLDER", folder.toString()).getBytes(UTF_8),
                "try",
                "network",
                "--nodes",
                "4",
                "--port",
                "0");
        assertEquals(0, run.exitCode(), run::toString);
        final String[] patterns = {
            "4 nodes, 3 copies of every frame\\. Page: http://127\\.0\\.0\\.1:\\d+/",
            "1\\.00 MB in 1 file, \\d+ frames, each durable on at least 2 of its 3 nodes, \\d+ sent, .*",
            "[0-9a-f]{64}",
            "1\\.00 MB in 1 file, same root, \\d+ frames, each durable on at least 2 of its 3 nodes, nothing sent, .*",
            "[0-9a-f]{64}",
            "\\d+ frames, each durable on at least 2 of its 3 nodes, \\d+ sent, .*",
            "[0-9a-f]{64}",
            "Page: http://my-site\\.localhost:\\d+/",
            "node 4 had copies of \\d+ frames?",
            "3 copies again after \\d+ s, .* moved \\(grace period here: 5s\\)",
            "8 bytes in 1 file, verified, .*",
            "node 3 had copies of \\d+ frames?",
        };
        final String[] lines = run.out().lines().toArray(String[]::new);
        assertEquals(patterns.length, lines.length, run::toString);
        for (int i = 0; i < lines.length; i++) {
            assertTrue(lines[i].matches(patterns[i]), lines[i]);
        }
        assertEquals(lines[2], lines[4]);
        assertEquals("""
                venation: too few nodes run for 3 copies. Start one of them
                venation: put: add a file or directory
                venation: get: add a stored object, and a new file or directory
                venation: name: add a file or directory, and a name for it
                venation: name my-site: there is a snapshot of that name. Choose another one, or replace it: venation snapshot create --replace
                venation: jump: unknown command. Use put, get, name, damage, kill, start, stop, cont, cut, heal or quit
                """, run.err());
        assertEquals("<p>Hello", Files.readString(folder.resolve("site-copy/index.html")));
    }
}
