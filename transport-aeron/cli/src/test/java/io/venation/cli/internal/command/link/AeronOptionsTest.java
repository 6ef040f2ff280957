package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives the bridges wrong options. No driver runs, so no channel is opened. */
final class AeronOptionsTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "write, --lines, 2, --aeron-dir: needs --from-aeron",
        "read, --stream-id 0, 2, --stream-id: needs --to-aeron",
        "write, --from-aeron aeron:ipc, 2, needs --stream-id",
        "write, --stream-id 1 --from-aeron aeron:ipc --positions, 2, --positions and --from-aeron",
        "read, --stream-id 1 --to-aeron aeron:ipc --framed, 2, --framed and --to-aeron",
        "write, --stream-id 1 --from-aeron ipc, 2, must be an Aeron channel",
        "write, --stream-id 1 --from-aeron aeron:udp?endpoint=localhost:0|reliable=false --open, 2, would hide",
        "read, --stream-id 1 --to-aeron aeron-spy:aeron:udp?endpoint=localhost:0, 2, a spy cannot publish",
        "read, --stream-id 1 --to-aeron aeron:udp?control-mode=manual, 2, adds no destinations",
        "read, --stream-id 1 --to-aeron aeron:udp?endpoint=localhost:1, 2, add --open",
        "write, --stream-id 1 --from-aeron aeron:udp?endpoint=0.0.0.0:0, 2, add --open",
        "write, --stream-id 1 --from-aeron aeron:udp?endpoint=0.0.0.0:0 --open, 1, no Aeron media driver",
        "read, --stream-id 1 --to-aeron aeron:ipc, 1, no Aeron media driver"
    })
    void shouldFailBeforeItCreatesAJournal(
            final String command, final String options, final int exitCode, final String problem) {
        final Path journal = folder.resolve("journal");
        final CommandRun run = CommandRun.of(
                ("link " + command + " " + journal + " --aeron-dir " + folder + " " + options).split(" "));
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().contains(problem), run::toString);
        assertFalse(Files.exists(journal));
    }
}
