package io.venation.bench.internal;

import static io.venation.bench.BenchRuns.assertRows;
import static io.venation.bench.BenchRuns.command;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.bench.internal.wan.EmulatedLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the help and the options of {@code bench}, and runs the short benchmarks of stored data. */
final class BenchCommandTest {
    @TempDir
    private Path directory;

    @Test
    void shouldHaveHelpTextsThatCanBeFormatted() {
        for (final CommandLine command :
                new CommandLine(new BenchCommand()).getSubcommands().values()) {
            final CommandLine.Model.UsageMessageSpec usage =
                    command.getCommandSpec().usageMessage();
            Stream.of(usage.description(), usage.footer())
                    .flatMap(Stream::of)
                    .forEach(text -> assertDoesNotThrow(() -> String.format(text), text));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicate --rounds 0", "replicate --files 0", "messages --sizes 15", "lan --mb 0"})
    void shouldRefuseCountsOutOfRange(final String arguments) {
        final CommandLine command = new CommandLine(new BenchCommand()).setErr(new PrintWriter(Writer.nullWriter()));
        assertEquals(2, command.execute(arguments.split(" ")));
    }

    @Test
    void shouldPrintRowsOfAMap() throws IOException, InterruptedException {
        assertRows(10, "tree --rounds 1 --entries 20000");
    }

    @ParameterizedTest
    @CsvSource({
        "store --mib 4 --file-mib 2 --index-entries 5000 --rounds 1, 55",
        "sync --frames 500 --differing 10 --rounds 2, 1",
        "replicate --mib 8 --rounds 1, 2"
    })
    @Tag("nightly")
    void shouldPrintRowsOfFiles(final String benchmark, final int rowCount) throws IOException, InterruptedException {
        assertRows(rowCount, benchmark, "--dir", directory.toString());
    }

    @Test
    @Tag("long")
    void shouldCompareCopiesWithRsync() throws IOException, InterruptedException {
        final int variantCount = EmulatedLine.isCommand("rsync") ? 2 : 1;
        assertRows(
                3 * variantCount + 1,
                "replicate --parts first-copy,unchanged,insertion,store-size --files 20 --insertion-mb 1 --rounds 1",
                "--dir",
                directory.toString());
    }

    /**
     * Some libraries unpack native code to {@code ~/.cache}. Some systems mount that folder with {@code noexec}, so
     * loading the code fails and prints two stack traces.
     */
    @Test
    @Tag("nightly")
    void shouldUnpackNoNativeLibraryInTheHomeDirectoryForAStore() throws IOException, InterruptedException {
        final Path home = Files.createDirectory(directory.resolve("home"));
        final Path file = Files.writeString(directory.resolve("file"), "text");
        final ProcessBuilder put = command(
                "store",
                "put",
                file.toString(),
                "--store",
                directory.resolve("store").toString());
        put.command().add(1, "-Duser.home=" + home);
        final Process process = put.redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        try (Stream<Path> unpacked = Files.walk(home)) {
            assertEquals(List.of(home), unpacked.toList());
        }
    }
}
