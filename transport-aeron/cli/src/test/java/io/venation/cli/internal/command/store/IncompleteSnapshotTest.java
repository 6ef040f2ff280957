package io.venation.cli.internal.command.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Threaded;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

@Timeout(120)
final class IncompleteSnapshotTest {
    /** Fails also for root, who can read all files. */
    private static final String REFUSED = "bad/.venation-notes";

    @TempDir
    private Path work;

    @BeforeEach
    void fill() throws IOException {
        Files.writeString(Files.createDirectories(work.resolve("src/bad")).resolve("a.txt"), "a");
        Files.writeString(Files.createDirectories(work.resolve("src/good")).resolve("z.txt"), "z");
        Files.createFile(work.resolve("src/" + REFUSED));
    }

    /** In the words, @ stands for the directory of the test. */
    private CommandRun run(final int exitCode, final String words) {
        final CommandRun run = CommandRun.of(Stream.of(words.split(" ", -1))
                .map(word -> word.replace("@", work + "/"))
                .toArray(String[]::new));
        assertEquals(exitCode, run.exitCode(), run::toString);
        return run;
    }

    @Test
    void shouldRecordAndShowThatASnapshotIsIncomplete() throws IOException {
        final CommandRun created = run(3, "snapshot create s @src --store @first --json");
        final Map<String, Object> fields = JSON.std.mapFrom(created.out());
        assertEquals(false, fields.get("complete"));
        assertTrue(fields.get("failed").toString().contains("path=" + REFUSED), created::toString);
        assertTrue(created.err().contains("not copied: " + REFUSED), created::toString);

        run(0, "snapshot sync @first @st");
        run(0, "store verify --store @st");
        assertTrue(run(0, "snapshot list --store @st").out().endsWith(" s (incomplete: lacks 1 entry)\n"));
        assertTrue(run(3, "snapshot restore s @copy --store @st").err().contains("s is incomplete"));
        assertEquals("z", Files.readString(work.resolve("copy/good/z.txt")));
        run(3, "store ls s --store @st");
        run(0, "store get s/good @good --store @st");
        run(3, "snapshot create part --root s/bad --store @st");
        final String warnings = run(3, "snapshot diff s/good part --store @st").err();
        assertTrue(warnings.contains("part is incomplete") && !warnings.contains("good"), warnings);
    }

    @Test
    void shouldKeepTheContentsOfACompleteSnapshotThatItReplaces() throws IOException {
        final Object root = JSON.std
                .mapFrom(run(0, "snapshot create s @src --exclude .ven* --store @st --json")
                        .out())
                .get("root");
        Files.delete(work.resolve("src/bad/a.txt"));
        assertTrue(run(3, "snapshot create s @src --replace --store @st").err().contains(root.toString()));
        run(0, "store sweep --store @st");
        assertEquals("a", run(0, "store cat " + root + "/bad/a.txt --store @st").out());
    }

    @Test
    void shouldNotCallARootWithoutARecordComplete() throws IOException {
        final Object root = JSON.std
                .mapFrom(run(3, "store put @src --store @st --json").out())
                .get("root");
        final String get = "store get --json --store @st " + root;
        assertEquals(false, JSON.std.mapFrom(run(3, get + " @all").out()).get("complete"));
        run(3, "snapshot create s --store @st --root " + root);
        assertEquals(false, JSON.std.mapFrom(run(3, get + "/bad @bad").out()).get("complete"));
    }

    @Test
    void shouldSendWhatThereIsAndExitWith3() throws Exception {
        final String files = FreePort.findAddress();
        try (Threaded _ = Threaded.start("receive", "--page=0", "--listen", files, "--into", work + "/inbox")) {
            assertTrue(run(3, "send @src --to " + files).err().contains("not copied: " + REFUSED));
            assertEquals("z", Files.readString(work.resolve("inbox/src/good/z.txt")));
        }
        run(3, "snapshot create s @src --store @st");
        final String objects = FreePort.findAddress();
        try (Threaded _ = Threaded.start("receive", "--page=0", "--listen", objects, "--store", work + "/copy")) {
            assertTrue(run(3, "send s --store @st --to " + objects).err().contains("s is incomplete"));
            run(3, "send s/bad --store @st --to " + objects);
            run(0, "send s/good --store @st --to " + objects);
        }
        assertEquals("z", run(0, "store cat s/good/z.txt --store @copy").out());
    }

    @Test
    void shouldSkipAFifoUnlessStrict() throws Exception {
        assertEquals(
                0, new ProcessBuilder("mkfifo", work + "/src/good/pipe").start().waitFor());
        run(1, "store put @src/good --strict --store @st");
        assertFalse(Files.exists(work.resolve("st")));
        assertTrue(run(0, "store put @src/good --store @st").err().contains("skipped: pipe"));
        run(3, "store put @src --store @st");
    }

    @Test
    void shouldListTheSelectionInADryRun() throws IOException {
        Files.writeString(work.resolve("list"), "# note\r\n+ z.txt \r\n\r\n/bad/\r\n", StandardCharsets.UTF_16);
        final String put = "store put @src --dry-run --store @src/bad/st ";
        assertTrue(run(0, put + "--exclude x --exclude-from @list --exclude *.txt")
                .out()
                .startsWith("good/\ngood/z.txt\ndry run"));
        assertTrue(run(0, put + "--exclude *.txt --exclude-from @list").out().startsWith("good/\ndry run"));
        run(1, put + "--exclude good");
        assertFalse(Files.exists(work.resolve("src/bad/st")));
    }

    @Test
    void shouldRefuseASelectionThatCannotWork() throws IOException {
        Files.writeString(work.resolve("list"), "a\n[b\n");
        assertTrue(
                run(2, "store put @src --exclude-from @list --store @st").err().contains("list: line 2: "));
        run(2, "store put @src --exclude-from @nothing --store @st");
        run(2, "store put - --dry-run --store @st");
        assertFalse(Files.exists(work.resolve("st")));
    }
}
