package io.venation.cli.internal.command.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.TestNode;
import io.venation.cli.Threaded;
import io.venation.file.internal.FileState;
import io.venation.transfer.TreeComparison;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs the options of {@code replicate} and {@code send} that update a copy. */
final class CopyOptionsTest {
    @TempDir
    private Path folder;

    private Path source;
    private Path target;

    @BeforeEach
    void create() throws IOException {
        source = Files.createDirectory(folder.resolve("source"));
        target = Files.createDirectory(folder.resolve("inbox")).toRealPath().resolve("source");
        Files.writeString(source.resolve("file"), "text");
    }

    private CommandRun replicate(final int exitCode, final String... options) {
        return expect(
                exitCode,
                "",
                CommandRun.of(
                        Stream.concat(Stream.of("replicate", source.toString(), target.toString()), Stream.of(options))
                                .toArray(String[]::new)));
    }

    private static CommandRun expect(final int exitCode, final String error, final CommandRun run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().contains(error), run::toString);
        return run;
    }

    @Test
    void shouldPreviewAndThenMakeTheChanges() throws Exception {
        Files.createLink(source.resolve("twin"), source.resolve("file"));
        Files.createFile(source.resolve("new.tmp"));
        if (System.getProperty("user.name").equals("root")) {
            Files.setAttribute(source.resolve("file"), "unix:uid", 1234);
        }
        Files.createFile(Files.createDirectory(target).resolve("old.tmp"));
        Files.createFile(target.resolve("surplus"));
        final FileState before = FileState.of(target);
        assertEquals(
                List.of("copy file", "copy twin", "delete surplus", "dry run: nothing was changed"),
                replicate(0, "--delete", "--exclude=*.tmp", "--dry-run")
                        .out()
                        .lines()
                        .toList());
        assertEquals(before, FileState.of(target));

        assertTrue(replicate(0, "--delete", "--exclude=*.tmp", "--hard-links", "--owners")
                .out()
                .contains("1 entry deleted"));
        assertEquals(Set.of("file", "twin", "old.tmp"), Set.of(target.toFile().list()));
        assertTrue(Files.isSameFile(target.resolve("file"), target.resolve("twin")));
        assertEquals(Files.getOwner(source.resolve("file")), Files.getOwner(target.resolve("file")));

        final Map<String, Object> again =
                JSON.std.mapFrom(replicate(0, "--delete", "--exclude=*.tmp", "--hard-links", "--incremental", "--json")
                        .out());
        assertEquals(
                List.of(0, 1, 0),
                Stream.of("frames", "files_unchanged", "deleted")
                        .map(again::get)
                        .toList());
    }

    @Test
    void shouldListAnEntryThatTheTargetCannotTake() throws Exception {
        Files.createDirectories(target.resolve("file/contents"));
        Files.writeString(source.resolve("later"), "text");
        final Map<String, Object> result =
                JSON.std.mapFrom(replicate(3, "--json").out());
        assertEquals(
                List.of(false, false, 1),
                Stream.of("ok", "complete", "failed_count").map(result::get).toList());
        assertTrue(result.get("failed").toString().contains("path=file"), result::toString);
        assertEquals("text", Files.readString(target.resolve("later")));
        replicate(0, "--delete");
        TreeComparison.assertSame(source, target, "replaced directory");
    }

    @Test
    void shouldStoreTheRestOfAnIncompleteSource() throws Exception {
        Files.createFile(source.resolve(".venation-mine"));
        Files.createFile(source.resolve("new.tmp"));
        final CommandRun run = CommandRun.of(
                "replicate", source.toString(), "--store", target.toString(), "--exclude=*.tmp", "--json");
        assertEquals(1, JSON.std.mapFrom(expect(3, ".venation-mine", run).out()).get("files"));
    }

    @Test
    @Tag("nightly")
    void shouldNeedAnOptionOfAReceiverWithoutKeys() throws Exception {
        final String address = FreePort.findAddress();
        try (Threaded _ = Threaded.start(
                "receive",
                "--listen",
                address,
                "--into",
                target.getParent().toString(),
                "--allow-delete",
                "--page",
                "0")) {
            expect(
                    1,
                    "--allow-owners",
                    CommandRun.of("send", source.toString(), "--to", address, "--delete", "--owners"));
            assertFalse(Files.exists(target));
            expect(0, "", CommandRun.of("send", source.toString(), "--to", address, "--delete"));
        }
    }

    @Test
    @Tag("nightly")
    void shouldNeedAPermissionOfAReceiverWithKeys() throws Exception {
        final String address = FreePort.findAddress();
        final TestNode receiver = new TestNode(folder.resolve("receiver"));
        final TestNode sender = new TestNode(folder.resolve("sender"));
        receiver.trust("sender", sender, "--allow", "send:" + target + ",hard-links:" + target);
        sender.trust("receiver", receiver);
        try (Threaded receive = receiver.serve(
                "receive", "--listen", address, "--into", target.getParent().toString(), "--page", "0")) {
            expect(1, "not allowed", sender.run("send", source.toString(), "--to", address, "--delete"));
            receive.waitFor(() -> receive.err().contains("delete:" + target));
            assertFalse(Files.exists(target));
            expect(0, "", sender.run("send", source.toString(), "--to", address, "--hard-links"));
        }
    }

    @Test
    void shouldPreviewChangesOfAttributes() throws Exception {
        final Path directory = Files.createDirectory(source.resolve("directory"));
        final Path link = Files.createSymbolicLink(source.resolve("link"), Path.of("file"));
        replicate(0, "--owners");
        assertEquals(
                "dry run: nothing was changed",
                replicate(0, "--owners", "--dry-run").out().strip());
        Files.setAttribute(directory, "unix:mode", 0711);
        Files.setAttribute(link, "lastModifiedTime", FileTime.fromMillis(0), LinkOption.NOFOLLOW_LINKS);
        final boolean isRoot = System.getProperty("user.name").equals("root");
        if (isRoot) {
            Files.setAttribute(source.resolve("file"), "unix:uid", 1234);
        }
        assertEquals(
                "copy directory\n" + (isRoot ? "copy file\n" : "") + "copy link\ndry run: nothing was changed\n",
                replicate(0, "--owners", "--dry-run").out());
    }

    @Test
    void shouldRefuseAPatternThatWouldMatchNothing() throws IOException {
        Files.createFile(Files.createDirectory(source.resolve("d")).resolve("a.log"));
        replicate(0, "--exclude=/[^/]ile", "--exclude=**[^/].log");
        assertFalse(Files.exists(target.resolve("file")) || Files.exists(target.resolve("d/a.log")));
        expect(2, "slash in brackets", replicate(2, "--exclude=[^/]*.log"));
        expect(2, "write /NAME", replicate(2, "--exclude=./d"));
        expect(2, "Write /d", replicate(2, "--exclude=" + source.resolve("d")));
        expect(2, "braces", replicate(2, "--exclude=*.{log,tmp}"));
        expect(2, "quotes", replicate(2, "--exclude=\"*.log\""));
        expect(2, "comment", replicate(2, "--exclude=*.log # old"));
        expect(2, "needs --transport udp", replicate(2, "--mtu=1408"));
        assertFalse(Files.exists(target.resolve("d/a.log")));
    }

    @Test
    void shouldNotBlameTheOwnerForADroppedSetuid() throws IOException {
        Files.setAttribute(source.resolve("file"), "unix:mode", 04755);
        expect(0, "becomes 755), because a copy never grants", replicate(0, "--owners"));
    }

    @Test
    void shouldNoticeASecondWriteThroughAMapping() throws IOException {
        assumeTrue(
                Set.of("ext4", "xfs", "btrfs")
                        .contains(Files.getFileStore(source).type()),
                "needs a disk");
        try (Arena arena = Arena.ofConfined();
                FileChannel channel =
                        FileChannel.open(source.resolve("file"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final MemorySegment mapping = channel.map(FileChannel.MapMode.READ_WRITE, 0, 4, arena);
            mapping.set(ValueLayout.JAVA_BYTE, 0, (byte) 'n');
            replicate(0);
            mapping.set(ValueLayout.JAVA_BYTE, 2, (byte) 's');
        }
        replicate(0, "--incremental");
        assertEquals("nest", Files.readString(target.resolve("file")));
    }
}
