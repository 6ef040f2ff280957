package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.hasOwner;
import static io.venation.file.internal.target.EntryStates.isSameFile;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Owner;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.internal.FileChunks;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a copy changes a target that has entries already. */
final class TargetFileTreeTest {
    private static final FileTime TIME = FileTime.from(Instant.parse("2020-01-02T03:04:05.123456789Z"));

    @TempDir
    private Path folder;

    private Path target;
    private final List<String> failed = new ArrayList<>();
    private final Set<String> deleted = new HashSet<>();

    private final class Copy implements AutoCloseable {
        final TargetFileTree tree;
        final FileCommitter committer = new FileCommitter();

        Copy(final TargetOptions options) throws IOException {
            tree = new TargetFileTree(target, new byte[0], false, null, options);
            tree.begin(0777);
        }

        FileSink begin(final String path, final byte[] content) throws IOException {
            final FileSink sink = tree.beginFile(bytes(path), content.length);
            for (int offset = 0; offset < content.length; offset += 10_000) {
                sink.write(ByteBuffer.wrap(content, offset, Math.min(10_000, content.length - offset)));
            }
            sink.stamp(bytes("stamp"));
            return sink;
        }

        void file(final String path, final byte[] content) throws IOException {
            committer.commit(begin(path, content), 0640, TIME);
        }

        boolean isUnchanged(final String path) {
            return tree.keepIfUnchanged(bytes(path), bytes("stamp"), null);
        }

        @Override
        public void close() throws IOException {
            try (tree) {
                committer.close();
                assertTrue(committer.isDone());
                while (!tree.finish()) {
                    Thread.onSpinWait();
                }
            }
        }
    }

