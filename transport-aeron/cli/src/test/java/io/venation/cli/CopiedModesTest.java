package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the modes of all kinds of copies. */
class CopiedModesTest {
    @TempDir
    private Path work;

    private Path source;
    private int copyCount;

    @BeforeEach
    void createSource() throws IOException {
        source = directory(work.resolve("source"), 0750);
        directory(source.resolve("spool"), 01777);
        directory(source.resolve("team"), 02775);
        Files.setAttribute(Files.writeString(source.resolve("tool"), "tool"), "unix:mode", 06750);
    }

    private static Path directory(final Path path, final int mode) throws IOException {
        return Files.setAttribute(Files.createDirectory(path), "unix:mode", mode);
    }

    private static String mode(final Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }

    private static CommandRun run(final Object... words) {
        final CommandRun run =
                CommandRun.of(Arrays.stream(words).map(Object::toString).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run::toString);
        return run;
    }

    private CommandRun inStore(final Object... words) {
        return run(Stream.concat(Arrays.stream(words), Stream.of("--store", work.resolve("store")))
                .toArray());
    }

    private Path get(final String object) {
        return get(object, work.resolve("copy" + copyCount++));
    }

    private Path get(final String object, final Path target) {
        assertEquals("", inStore("store", "get", object, target, "--keep-modes").err());
        return target;
    }

    private static String root(final CommandRun run) {
        return run.out().lines().toList().getLast();
    }

    private static void assertCopy(final CommandRun run, final Path copy, final String topMode) throws IOException {
        assertTrue(run.err().contains("tool: setuid and setgid dropped (mode 6750 becomes 750)"), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
        assertEquals(topMode, mode(copy));
        assertEquals("1777", mode(copy.resolve("spool")));
        assertEquals("2775", mode(copy.resolve("team")));
        assertEquals("750", mode(copy.resolve("tool")));
    }

    @Test
    void shouldKeepTheBitsOfDirectoriesAndReportThoseOfFiles() throws IOException {
        assertCopy(run("replicate", source, work.resolve("copy")), work.resolve("copy"), "750");
        assertCopy(inStore("snapshot", "create", "one", source), get("one"), "750");
        for (final CommandRun run : List.of(inStore("replicate", source), inStore("store", "put", source))) {
            assertCopy(run, get(root(run)), "700");
        }
    }

    @Test
    void shouldNarrowTheModesOfARestore() throws IOException {
        Files.setAttribute(Files.createFile(source.resolve("not-for-group")), "unix:mode", 0604);
        Files.setAttribute(Files.createFile(source.resolve("public")), "unix:mode", 0644);
        inStore("snapshot", "create", "all", source);
        final Path copy = work.resolve("copy");
        final CommandRun run = inStore("snapshot", "restore", "all", copy);
        assertTrue(run.err().contains("mode of 4 entries narrowed"), run::toString);
        assertEquals("700", mode(copy));
        assertEquals("700", mode(copy.resolve("tool")));
        assertEquals("600", mode(copy.resolve("not-for-group")));
        assertEquals("644", mode(copy.resolve("public")));
        assertEquals("2755", mode(copy.resolve("team")));
        assertEquals("1777", mode(copy.resolve("spool")));
    }

    @Test
    void shouldKeepTheGroupOnOneMachine() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")));
        final Path copy = work.resolve("copy");
        final List<String> names = List.of("", "team", "tool");
        for (final int gid : List.of(1_234, 2_345)) {
            for (final String name : names) {
                Files.setAttribute(source.resolve(name), "unix:gid", gid);
            }
            run("replicate", source, copy, "--incremental");
            for (final String name : names) {
                assertEquals(gid, Files.getAttribute(copy.resolve(name), "unix:gid"), name);
                assertEquals(mode(source.resolve(name)), mode(copy.resolve(name)), name);
            }
            assertEquals(
                    "dry run: nothing was changed\n",
                    run("replicate", source, copy, "--dry-run").out());
        }
    }

    @Test
    void shouldRestoreTheModeOfTheTopEntry() throws IOException {
        inStore("snapshot", "create", "all", source);
        inStore("snapshot", "create", "file", source.resolve("tool"));
        inStore("snapshot", "create", "part", "--root", "all/team", "--replace");
        inStore("snapshot", "create", "fixed", directory(work.resolve("fixed"), 0555));
        inStore("store", "sweep");

        assertEquals("750", mode(get("file")));
        assertEquals("2775", mode(get("part")));
        assertEquals("555", mode(get("fixed")));
        assertEquals("1777", mode(get("all/spool")));
        assertEquals("750", mode(get("all", directory(work.resolve("open"), 0777))));
        assertEquals("700", mode(get("all", directory(work.resolve("closed"), 0700))));
        assertEquals("2750", mode(get("all", directory(work.resolve("group"), 02775))));
    }

    @Test
    void shouldRestrictTheEntriesOfACommonTarget() throws IOException {
        directory(source.resolve("team/inner"), 0755);
        final Path target = directory(work.resolve("common"), 01777);
        final CommandRun run = inStore("store", "get", root(inStore("store", "put", source)), target);

        assertTrue(run.err().contains("keeps mode 1777 instead of 700"), run::toString);
        assertEquals("1777", mode(target));
        assertEquals("700", mode(target.resolve("tool")));
        assertEquals("2700", mode(target.resolve("team")));
        assertEquals("755", mode(target.resolve("team/inner")));
    }

    @Test
    @Tag("nightly")
    void shouldRestoreIntoTheDirectoryOfAnotherUser() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")));
        inStore("snapshot", "create", "all", source);
        final Path target = Files.setAttribute(directory(work.resolve("volume"), 0777), "unix:uid", 1234);
        final String[] get = {
            "store", "get", "all", target.toString(), "--keep-modes", "--store=" + work.resolve("store")
        };
        final CommandRun run = Forked.run(List.of("setpriv", "--bounding-set", "-fowner"), Map.of(), get);

        assertEquals(0, run.exitCode(), run::toString);
        assertEquals("777", mode(target));
        assertEquals("1770", mode(target.resolve("spool")));
    }

    @Test
    void shouldMakeATopEntryWithoutAModePrivate() throws IOException {
        final String file = root(inStore("store", "put", source.resolve("tool")));
        inStore("snapshot", "create", "file", "--root", file);
        final Path open = Files.setAttribute(Files.createFile(work.resolve("open")), "unix:mode", 0666);

        assertEquals("600", mode(get(file)));
        assertEquals("600", mode(get("file")));
        assertEquals("600", mode(get("file", open)));
    }

    @Test
    void shouldListChangedModes() throws IOException {
        inStore("snapshot", "create", "before", source);
        Files.setAttribute(source, "unix:mode", 0700);
        Files.setAttribute(source.resolve("spool"), "unix:mode", 0777);
        inStore("snapshot", "create", "after", source);

        assertEquals(
                "M .\nM spool\n", inStore("snapshot", "diff", "before", "after").out());
    }
}
