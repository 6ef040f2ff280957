package io.venation.cli.internal.command.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.journal.internal.FrameLocation;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import tools.jackson.jr.ob.JSON;

/** Runs the commands of a link on one journal, for tests. */
record JournalCommands(Path directory) {
    /** Returns the words of a command such as {@code write --lines}. */
    String[] words(final String command) {
        final List<String> words = new ArrayList<>(List.of(("link " + command).split(" ")));
        words.add(2, directory.toString());
        return words.toArray(String[]::new);
    }

    CommandRun run(final String command, final String input) {
        return CommandRun.withInput(input.getBytes(UTF_8), words(command));
    }

    /** Returns the output of a command that must succeed. */
    String out(final String command) {
        final CommandRun run = run(command, "");
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    /** Returns the error of a command that must fail. */
    String error(final String command) {
        final CommandRun run = run(command, "");
        assertEquals(1, run.exitCode(), run::toString);
        return run.err();
    }

    /** Writes each line into a frame of its own. */
    void write(final String command, final String... lines) {
        for (final String line : lines) {
            final CommandRun run = run(command, line + "\n");
            assertEquals(0, run.exitCode(), run::toString);
        }
    }

    Map<String, Object> status() throws IOException {
        return JSON.std.mapFrom(out("status --json"));
    }

    void damage(final long sequence) throws IOException {
        final FrameLocation location = FrameLocation.of(directory, sequence);
        try (RandomAccessFile file = new RandomAccessFile(location.file().toFile(), "rw")) {
            file.seek(location.payloadOffset());
            file.write(0);
        }
    }

    /** Cuts the segment off inside a frame. */
    void truncate(final long sequence) throws IOException {
        final FrameLocation location = FrameLocation.of(directory, sequence);
        try (RandomAccessFile file = new RandomAccessFile(location.file().toFile(), "rw")) {
            file.setLength(location.payloadOffset());
        }
    }

    /** Runs the last command that a text recommends for this journal. */
    CommandRun follow(final String advice) {
        final List<MatchResult> commands = Pattern.compile(
                        "venation (link \\w+ " + Pattern.quote(directory.toString()) + "[^`\n]*)")
                .matcher(advice)
                .results()
                .toList();
        assertFalse(commands.isEmpty(), advice);
        return CommandRun.of(commands.getLast().group(1).split(" "));
    }

    static void assertContains(final String part, final String text) {
        assertTrue(text.contains(part), () -> part + " is not in\n" + text);
    }
}
