package io.venation.cli.internal.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Polling;
import io.venation.cli.internal.option.PasswordOption;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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

    /** {@code .ci/run} does the same for 20 s, and {@link TryFaultsTest} for hundreds of faults. */
    @Test
    @Tag("slow")
    void shouldSurviveFaults() throws Exception {
        final CommandRun run = Forked.withInput(new byte[0], "try", "nodes", "--port", "0", "--seconds", "5", "--json");
        assertEquals(0, run.exitCode(), run::toString);
        final Map<String, Object> result = JSON.std.mapFrom(run.out());
        assertEquals(true, result.get("ok"), run::toString);
        assertTrue((int) result.get("messages") > 0, run::toString);
    }

    /** The password is for the keys of the user, not for those of the trial. */
    @Test
    @Tag("slow")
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
}