    @BeforeEach
    void makeTarget() throws IOException {
        target = Files.createDirectory(folder.resolve("target"));
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] random(final int length) {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private TargetOptions options() {
        return new TargetOptions((path, _) -> failed.add(RawPath.printable(path)));
    }

    private TargetOptions deleting() {
        return options()
                .delete(
                        (path, _) -> RawPath.printable(path).endsWith(".log"),
                        path -> deleted.add(RawPath.printable(path)));
    }

    private TargetOptions incremental() {
        return options().hardLinks().incremental(folder.resolve("cache"));
    }

    private void existing(final String... paths) throws IOException {
        for (final String path : paths) {
            Files.createDirectories(target.resolve(path).getParent());
            Files.writeString(target.resolve(path), "old");
        }
    }

    private String text(final String path) throws IOException {
        return Files.readString(target.resolve(path));
    }

    private EntryState state(final String name) throws IOException {
        try (DirectoryHandle directory = DirectoryHandle.at(target)) {
            return new TargetEntry(directory, Path.of(name)).existingState();
        }
    }

    private List<String> listing() throws IOException {
        try (Stream<Path> paths = Files.walk(target)) {
            return paths.skip(1)
                    .map(path -> target.relativize(path).toString())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void shouldLeaveEqualEntriesAlone() throws IOException {
        existing("file");
        final long inode = state("file").inode();
        final Set<List<EntryState>> states = new HashSet<>();
        for (int run = 0; run < 2; run++) {
            try (Copy copy = new Copy(options())) {
                copy.file("file", bytes("old"));
                copy.tree.deferLink(bytes("link"), bytes("a//b/"), TIME);
                copy.tree.makeDirectory(bytes("directory"), 0755);
                copy.tree.deferDirectory(bytes("directory"), 0755, TIME);
            }
            states.add(List.of(state("file"), state("link"), state("directory")));
        }
        assertEquals(1, states.size(), states.toString());
        assertEquals(inode, state("file").inode());
        assertEquals(0640, state("file").mode());
        assertEquals(TIME.toInstant(), state("file").modified());
    }

    @Test
    void shouldNotChangeOtherNamesOfAnEqualFile() throws IOException {
        existing("file");
        Files.createLink(target.resolve("backup"), target.resolve("file"));
        final EntryState before = state("backup");
        try (Copy copy = new Copy(options())) {
            copy.file("file", bytes("old"));
        }
        assertTrue(isSameFile(before, state("backup")));
        assertEquals(TIME.toInstant(), state("file").modified());
        assertEquals("old", text("file"));
    }

    @Test
    void shouldFindOneDifferentByteAnywhere() throws IOException {
        final byte[] content = random(500_000);
        Arrays.fill(content, 5_000, 90_000, (byte) 0);
        Arrays.fill(content, 470_000, content.length, (byte) 0);
        Files.write(target.resolve("file"), content);
        for (final int offset : new int[] {0, 10_000, 400_001, 499_999, 499_999}) {
            content[offset] ^= 1;
            try (Copy copy = new Copy(options())) {
                copy.file("file", content);
            }
            assertArrayEquals(content, Files.readAllBytes(target.resolve("file")));
        }
    }

    @Test
    void shouldReportAnOldCopyThatChangesAfterTheComparison() throws IOException {
        existing("file");
        try (Copy copy = new Copy(options())) {
            final FileSink sink = copy.begin("file", bytes("old"));
            Files.writeString(target.resolve("file"), "edited");
            copy.committer.commit(sink, 0640, TIME);
        }
        assertEquals(List.of("file"), failed);
        assertEquals(List.of("file"), listing());
    }

    @Test
    void shouldReplaceKindsAndContinueAfterFailures() throws IOException {
        existing("full/inner", "file");
        Files.createDirectory(target.resolve("empty"));
        Files.createSymbolicLink(target.resolve("link"), folder);
        final String tooLong = "n".repeat(300);
        try (Copy copy = new Copy(options())) {
            copy.file("full", bytes("new"));
            copy.file("empty", bytes("new"));
            for (final String name : List.of(tooLong, "file", "link")) {
                copy.tree.makeDirectory(bytes(name), 0777);
                copy.file(name + "/x", bytes("new"));
                copy.tree.deferDirectory(bytes(name), 0755, TIME);
            }
        }
        assertEquals(List.of("full", tooLong), failed);
        assertEquals(List.of("empty", "file", "file/x", "full", "full/inner", "link", "link/x"), listing());
        assertEquals("new", text("empty"));
    }

    @Test
    void shouldDeleteOnlySurplusEntries() throws IOException {
        existing(
                "abandoned/x",
                "busy/.venation-0-1.part",
                "gone/deep/x",
                "kept/x",
                "logs/a.log",
                "logs/x",
                "replaced/x",
                "skipped/x",
                "../outside/x");
        Files.createSymbolicLink(target.resolve("door"), folder.resolve("outside"));
        try (Copy copy = new Copy(deleting())) {
            copy.begin("abandoned", bytes("new")).discard();
            copy.tree.makeDirectory(bytes("kept"), 0777);
            copy.file("replaced", bytes("new"));
            copy.tree.keep(bytes("skipped"));
            copy.tree.confirmCompleteScan();
        }
        assertEquals(Set.of("door", "gone", "gone/deep", "gone/deep/x", "kept/x", "logs/x", "replaced/x"), deleted);
        assertEquals(
                List.of(
                        "abandoned",
                        "abandoned/x",
                        "busy",
                        "busy/.venation-0-1.part",
                        "kept",
                        "logs",
                        "logs/a.log",
                        "replaced",
                        "skipped",
                        "skipped/x"),
                listing());
        assertEquals("new", text("replaced"));
        assertEquals("old", text("../outside/x"));
        assertEquals(List.of(), failed);
    }

    @Test
    void shouldDeleteNothingAfterAnIncompleteScanOrInADryRun() throws IOException {
        existing("surplus", "directory/x");
        final List<String> before = listing();
        try (Copy copy = new Copy(deleting())) {
            copy.file("directory", bytes("new"));
        }
        assertEquals(List.of("directory"), failed);
        for (final Path root : List.of(target, target.resolve("missing"))) {
            try (TargetPreview preview = new TargetPreview(root, new byte[0], false, null, deleting())) {
                assertFalse(preview.hasFile(bytes("directory"), 3, 0640, TIME));
                preview.confirmCompleteScan();
                assertTrue(preview.finish());
            }
        }
        assertEquals(Set.of("surplus", "directory/x"), deleted);
        assertEquals(before, listing());
    }

    @Test
    void shouldMakeAReadOnlyDirectoryWritableOnlyForAChange() throws IOException {
        existing("changed/x", "emptied/x");
        try (Copy copy = new Copy(deleting().incremental(folder.resolve("cache")))) {
            for (final String name : List.of("changed", "emptied")) {
                Files.setAttribute(target.resolve(name), "unix:mode", 0555);
                copy.tree.makeDirectory(bytes(name), 0555);
                copy.tree.deferDirectory(bytes(name), 0555, TIME);
                assertEquals(0555, state(name).mode());
            }
            copy.file("changed/x", bytes("new"));
            assertEquals(0755, state("changed").mode());
            copy.tree.confirmCompleteScan();
        }
        assertEquals(List.of("changed", "changed/x", "emptied"), listing());
        assertEquals("new", text("changed/x"));
        assertEquals(0555, state("changed").mode());
    }

    @Test
    void shouldKeepDistantTimes() throws Exception {
        for (final String text : List.of("1960-01-01T00:00:00.123456789Z", "2300-01-01T00:00:00.987654321Z")) {
            final FileTime time = FileTime.from(Instant.parse(text));
            assertEquals(
                    0,
                    new ProcessBuilder("touch", "-d", text, target + "/reference")
                            .start()
                            .waitFor());
            try (Copy copy = new Copy(options())) {
                copy.committer.commit(copy.begin("file", bytes(text)), 0600, time);
                copy.tree.deferLink(bytes("link"), bytes("nowhere"), time);
                copy.tree.makeDirectory(bytes("directory"), 0777);
                copy.tree.deferDirectory(bytes("directory"), 0700, time);
            }
            for (final String name : List.of("file", "link", "directory")) {
                assertEquals(state("reference").modified(), state(name).modified(), name);
            }
        }
    }

    @Test
    void shouldSetOrReportOwners() throws IOException {
        existing("equal");
        final boolean isRoot = state("equal").uid() == 0;
        final Owner owner = new Owner(12_345, 23_456);
        try (Copy copy = new Copy(options())) {
            for (final String name : List.of("equal", "new")) {
                final FileSink sink = copy.begin(name, bytes("old"));
                sink.owner(owner);
                copy.committer.commit(sink, 0600, TIME);
            }
            copy.tree.deferLink(bytes("link"), bytes("nowhere"), TIME, owner);
            copy.tree.makeDirectory(bytes("directory"), 0777);
            copy.tree.deferDirectory(bytes("directory"), 0700, TIME, owner);
        }
        for (final String name : List.of("equal", "new", "link", "directory")) {
            assertEquals(isRoot, hasOwner(state(name), owner), name);
            assertEquals(!isRoot, failed.contains(name), name);
        }
    }

    @Test
    void shouldGiveTheRightsOfAGroupToNoOtherGroup() throws IOException {
        existing("equal");
        Files.setAttribute(Files.createDirectory(target.resolve("directory")), "unix:mode", 0750);
        final boolean isRoot = state("equal").uid() == 0;
        final Owner group = Owner.ofGroup(23_456);
        try (Copy copy = new Copy(options())) {
            for (final String name : List.of("equal", "new")) {
                final FileSink sink = copy.begin(name, bytes("old"));
                sink.owner(group);
                copy.committer.commit(sink, 0750, TIME);
            }
            copy.tree.makeDirectory(bytes("directory"), 0750, group);
            assertEquals(0700, state("directory").mode());
            copy.tree.deferDirectory(bytes("directory"), 0750, TIME, group);
        }
        for (final String name : List.of("equal", "new", "directory")) {
            assertEquals(isRoot, hasOwner(state(name), group), name);
            assertEquals(isRoot ? 0750 : 0700, state(name).mode(), name);
        }
        assertEquals(List.of(), failed);
    }

    @Test
    void shouldLinkOnlyFilesOfTheCopy() throws IOException {
        existing("foreign");
        try (Copy copy = new Copy(incremental())) {
            copy.file("file", bytes("new"));
            copy.tree.deferHardLink(bytes("second"), bytes("file"));
            copy.tree.deferHardLink(bytes("third"), bytes("foreign"));
        }
        assertEquals(List.of("third"), failed);
        assertEquals(List.of("file", "foreign", "second"), listing());
        assertEquals(state("file").inode(), state("second").inode());
        try (Copy copy = new Copy(incremental())) {
            assertTrue(copy.isUnchanged("file"));
        }
    }

    /** There are enough files for a batch. */
    @Test
    void shouldTrustTheIndexOnlyIfNothingHasChanged() throws IOException {
        try (Copy copy = new Copy(incremental())) {
            for (int i = 0; i < 80; i++) {
                copy.file("f" + i, bytes("new"));
            }
        }
        final Instant changed = state("f0").changed();
        while (state("f0").changed().equals(changed)) {
            Files.setLastModifiedTime(Files.writeString(target.resolve("f0"), "bad"), TIME);
        }
        try (Copy copy = new Copy(incremental())) {
            assertFalse(copy.tree.keepIfUnchanged(bytes("f1"), bytes("other"), null));
            for (int i = 0; i < 80; i++) {
                assertEquals(i > 0, copy.isUnchanged("f" + i));
            }
        }
        try (Stream<Path> indexes = Files.list(folder.resolve("cache"))) {
            final Path index = indexes.findFirst().orElseThrow();
            final byte[] content = Files.readAllBytes(index);
            content[content.length / 2] ^= 1;
            Files.write(index, content);
        }
        final Path stale = Files.setLastModifiedTime(
                Files.createFile(folder.resolve("cache/.venation-0123456789abcdef-index")), TIME);
        try (Copy copy = new Copy(incremental())) {
            assertFalse(copy.isUnchanged("f79"));
            copy.file("f0", bytes("new"));
        }
        assertFalse(Files.exists(stale));
        try (Copy copy = new Copy(options().incremental(Files.createFile(folder.resolve("no-directory"))))) {
            copy.file("f0", bytes("newer"));
        }
        assertEquals("newer", text("f0"));
    }

    @Test
    void shouldReadTheIndexOfEachSourceIfTheHeapPermits() throws IOException {
        for (final String name : List.of("a", "b")) {
            try (Copy copy = new Copy(incremental().source(bytes(name)))) {
                copy.file(name, bytes("new"));
            }
        }
        for (final boolean hasHeap : List.of(true, false)) {
            try (Copy copy = new Copy(incremental().source(bytes("a")).indexHeap(_ -> hasHeap))) {
                assertEquals(hasHeap, copy.isUnchanged("a"));
            }
        }
    }

    @Test
    void shouldHideTheIndexFromAWalk() throws IOException {
        final Path cache = Files.setLastModifiedTime(Files.createDirectory(folder.resolve("cache")), TIME);
        try (Copy copy = new Copy(incremental())) {
            copy.file("file", bytes("new"));
        }
        assertFalse(DirectoryHandle.isEmpty(cache));
        try (FileTreeWalk walk = new FileTreeWalk(cache, SourceOptions.STRICT, new OmittedEntries())) {
            assertTrue(walk.next());
            assertTrue(walk.next());
            assertEquals(FileTreeWalk.Kind.DIRECTORY_END, walk.kind());
            assertEquals(TIME.toInstant(), walk.state().modified());
        }
    }

    @Test
    void shouldExtendTheIndexWhenACopyEndsEarly() throws IOException {
        try (Copy copy = new Copy(incremental())) {
            copy.file("first", bytes("new"));
        }
        final Copy interrupted = new Copy(incremental());
        interrupted.file("second", bytes("new"));
        interrupted.committer.close();
        interrupted.committer.check();
        interrupted.tree.close();
        try (Copy copy = new Copy(incremental())) {
            assertTrue(copy.isUnchanged("first"));
            assertTrue(copy.isUnchanged("second"));
            assertTrue(copy.tree.isInPlace(bytes("second"), 3, 0640, TIME, TIME, null));
            assertFalse(copy.tree.isInPlace(bytes("second"), 3, 0640, TIME, TIME, new Owner(12_345, 23_456)));
        }
    }

    @Test
    void shouldReuseOnlyVerifiedChunks() throws IOException {
        final byte[] old = random(1_000_000);
        final byte[] content = Arrays.copyOf(old, old.length + 1);
        System.arraycopy(old, 300_000, content, 300_001, 700_000);
        Files.write(target.resolve("file"), old);
        assertTrue(patch(content, old) < 150_000);
        assertArrayEquals(content, Files.readAllBytes(target.resolve("file")));
        assertEquals(List.of(), failed);

        content[900_000] ^= 1;
        patch(old, content);
        assertEquals(List.of("file"), failed);
        assertArrayEquals(content, Files.readAllBytes(target.resolve("file")));
    }

    /** Returns the bytes that the old file lacks. That file gets the bytes {@code meanwhile} when it has been split. */
    private int patch(final byte[] content, final byte[] meanwhile) throws IOException {
        final FrameKernels kernels = Kernels.select();
        int sent = 0;
        try (Copy copy = new Copy(options());
                OldChunks chunks = new OldChunks(kernels, DigestAlgorithm.BLAKE3);
                Arena arena = Arena.ofConfined()) {
            copy.tree.openOldChunks(bytes("file"), chunks);
            while (!chunks.step()) {
                Thread.onSpinWait();
            }
            Files.write(target.resolve("file"), meanwhile);
            final long source =
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, content).address();
            final long digest = arena.allocate(FrameKernels.DIGEST_LENGTH).address();
            final FileSink sink = copy.tree.beginFile(bytes("file"), content.length);
            for (int offset = 0; offset < content.length; ) {
                final int length = FileChunks.next(source + offset, content.length - offset);
                final long frame = arena.allocate(LatticeFrame.LENGTH).address();
                OffHeap.copy(source + offset, frame, length);
                kernels.blake3(frame, LatticeFrame.LENGTH, 1, digest, FrameKernels.DIGEST_LENGTH);
                if (chunks.has(digest)) {
                    chunks.copy(digest, length, sink);
                } else {
                    sink.write(ByteBuffer.wrap(content, offset, length));
                    sent += length;
                }
                offset += length;
            }
            copy.committer.commit(sink, 0600, TIME);
        }
        return sent;
    }
}
