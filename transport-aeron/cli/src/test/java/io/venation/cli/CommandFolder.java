package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.transfer.TreeComparison;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.jr.ob.JSON;

/** Runs command lines on the files of a test. In a line, a word that starts with {@code ./} is a path in the folder. */
record CommandFolder(Path path) {
    /** Fields of recorded output that have another name now. */
    private static final Map<String, String> RENAMED =
            Map.of("address", "digest", "content_address", "digest", "owed", "incomplete");

    /** Unpacks an archive that {@code src/test/sh/record-data} has written, with its modes and times. */
    static CommandFolder unpack(final String archive, final Path path) throws IOException, InterruptedException {
        final Path file = path.resolve(archive + ".tar.xz");
        try (InputStream in = CommandFolder.class.getResourceAsStream(archive + ".tar.xz")) {
            Files.copy(in, file);
        }
        final Process tar = new ProcessBuilder(
                        "tar", "-xJpf", file.toString(), "--no-same-owner", "-C", path.toString())
                .redirectErrorStream(true)
                .start();
        final String output = new String(tar.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, tar.waitFor(), output);
        return new CommandFolder(path);
    }

    String[] words(final String line) {
        return Stream.of(line.split(" "))
                .map(word ->
                        word.startsWith("./") ? path.resolve(word).normalize().toString() : word)
                .toArray(String[]::new);
    }

    CommandRun run(final String line) {
        return CommandRun.of(words(line));
    }

    /** Returns the output of a command, which must succeed. */
    String output(final String line) {
        return outputOf(run(line));
    }

    static String outputOf(final CommandRun run) {
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    /** Repeats a command until it succeeds, for example after an election, and returns its output. */
    String await(final String line) throws InterruptedException {
        return await(line, _ -> true);
    }

    /** Repeats a command until it succeeds with the expected output, and returns that. */
    String await(final String line, final Predicate<String> isExpected) throws InterruptedException {
        final long startNs = System.nanoTime();
        while (true) {
            final CommandRun run = run(line);
            if (run.exitCode() == 0 && isExpected.test(run.out())) {
                return run.out();
            }
            assertTrue(System.nanoTime() - startNs < TimeUnit.MINUTES.toNanos(2), () -> line + ": " + run);
            Thread.sleep(500);
        }
    }

    /** Waits until a journal has a consumer that continues at a message. */
    void awaitConsumer(final String journal, final String name, final int next) throws InterruptedException {
        await(
                "link status --json " + journal,
                status -> JSON.std.mapFrom(status).get("consumers") instanceof final List<?> consumers
                        && consumers.stream()
                                .map(consumer -> (Map<?, ?>) consumer)
                                .anyMatch(consumer -> name.equals(consumer.get("name"))
                                        && Integer.valueOf(next).equals(consumer.get("next"))));
    }

    /** Checks that a command prints each field of the recorded JSON lines, with its value. */
    void assertPrints(final String recordedFile, final String line) throws IOException {
        final List<String> recorded = Files.readAllLines(path.resolve(recordedFile));
        final List<String> printed = output(line + " --json").lines().toList();
        assertEquals(recorded.size(), printed.size(), line);
        for (int i = 0; i < recorded.size(); i++) {
            final Map<String, Object> fields = JSON.std.mapFrom(printed.get(i));
            JSON.std
                    .mapFrom(recorded.get(i))
                    .forEach((name, value) -> assertEquals(value, fields.get(presentName(name)), line + ": " + name));
        }
    }

    static String presentName(final String recordedField) {
        return RENAMED.getOrDefault(recordedField, recordedField);
    }

    /** Checks that a directory has the contents of {@code ./source}. */
    void assertCopy(final String name) throws IOException {
        TreeComparison.assertSameContents(path.resolve("source"), path.resolve(name), name);
    }
}
