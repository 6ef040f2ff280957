package io.venation.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.jr.ob.JSON;

/** Runs benchmarks for the tests, each in a process of its own. No test checks a measured value. */
public final class BenchRuns {
    private BenchRuns() {}

    /** Runs a benchmark with {@code --json}, and counts its rows. Only the further words may contain spaces. */
    public static void assertRows(final int rowCount, final String benchmark, final String... further)
            throws IOException, InterruptedException {
        final List<String> words = new ArrayList<>(List.of(("bench " + benchmark + " --json").split(" ")));
        words.addAll(List.of(further));
        final List<Object> rows = JSON.std.listFrom(output(words.toArray(String[]::new)));
        assertEquals(rowCount, rows.size(), rows::toString);
    }

    static String output(final String... words) throws IOException, InterruptedException {
        final Process process =
                command(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    public static ProcessBuilder command(final String... words) throws IOException, InterruptedException {
        final List<String> command =
                new ArrayList<>(TestLauncher.command(List.of(words).contains("kernels")));
        command.addAll(List.of(words));
        return new ProcessBuilder(command);
    }
}
