package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Tests that commands escape newlines, escape sequences and bidirectional controls in names. */
class ForeignNamesTest {
    private static final String CONTROLS = "x\n\u001B[2J\u007F\u009B\u202Ey";
    private static final String ESCAPED = "x\\n\\u001b[2J\\u007f\\u009b\\u202ey";
    /** Characters that the names of snapshots may contain, unlike control characters. */
    private static final String BIDIRECTIONAL = "x\u202Ey";

    @TempDir
    private Path folder;

    private String store;
    private Path tree;
    private String root;

    @BeforeEach
    void fill() throws IOException {
        store = folder.resolve("store").toString();
        tree = Files.createDirectory(folder.resolve("tree"));
        Files.createSymbolicLink(tree.resolve("link"), Path.of("/" + CONTROLS));
        assertLines(2, "snapshot", "create", "--store", store, BIDIRECTIONAL, tree.toString());
        Files.createDirectory(tree.resolve(Path.of(tree + "/" + CONTROLS)));
        root = assertLines(2, "store", "put", "--store", store, tree.toString()).getLast();
        assertLines(2, "snapshot", "create", "--store", store, BIDIRECTIONAL + "2", "--root", root);
    }

    @Test
    void shouldPrintEachNameOnOneLineWithoutControls() throws IOException {
        assertContains(ESCAPED, assertLines(2, "store", "ls", "--store", store, root));
        assertContains("x\\u202ey", assertLines(2, "snapshot", "list", "--store", store));
        assertContains(
                ESCAPED, assertLines(1, "snapshot", "diff", "--store", store, BIDIRECTIONAL, BIDIRECTIONAL + "2"));
        final String json =
                assertLines(2, "store", "ls", "--store", store, root, "--json").getLast();
        assertEquals(CONTROLS, JSON.std.mapFrom(json).get("name"), "JSON has the exact name");
        for (final String[] failing : new String[][] {
            {"store", "cat", "--store", store, root + "/" + CONTROLS},
            {"store", "get", "--store", store, root + "/" + CONTROLS + "/" + CONTROLS, folder.toString()},
            {"store", "ls", "--store", folder + "/" + CONTROLS},
            {"store", "put", "--store", store, folder + "/" + CONTROLS},
            {"snapshot", "restore", "--store", store, CONTROLS + "3", folder.toString()},
            {"snapshot", "sync", folder + "/" + CONTROLS, store},
            {"replicate", folder + "/" + CONTROLS, folder + "/copy"},
            {"inspect", folder + "/" + CONTROLS},
            {"hash", folder + "/" + CONTROLS},
            {"replicate", "--transport", CONTROLS, "a", "b"}
        }) {
            assertContains(ESCAPED.substring(ESCAPED.indexOf("[")), assertLines(1, failing));
        }
    }

    private static void assertContains(final String text, final List<String> lines) {
        assertEquals(true, lines.stream().anyMatch(line -> line.contains(text)), () -> text + " in " + lines);
    }

    /** Returns the lines of both outputs, and checks that all characters are printable. */
    private static List<String> assertLines(final int count, final String... args) {
        final CommandRun run = CommandRun.of(args);
        final List<String> lines =
                new ArrayList<>((run.out() + run.err()).lines().toList());
        final String message = Arrays.toString(args) + ": " + lines;
        assertEquals(count, lines.size(), message);
        for (final String line : lines) {
            assertEquals(
                    0,
                    line.codePoints()
                            .filter(c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT)
                            .count(),
                    message);
        }
        return lines;
    }
}
