package io.venation.cli.internal.command.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteRole;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what {@code link read} holds back, and what it counts as delivered. */
@Timeout(120)
final class LinkReadTest {
    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    private String[] words(final String command) {
        final List<String> words = new ArrayList<>(List.of(("link " + command).split(" ", -1)));
        words.add(2, directory.toString());
        return words.toArray(String[]::new);
    }

    private CommandRun run(final String command, final String input) {
        final CommandRun run = CommandRun.withInput(input.getBytes(UTF_8), words(command));
        assertEquals(0, run.exitCode(), run::toString);
        return run;
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldStopAtTheWatermarkAndSaySo(final String write) throws Exception {
        run(write, "a\n");
        try (JournalControl control = JournalControl.open(directory)) {
            control.notePeer(true);
        }
        run(write + " --acknowledge durable", "b\n");
        for (final String read : List.of("read", "read --consumer billing")) {
            final CommandRun run = run(read, "");
            assertEquals("a\n", run.out());
            assertTrue(run.err().contains("s from 1 to 1 are not acknowledged"), run::toString);
        }
        assertTrue(run("read --from end", "").err().contains("Continue with --from 1"));
        assertTrue(run("consumer audit --to end", "").out().endsWith(" 1\n"));
        assertEquals("a\nb\n", run("read --unacknowledged", "").out());
        assertEquals("b\n", run("read --consumer billing --unacknowledged", "").out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldFailAtTheFramesThatACopyHasLost(final String write) throws Exception {
        run(write, "a\n");
        run(write, "b\n");
        try (JournalControl control = JournalControl.open(directory)) {
            control.update(state -> state.apply(new SiteRole.Follow()));
        }
        new JournalCommands(directory).truncate(1);
        final CommandRun read = CommandRun.withInput(new byte[0], words("read"));

        assertEquals(1, read.exitCode(), read::toString);
        assertEquals("a\n", read.out());
        assertTrue(read.err().contains("were durable here"), read::toString);
    }

    /** The shell's {@code read} takes exactly one line from the pipe. */
    private CommandRun readOneLine(final String command) throws Exception {
        final List<String> shell = List.of("bash", "-o", "pipefail", "-c", "\"$@\" | read -r", "bash");
        try (Forked read = Forked.start(shell, Map.of(), words(command))) {
            return read.outcome();
        }
    }

    @Test
    @Tag("slow")
    void shouldEndBeforeACallerThatReadsAfterTheExit(@TempDir final Path folder) throws Exception {
        run("write --lines", "a\nb\n");
        final String script = "mkfifo \"$0\"; exec 3<>\"$0\"; \"$@\" >&3 && head -n 2 <&3";
        final List<String> shell =
                List.of("bash", "-c", script, folder.resolve("pipe").toString());
        try (Forked read = Forked.start(shell, Map.of(), words("read"))) {
            final CommandRun run = read.outcome();
            assertEquals("a\nb\n", run.out(), run::toString);
            assertTrue(run.err().contains("read the messages from 0 on. Continue with --from 2"), run::toString);
        }
    }

    @Test
    @Tag("slow")
    void shouldStopFollowingAQuietStreamWhenTheNextProgramEnds() throws Exception {
        run("write --lines", "");
        final List<String> shell = List.of("bash", "-o", "pipefail", "-c", "\"$@\" | true", "bash");
        try (Forked empty = Forked.start(shell, Map.of(), words("read --follow"))) {
            assertEquals(1, empty.outcome().exitCode());
        }

        run("write --lines", "a\nb\n");
        assertEquals(1, readOneLine("read --follow --consumer billing").exitCode());
        assertTrue(run("read --consumer billing", "").out().endsWith("b\n"));
    }

    @Test
    @Tag("slow")
    void shouldCountOnlyWhatHasLeftThePipe() throws Exception {
        run("write --lines", "a\nb\nc\n");
        final CommandRun plain = readOneLine("read");
        assertEquals(1, plain.exitCode(), plain::toString);
        assertTrue(plain.err().contains("Continue with --from 1"), plain::toString);

        assertEquals(1, readOneLine("read --consumer billing").exitCode());
        assertTrue(run("read --consumer billing", "").out().endsWith("b\nc\n"));

        run("write --lines", "d\n");
        assertEquals(0, readOneLine("read --consumer billing").exitCode());
        assertEquals("", run("read --consumer billing", "").out());
    }
}
