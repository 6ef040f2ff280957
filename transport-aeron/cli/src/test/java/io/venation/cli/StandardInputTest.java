package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.internal.option.DefaultStore;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code store put -} as a process, with the store in the environment. */
@Tag("nightly")
class StandardInputTest {
    @TempDir
    private Path store;

    @Test
    void shouldStoreStandardInputInTheStoreOfTheEnvironment() throws Exception {
        try (Forked put = put()) {
            try (OutputStream input = put.process().getOutputStream()) {
                input.write("text".getBytes(StandardCharsets.US_ASCII));
            }
            final CommandRun run = put.outcome();
            assertEquals(0, run.exitCode(), run::toString);
            final String root = run.out().lines().toList().getLast();
            assertEquals(
                    "text",
                    CommandRun.of("store", "cat", "--store", store.toString(), root)
                            .out());
        }
        try (Forked put = put()) { // waits for input
            final String holder = "pid " + put.process().pid() + " ";
            put.waitFor(() -> Files.readString(store.resolve("venation.lock")).contains(holder));
            put.signal("INT");
            final CommandRun run = put.outcome();
            assertEquals("venation: interrupted\n", run.err());
            assertEquals("", run.out());
        }
        final CommandRun roots = CommandRun.of("store", "ls", "--store", store.toString());
        assertEquals(1, roots.out().lines().count(), roots::toString);
    }

    /** The JVM prints a warning if the young generation is larger than the initial heap. */
    @Test
    void shouldPrintNoWarningOfTheJvmWithTheData() throws Exception {
        final CommandRun put = CommandRun.withInput(new byte[] {'a'}, "store", "put", "--store", store.toString(), "-");
        final String root = put.out().lines().toList().getLast();
        final CommandRun cat = Forked.run(
                List.of(),
                Map.of("JAVA_TOOL_OPTIONS", "-Xms128m -Xmx1g -Xmn256m"),
                "store",
                "cat",
                "--store",
                store.toString(),
                root);
        assertEquals("a", cat.out());
        assertTrue(cat.err().contains("[warning]"), cat::toString);
    }

    private Forked put() throws Exception {
        return Forked.start(List.of(), Map.of(DefaultStore.VARIABLE, store.toString()), "store", "put", "-");
    }
}
