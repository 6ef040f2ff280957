package io.venation.cli.internal.command.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.cli.CommandRun;
import io.venation.transfer.TestTree;
import io.venation.transfer.TreeComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands on stores if the disk is full or read-only, or if the directory contains files of the user. */
public class StoreDiskTest {
    private static final int FILE_LENGTH = 2_000_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path work;

    // ---- directories that contain no store

    @ParameterizedTest
    @ValueSource(
            strings = {
                "store put FILE --store DIR",
                "snapshot create name FILE --store DIR",
                "snapshot sync SOURCE DIR",
                "snapshot sync SOURCE DIR --follow --until-current",
                "receive --store DIR --listen 127.0.0.1:1",
                "replicate FILE --store DIR"
            })
    void shouldLeaveTheUsersFilesAlone(final String command) throws IOException {
        final Path file = Files.writeString(work.resolve("file"), "text");
        final Path source = work.resolve("source");
        final Path directory = Files.createDirectory(work.resolve("letters"));
        for (final String name : List.of("lock", "control", "checkpoint", "index-00000000", "letter.new")) {
            Files.writeString(directory.resolve(name), name);
        }
        final Map<Path, String> before = contents(directory);
        succeed("store", "put", file.toString(), "--store", source.toString());
        final String[] words = Stream.of(command.split(" "))
                .map(word -> switch (word) {
                    case "FILE" -> file.toString();
                    case "SOURCE" -> source.toString();
                    case "DIR" -> directory.toString();
                    default -> word;
                })
                .toArray(String[]::new);
        // a receiver that opens the directory listens until it is interrupted
        final CommandRun run = assertTimeoutPreemptively(LIMIT, () -> CommandRun.of(words));
        assertEquals(1, run.exitCode(), run.err());
        assertTrue(run.err().contains(directory + ": is not empty, and holds no store"), run.err());
        assertEquals(before, contents(directory));
    }

    private static Map<Path, String> contents(final Path directory) throws IOException {
        final Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.list(directory)) {
            for (final Path path : paths.toList()) {
                contents.put(path, Files.readString(path));
            }
        }
        return contents;
    }

    @Test
    void shouldMakeNoTargetForARootThatNobodyHas() throws IOException {
        final Path file = Files.writeString(work.resolve("file"), "text");
        final Path source = work.resolve("source");
        final Path target = work.resolve("target");
        final String root = put(file, source);
        final String none = "00".repeat(32);
        final CommandRun run = CommandRun.of("snapshot", "sync", source.toString(), target.toString(), none);
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("frame " + none + ": missing"), run.err());
        assertFalse(Files.exists(target));
        assertEquals(
                1,
                CommandRun.of("snapshot", "sync", source.toString(), target.toString(), none, root)
                        .exitCode());
        assertEquals(root, roots(target).getFirst(), "one of the two");
    }

    // ---- a full disk

    @Test
    @Tag("nightly")
    void shouldWorkOnADiskWithoutAFreeByte() throws Exception {
        final Path disk = Files.createDirectory(work.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=40m"), "skipped: this user cannot mount a small disk");
        try {
            final Path store = disk.resolve("store");
            final Path first = fill("first", FILE_LENGTH);
            final Path second = fill("second", FILE_LENGTH);
            final Path large = fill("large", 50_000_000);
            final String firstRoot = put(first, store);
            final String secondRoot = put(second, store);

            final CommandRun failed = CommandRun.of("store", "put", large.toString(), "--store", store.toString());
            assertEquals(1, failed.exitCode());
            assertTrue(failed.err().contains(store + ": No space left on device. Free room: "), failed.err());
            assertTrue(
                    Files.getFileStore(disk).getUsableSpace() > 20_000_000, "the failed put has given back its room");

            SmallDisk.fillUp(disk);
            assertReadable(store, firstRoot, first, secondRoot);
            succeed("store", "rm", secondRoot, "--store", store.toString());
            assertReadable(store, firstRoot, first);
            succeed("store", "sweep", "--store", store.toString());
            assertTrue(Files.getFileStore(disk).getUsableSpace() > FILE_LENGTH / 2, "the sweep has freed room");
            put(fill("small", FILE_LENGTH / 4), store);
            assertEquals(2, roots(store).size());
            succeed("store", "verify", "--store", store.toString());
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    void shouldReadOnAReadOnlyFileSystem() throws Exception {
        final Path disk = Files.createDirectory(work.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=40m"), "skipped: this user cannot mount a small disk");
        try {
            final Path store = disk.resolve("store");
            final Path file = fill("file", FILE_LENGTH);
            final String root = put(file, store);
            assertTrue(SmallDisk.mount(disk, "remount,ro"));
            assertReadable(store, root, file);
            final CommandRun refused = CommandRun.of("store", "put", file.toString(), "--store", store.toString());
            assertEquals(1, refused.exitCode());
            assertTrue(refused.err().contains("Read-only file system. Mount the file system"), refused.err());
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    private void assertReadable(final Path store, final String root, final Path file, final String... others)
            throws IOException {
        final List<String> expected = new ArrayList<>(List.of(others));
        expected.add(root);
        assertEquals(expected.stream().sorted().toList(), roots(store));
        succeed("store", "stat", "--store", store.toString());
        succeed("store", "verify", "--store", store.toString());
        final Path copy = work.resolve("copy");
        succeed("store", "get", root, copy.toString(), "--store", store.toString());
        TreeComparison.assertSameContents(file, copy, "get");
        Files.delete(copy);
    }

    private Path fill(final String name, final int length) throws IOException {
        final Path file = work.resolve(name);
        new TestTree(name.hashCode()).fill(file, length);
        return file;
    }

    private static String put(final Path file, final Path store) {
        return succeed("store", "put", file.toString(), "--store", store.toString())
                .lines()
                .toList()
                .getLast();
    }

    private static List<String> roots(final Path store) {
        return succeed("store", "ls", "--store", store.toString())
                .lines()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    private static String succeed(final String... arguments) {
        final CommandRun run = CommandRun.of(arguments);
        assertEquals(0, run.exitCode(), () -> String.join(" ", arguments) + ": " + run.err());
        return run.out();
    }

    @Test
    void shouldReportLostRootsOnAReadOnlyFileSystem() throws Exception {
        final Path disk = Files.createDirectory(work.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=40m"), "skipped: this user cannot mount a small disk");
        try {
            final Path store = disk.resolve("store");
            put(fill("file", FILE_LENGTH), store);
            Files.delete(store.resolve("journal-00000000"));
            assertEquals(
                    1,
                    CommandRun.of("store", "verify", "--store", store.toString())
                            .exitCode());
            assertTrue(SmallDisk.mount(disk, "remount,ro"));
            assertEquals(
                    1,
                    CommandRun.of("store", "verify", "--store", store.toString())
                            .exitCode());
        } finally {
            SmallDisk.unmount(disk);
        }
    }
}
