package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in which directories a store can be created, and that it does not change the others. */
class StoreCreationTest {
    @TempDir
    Path folder;

    private final FrameKernels kernels = Kernels.select();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock",
                "control",
                "checkpoint",
                "index-00000000",
                "journal-00000000",
                "segment-00000000",
                "venation.lock.txt",
                "letter.new",
                ".hidden"
            })
    void shouldRefuseADirectoryWithForeignFiles(final String name) throws IOException {
        final Path directory = Files.createDirectory(folder.resolve("letters"));
        for (final int length : new int[] {0, 7, 3 * StoreFileLayout.PAGE_LENGTH}) {
            Files.writeString(directory.resolve(name), "x".repeat(length));
            assertRefused(directory);
        }
        Files.delete(directory.resolve(name));
        Files.createDirectory(directory.resolve(name));
        assertRefused(directory);
    }

    @Test
    void shouldRefuseForeignFilesBesideAnUnfinishedStore() throws IOException {
        final Path directory = Files.createDirectory(folder.resolve("letters"));
        Files.createFile(directory.resolve(StoreLock.NAME));
        Files.writeString(directory.resolve("control"), "mine");
        assertRefused(directory);
    }

    private void assertRefused(final Path directory) throws IOException {
        final Map<String, String> before = contents(directory);
        final StoreException refused = assertThrows(StoreException.class, () -> put(directory, 1));
        assertTrue(refused.getMessage().startsWith(directory + ": is not empty"), refused.getMessage());
        assertEquals(before, contents(directory));
        assertThrows(IOException.class, () -> new StoreReader(directory, kernels, VerifyPolicy.NEVER));
        assertThrows(IOException.class, () -> StoreReader.recover(directory, kernels, VerifyPolicy.NEVER));
        assertEquals(before, contents(directory));
    }

    private static Map<String, String> contents(final Path directory) throws IOException {
        final Map<String, String> contents = new TreeMap<>();
        for (final Path path : StoreDirectory.list(directory)) {
            contents.put(path.toString(), Files.isDirectory(path) ? "directory" : Files.readString(path));
        }
        return contents;
    }

    @Test
    void shouldMakeAStoreInAnEmptyDirectoryHoweverItIsReached() throws IOException {
        final Path empty = Files.createDirectory(folder.resolve("empty"));
        final Path link = Files.createSymbolicLink(folder.resolve("link"), empty);
        put(link, 1);
        put(empty, 2);
        final Path fileSystem = Files.createDirectory(folder.resolve("new"));
        Files.createDirectory(fileSystem.resolve("lost+found"));
        put(fileSystem, 1);
        put(folder.resolve("a/b/c"), 1);
    }

    @Test
    void shouldNameWhatIsNoDirectory() throws IOException {
        final Path file = Files.createFile(folder.resolve("file"));
        final Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("nothing"));
        for (final Path path : List.of(file, link)) {
            final StoreException refused = assertThrows(StoreException.class, () -> put(path, 1));
            assertTrue(refused.getMessage().startsWith(path + ": is not a directory"), refused.getMessage());
        }
        assertFalse(Files.exists(folder.resolve("nothing")));
    }

    @Test
    void shouldKeepForeignFilesBesideAStore() throws IOException {
        final Path directory = folder.resolve("store");
        put(directory, 1);
        for (final String name : List.of("letter.new", "index.new", "segment-00000000.new.txt")) {
            Files.writeString(directory.resolve(name), "mine");
        }
        put(directory, 2);
        for (final String name : List.of("letter.new", "index.new", "segment-00000000.new.txt")) {
            assertEquals("mine", Files.readString(directory.resolve(name)));
        }
    }

    /** The store creates all missing segments below the last one. With a stray file name, they would fill the disk. */
    @Test
    void shouldNotMakeTheSegmentsBelowAStrayFile() throws IOException {
        final Path directory = folder.resolve("store");
        put(directory, 1);
        Files.writeString(directory.resolve("segment-00001000"), "mine");
        put(directory, 2);
        Files.delete(directory.resolve("checkpoint"));
        put(directory, 3);
        Files.delete(directory.resolve("journal-00000000"));
        put(directory, 4);
        assertFalse(Files.exists(directory.resolve("segment-00000002")));
        assertEquals("mine", Files.readString(directory.resolve("segment-00001000")));
    }

    /** Tests each state in which a killed process can leave a new store. */
    @Test
    void shouldGoOnWhereACreationWasKilled() throws IOException {
        final List<Path> left = new ArrayList<>();
        for (final List<String> names : List.of(
                List.of(StoreLock.NAME),
                List.of(StoreLock.NAME, "journal-00000000.new"),
                List.of("journal-00000000.new"))) {
            final Path state = Files.createDirectory(folder.resolve("state" + left.size()));
            left.add(state);
            for (final String name : names) {
                Files.createFile(state.resolve(name));
            }
        }
        final StoreFiles files = new StoreFiles() {
            @Override
            public void force(final Path path, final FileChannel channel) throws IOException {
                left.add(copy(path.getParent(), folder.resolve("state" + left.size())));
                super.force(path, channel);
                left.add(copy(path.getParent(), folder.resolve("state" + left.size())));
            }
        };
        MappedFrameStore.open(folder.resolve("store"), kernels, options(), StoreListener.NONE, files)
                .close();
        assertTrue(left.size() > 9, () -> "forces: " + left);
        for (final Path state : left) {
            put(state, 1);
            put(state, 2);
        }
    }

    private static Path copy(final Path from, final Path to) throws IOException {
        Files.createDirectory(to);
        for (final Path path : StoreDirectory.list(from)) {
            Files.copy(path, to.resolve(path.getFileName()));
        }
        return to;
    }

    private static StoreOptions options() {
        return StoreOptions.DEFAULT.withSegmentSlots(64);
    }

    /** Puts one frame into a store, which then has {@code count} frames. */
    private void put(final Path directory, final int count) throws IOException {
        try (MappedFrameStore store = MappedFrameStore.open(
                        directory, kernels, options(), StoreListener.NONE, UnforcedFiles.INSTANCE);
                Arena arena = Arena.ofConfined()) {
            final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
            StoreWorkload.fill(frame, count);
            store.put(
                    frame,
                    LatticeFrame.LENGTH,
                    1,
                    arena.allocate(Digests.LENGTH, 8).address());
            assertEquals(count, store.frameCount());
        }
    }
}
