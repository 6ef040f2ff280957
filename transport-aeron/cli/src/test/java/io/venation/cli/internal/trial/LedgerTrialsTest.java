package io.venation.cli.internal.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Gives commands to the trials with one ledger. */
@Timeout(1_800)
@Tag("slow")
final class LedgerTrialsTest {
    @Test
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
}
