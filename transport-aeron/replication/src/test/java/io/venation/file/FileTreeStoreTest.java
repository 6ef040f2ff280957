package io.venation.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.file.internal.PathBytes;
import io.venation.file.internal.target.DirectoryHandle;
import io.venation.file.internal.target.FileTreeRestorer;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryLimits;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectDamageException;
import io.venation.object.ObjectFault;
import io.venation.object.ObjectReader;
import io.venation.object.internal.DirectoryWriter;
import io.venation.receipt.Digest;
import io.venation.snapshot.DirectoryDiff;
import io.venation.snapshot.SnapshotException;
import io.venation.store.MemoryFrameStore;
import io.venation.transfer.TestTree;
import io.venation.transfer.TreeComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class FileTreeStoreTest {
    private final FrameKernels kernels = Kernels.select();
    private final MemoryFrameStore store = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    private final FileTreeImporter storer = new FileTreeImporter(store, bytes -> {});
    private final FileTreeRestorer restorer = restorer(DirectoryLimits.DEFAULT);

    @TempDir
    private Path work;

    @AfterEach
    void close() {
        store.close();
    }

    private FileTreeRestorer restorer(final DirectoryLimits limits) {
        return new FileTreeRestorer(
                ObjectReader.verifying(store, kernels, DigestAlgorithm.BLAKE3),
                DirectoryReader.verifying(store, kernels, DigestAlgorithm.BLAKE3),
                limits,
                bytes -> {},
                _ -> {});
    }

    @Test
    void shouldGiveTreesBackAsTheyWere() throws IOException {
        for (long seed = 1; seed <= 6; seed++) {
            final Path source = work.resolve("source" + seed);
            new TestTree(seed).grow(source);
            final FileTreeImporter.Stored stored = storer.put(source.toRealPath());
            assertTrue(stored.isDirectory());
            final Path target = work.resolve("target" + seed);
            final FileTreeRestorer.Restored restored =
                    restorer.restoreDirectory(stored.root(), OptionalInt.empty(), target);
            TreeComparison.assertSameContents(source, target, "seed=" + seed);
            assertEquals(stored.bytes(), restored.bytes());
            assertEquals(stored.files(), restored.files());
            assertEquals(stored, storer.put(target.toRealPath()), "the same tree has the same root, seed=" + seed);
        }
    }

    @Test
    void shouldStoreAFileByItsBytesAlone() throws IOException {
        final Path file = work.resolve("file");
        new TestTree(3).fill(file, 1_000_000);
        final FileTreeImporter.Stored stored = storer.put(file);
        assertFalse(stored.isDirectory());
        assertEquals(1_000_000, stored.bytes());
        final Path copy = work.resolve("copy");
        restorer.restoreFile(stored.root(), OptionalInt.empty(), copy);
        assertArrayEquals(Files.readAllBytes(file), Files.readAllBytes(copy));
        assertEquals(stored, storer.put(copy));
    }

    @Test
    void shouldStoreOnlyWhatIsNew() throws IOException {
        final Path source = work.resolve("source");
        Files.createDirectory(source);
        new TestTree(4).fill(source.resolve("a"), 3_000_000);
        final Digest first = storer.put(source).root();
        final long before = store.frameCount();
        Files.copy(source.resolve("a"), source.resolve("b"));
        assertFalse(first.equals(storer.put(source).root()));
        assertEquals(before + 1, store.frameCount(), "another directory, the same file");
    }

    /** Different directories can share their frames, so the check must not read all of them first. */
    @Test
    void shouldStopReadingAtTheLimit() {
        final Digest root = nest(40);
        final DirectoryLimits limits = new DirectoryLimits(9, 100);
        final FileTreeException refused = assertThrows(
                FileTreeException.class,
                () -> restorer(limits).restoreDirectory(root, OptionalInt.empty(), work.resolve("target")));
        assertTrue(refused.getMessage().contains("describes more than 9 files"), refused.getMessage());
        final DirectoryReader reader = DirectoryReader.trusting(store);
        final Digest other = nest(41);
        final List<DirectoryDiff.Difference> differences = new ArrayList<>();
        assertThrows(
                SnapshotException.class,
                () -> new DirectoryDiff(reader, reader, limits).compare(root, other, differences::add));
        assertEquals(4, differences.size(), "five pairs of directories have ten entries");
    }

    @Test
    void shouldRefuseAPathThatCannotBeRestored() throws IOException {
        final Path half = Path.of(("x".repeat(250) + "/").repeat(9));
        final Path upper = Files.createDirectories(work.resolve("source").resolve(half));
        Files.createDirectories(work.resolve("lower").resolve(half));
        Files.move(work.resolve("lower"), upper.resolve("lower"));
        try {
            final FileTreeException refused =
                    assertThrows(FileTreeException.class, () -> storer.put(work.resolve("source")));
            assertTrue(refused.getMessage().endsWith("longer than 4096 bytes: shorten it"), refused.getMessage());
        } finally {
            Files.move(upper.resolve("lower"), work.resolve("lower")); // so that JUnit can delete it
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldNotWaitForAFifoThatHasReplacedAFile() throws Exception {
        final Path fifo = work.resolve("fifo");
        assertEquals(0, new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor());
        final IOException refused = assertThrows(IOException.class, () -> DirectoryHandle.read(fifo, fifo, false));
        assertEquals(fifo + ": is no longer a regular file", refused.getMessage());
    }

    /** In a shared directory, another user can write a record of temporary files. */
    @Test
    void shouldIgnoreARecordThatLeavesTheTarget() throws IOException {
        final Path target = Files.createDirectory(work.resolve("target"));
        final String prefix = PathBytes.PREFIX + "0123456789abcdef-";
        final Path outside = Files.writeString(work.resolve(prefix + "1"), "x");
        final Digest file = storer.put(outside).root();
        for (final byte[] record : List.of(new byte[] {0, 0, 0, 2, '.', '.'}, new byte[] {0, 0, 0, 1, 0})) {
            Files.write(target.resolve(prefix + "record"), record);
            restorer.restoreFile(file, OptionalInt.empty(), target.resolve("copy"));
            Files.delete(target.resolve("copy"));
        }
        assertTrue(Files.exists(outside));
    }

    @Test
    void shouldRefuseDevices() {
        final FileTreeException e = assertThrows(FileTreeException.class, () -> storer.put(Path.of("/dev/null")));
        assertTrue(e.getMessage().contains("/dev/null"), e.getMessage());
    }

    @Test
    void shouldNotWriteThroughALinkThatTheTreeItselfBrings() throws IOException {
        final Path file = work.resolve("file");
        Files.writeString(file, "intruder");
        final FileTreeImporter.Stored stored = storer.put(file);
        final Path outside = work.resolve("outside");
        Files.createDirectory(outside);
        final Path target = work.resolve("target");
        Files.createDirectory(target);
        Files.createSymbolicLink(target.resolve("a"), outside);
        final DirectoryWriter writer = new DirectoryWriter(store);
        writer.add(new DirectoryEntry.File(ByteName.of("f"), 0644, Instant.EPOCH, 8, stored.root()));
        final Digest inner = writer.finish();
        writer.add(new DirectoryEntry.Directory(ByteName.of("a"), 0755, Instant.EPOCH, 1, inner));
        final Digest root = writer.finish();
        assertThrows(FileTreeException.class, () -> restorer.restoreDirectory(root, OptionalInt.empty(), target));
        assertFalse(Files.exists(outside.resolve("f")));
    }

    /**
     * Stores nested directories that each contain the next one twice: n of them below the root have 2ⁿ⁺¹ − 2 entries.
     */
    private Digest nest(final int count) {
        final DirectoryWriter writer = new DirectoryWriter(store);
        Digest directory = writer.finish();
        for (int i = 0; i < count; i++) {
            writer.add(new DirectoryEntry.Directory(ByteName.of("a"), 0755, Instant.EPOCH, i == 0 ? 0 : 2, directory));
            writer.add(new DirectoryEntry.Directory(ByteName.of("b"), 0755, Instant.EPOCH, i == 0 ? 0 : 2, directory));
            directory = writer.finish();
        }
        return directory;
    }

    @Test
    void shouldRefuseATreeThatUnfoldsToMoreThanTheLimit() throws IOException {
        final Path target = work.resolve("target");
        final FileTreeException refused = assertThrows(
                FileTreeException.class, () -> restorer.restoreDirectory(nest(40), OptionalInt.empty(), target));
        assertEquals(41, store.frameCount());
        assertTrue(refused.getMessage().contains("describes 2,199,023,255,550 files"), refused.getMessage());
        assertTrue(refused.getMessage().endsWith("--max-entries 2199023255550"), refused.getMessage());
        assertTrue(
                assertThrows(
                                FileTreeException.class,
                                () -> restorer.restoreDirectory(nest(70), OptionalInt.empty(), target))
                        .getMessage()
                        .endsWith("--max-entries " + Long.MAX_VALUE),
                "more than a long can count");
        assertFalse(Files.exists(target), "nothing was written");

        final Digest small = nest(4);
        for (final DirectoryLimits limits : List.of(new DirectoryLimits(29, 5), new DirectoryLimits(30, 4))) {
            assertThrows(
                    FileTreeException.class,
                    () -> restorer(limits).restoreDirectory(small, OptionalInt.empty(), target),
                    limits::toString);
            assertFalse(Files.exists(target));
        }
        restorer(new DirectoryLimits(30, 5)).restoreDirectory(small, OptionalInt.empty(), target);
        try (var paths = Files.walk(target)) {
            assertEquals(1 + 30, paths.count());
        }
    }

    @Test
    void shouldNotMixATreeWithOtherFiles() throws IOException {
        final Path source = Files.createDirectory(work.resolve("source"));
        Files.writeString(source.resolve("old"), "old");
        final Digest before = storer.put(source).root();
        Files.move(source.resolve("old"), source.resolve("new"));
        final Digest after = storer.put(source).root();
        final Path target = work.resolve("target");
        restorer.restoreDirectory(before, OptionalInt.empty(), target);
        for (final Digest root : new Digest[] {before, after}) {
            final FileTreeException e = assertThrows(
                    FileTreeException.class, () -> restorer.restoreDirectory(root, OptionalInt.empty(), target));
            assertTrue(e.getMessage().contains("target: is not empty"), e.getMessage());
        }
        assertEquals("old", Files.readString(target.resolve("old")));
        assertFalse(Files.exists(target.resolve("new")));
    }

    @Test
    void shouldContinueAfterAnEntryThatItCannotWrite() throws IOException {
        final Path source = Files.createDirectory(work.resolve("source"));
        for (final String name : List.of("a", "b", "c")) {
            Files.writeString(source.resolve(name), name);
        }
        final Digest root = storer.put(source).root();
        final Path target = work.resolve("target");
        final Path obstacle = target.resolve("b");
        final FileTreeRestorer obstructed = new FileTreeRestorer(
                ObjectReader.verifying(store, kernels, DigestAlgorithm.BLAKE3),
                DirectoryReader.verifying(store, kernels, DigestAlgorithm.BLAKE3),
                DirectoryLimits.DEFAULT,
                _ -> obstacle.toFile().mkdir(),
                _ -> {}); // a mode would not stop root
        final OmittedEntries omitted = new OmittedEntries();
        obstructed.continueAfterFailures(omitted);
        assertEquals(
                new FileTreeRestorer.Restored(2, 2), obstructed.restoreDirectory(root, OptionalInt.empty(), target));
        assertEquals(
                List.of("b"),
                omitted.failed().stream().map(OmittedEntries.Entry::path).toList());
        assertEquals("c", Files.readString(target.resolve("c")));
        Files.delete(obstacle);
        restorer.restoreDirectory(root, OptionalInt.empty(), target);
        TreeComparison.assertSameContents(source, target, "second try");
    }

    /** Restores into the target of a killed process, and of a restore that found a damaged frame. */
    @Test
    void shouldGoOnWithARestoreThatHasEndedEarly() throws IOException {
        final Path source = Files.createDirectory(work.resolve("source"));
        new TestTree(5).fill(source.resolve("a"), 50_000);
        new TestTree(6).fill(source.resolve("b"), 50_000);
        Files.createSymbolicLink(source.resolve("c"), Path.of("a"));
        final Digest root = storer.put(source).root();
        final Path target = work.resolve("target");
        final FileTreeRestorer failing = new FileTreeRestorer(
                ObjectReader.verifying(store, kernels, DigestAlgorithm.BLAKE3),
                DirectoryReader.verifying(store, kernels, DigestAlgorithm.BLAKE3),
                DirectoryLimits.DEFAULT,
                bytes -> {
                    if (bytes > 50_000) {
                        throw new IllegalStateException("killed");
                    }
                },
                _ -> {});
        assertThrows(IllegalStateException.class, () -> failing.restoreDirectory(root, OptionalInt.empty(), target));
        Files.writeString(target.resolve(".venation-0123456789abcdef-record"), "");
        Files.writeString(target.resolve(".venation-0123456789abcdef-7.part"), "half of it");
        for (final int length : new int[] {1, 50_000}) {
            final Path edited = Files.write(target.resolve("a"), new byte[length]);
            final Instant modified =
                    Files.getLastModifiedTime(source.resolve("a")).toInstant();
            Files.setLastModifiedTime(edited, FileTime.from(modified.minusSeconds(length)));
            assertThrows(FileTreeException.class, () -> restorer.restoreDirectory(root, OptionalInt.empty(), target));
            assertArrayEquals(new byte[length], Files.readAllBytes(edited));
        }
        Files.copy(
                source.resolve("a"),
                target.resolve("a"),
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
        final Path inPlaceOfLink = Files.writeString(target.resolve("c"), "new");
        assertThrows(FileTreeException.class, () -> restorer.restoreDirectory(root, OptionalInt.empty(), target));
        assertEquals("new", Files.readString(inPlaceOfLink));
        Files.delete(inPlaceOfLink);
        restorer.restoreDirectory(root, OptionalInt.empty(), target);
        TreeComparison.assertSameContents(source, target, "second try");
    }

    @Test
    void shouldLeaveNothingOfAFileThatIsNotThere() throws IOException {
        final DirectoryWriter writer = new DirectoryWriter(store);
        final Digest missing = new Digest(1, 2, 3, 4);
        writer.add(new DirectoryEntry.File(ByteName.of("f"), 0644, Instant.EPOCH, 8, missing));
        final Digest root = writer.finish();
        final Path target = work.resolve("target");
        final ObjectDamageException e = assertThrows(
                ObjectDamageException.class, () -> restorer.restoreDirectory(root, OptionalInt.empty(), target));
        assertEquals(ObjectFault.MISSING_FRAME, e.fault());
        assertEquals(missing, e.digest());
        try (var names = Files.list(target)) {
            assertEquals(0, names.count());
        }
    }
}
