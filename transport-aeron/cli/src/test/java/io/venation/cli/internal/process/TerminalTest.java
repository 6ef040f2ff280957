package io.venation.cli.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.EndlessFile;
import io.venation.cli.Forked;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the command on a terminal, which {@code script} of util-linux provides. It must show progress, and Ctrl-C must
 * end it.
 */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
class TerminalTest {
    private static final String CTRL_C = "\u0003";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"1, replicate SOURCE TARGET", "2, replicate SOURCE TARGET", "1, store put SOURCE --store TARGET"})
    void shouldCleanUpAfterCtrlC(final int times, final String command) throws Exception {
        final Path source = folder.resolve("endless");
        final Path target = folder.resolve("target");
        EndlessFile.create(source);
        final String[] arguments = command.replace("SOURCE", source.toString())
                .replace("TARGET", target.toString())
                .split(" ");
        try (Forked forked = Forked.start(Forked.ON_A_TERMINAL, Map.of("TERM", "xterm"), arguments)) {
            forked.waitFor(() -> forked.out().contains("MB/s"));
            final long pid = forked.process()
                    .descendants()
                    .filter(process -> process.info().command().orElse("").endsWith("java"))
                    .findFirst()
                    .orElseThrow()
                    .pid();
            final OutputStream keys = forked.process().getOutputStream();
            keys.write(CTRL_C.repeat(times).getBytes(StandardCharsets.US_ASCII));
            keys.flush();
            final CommandRun outcome = forked.outcome();
            assertEquals(130, outcome.exitCode(), outcome::toString);
            assertTrue(outcome.out().contains("venation: interrupted"), outcome::toString);
            assertEquals(0, count(Path.of("/dev/shm"), "venation-" + pid + "-"), "shared memory remains");
            assertEquals(0, count(folder, ".venation-"), "temporary files remain");
        }
        if (command.startsWith("store")) {
            final CommandRun next = CommandRun.of("store", "verify", "--store", target.toString());
            assertEquals("", next.err(), "the store was closed");
        }
    }

    private static long count(final Path directory, final String prefix) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().startsWith(prefix))
                    .count();
        }
    }
}
