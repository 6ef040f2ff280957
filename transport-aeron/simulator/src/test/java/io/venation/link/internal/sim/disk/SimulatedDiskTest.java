package io.venation.link.internal.sim.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.SegmentHeader;
import io.venation.receipt.Suite;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SimulatedDiskTest {
    private static final int SEEDS = 100;
    private static final int PAGE = 4_096;

    private final SimulatedDisk disk = disk(1);
    private final Mount mount = disk.mount();

    @AfterEach
    void closeDisk() {
        disk.close();
    }

    private static SimulatedDisk disk(final long seed) {
        return new SimulatedDisk(new SplittableRandom(seed), () -> 1_000);
    }

    private static FileChannel open(final Mount mount, final String path) throws IOException {
        return StoreFiles.open(
                mount.path(path), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static byte[] bytes(final int length, final int value) {
        final byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    private static void write(final FileChannel channel, final long offset, final int length, final int value)
            throws IOException {
        StoreFiles.write(channel, ByteBuffer.wrap(bytes(length, value)), offset);
    }

    private static byte[] tornFile(final long seed) throws IOException {
        try (SimulatedDisk disk = disk(seed)) {
            disk.replace("/f", bytes(1_024, 1));
            try (FileChannel channel = open(disk.mount(), "/f")) {
                write(channel, 0, 2_048, 2);
            }
            disk.losePower();
            return disk.read("/f");
        }
    }

    @Test
    void shouldKeepOldOrNewSectorsAndRepeatTheChoice() throws IOException {
        final Set<String> outcomes = new TreeSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            final byte[] content = tornFile(seed);
            assertArrayEquals(content, tornFile(seed));
            assertTrue(content.length >= 1_024 && content.length <= 2_048);
            assertArrayEquals(bytes(512, content[0]), Arrays.copyOf(content, 512));
            outcomes.add(content[0] + "" + content[512]);
        }
        assertEquals(Set.of("11", "12", "21", "22"), outcomes);
    }

    @Test
    void shouldKeepAPrefixOfDirectoryChangesAndRenameAtomically() throws IOException {
        final Set<String> outcomes = new TreeSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            try (SimulatedDisk disk = disk(seed)) {
                disk.replace("/d/a", bytes(1, 1));
                disk.replace("/e/z", bytes(1, 1));
                final Mount mount = disk.mount();
                Files.createFile(mount.path("/d/b"));
                Files.move(mount.path("/d/a"), mount.path("/e/a"), StandardCopyOption.ATOMIC_MOVE);
                Files.delete(mount.path("/d/b"));
                assertNull(disk.readDurable("/d/a"));
                assertNull(disk.readDurable("/e/a"));
                disk.losePower();
                outcomes.add(String.join(" ", disk.files("/")));
            }
        }
        assertEquals(Set.of("/d/a /e/z", "/d/a /d/b /e/z", "/d/b /e/a /e/z", "/e/a /e/z"), outcomes);
    }

    @Test
    void shouldOverwriteButNotAllocateWhenFull() throws IOException {
        try (FileChannel channel = open(mount, "/f")) {
            write(channel, PAGE, 1, 1);
            disk.full(true);
            write(channel, PAGE, PAGE, 2);
            assertTrue(SystemError.isDiskFull(assertThrows(IOException.class, () -> write(channel, 0, 1, 3))));
            assertThrows(IOException.class, () -> write(channel, PAGE, PAGE + 1, 3));
            assertEquals(2 * PAGE, channel.size());
            assertTrue(SystemError.isDiskFull(
                    assertThrows(IOException.class, () -> Files.createDirectories(mount.path("/d/e")))));
        }
    }

    @Test
    void shouldDropPagesOfAFailedForceUntilTheyAreWrittenAgain() throws IOException {
        try (FileChannel channel = open(mount, "/f")) {
            write(channel, 0, PAGE, 1);
            disk.failForces(1);
            assertThrows(IOException.class, () -> channel.force(false));
            disk.writeBack();
            assertArrayEquals(bytes(PAGE, 1), disk.read("/f"));
            assertArrayEquals(bytes(PAGE, 0), disk.readDurable("/f"));
            StoreFiles.rewrite(channel, 0, PAGE);
            channel.force(false);
            assertArrayEquals(bytes(PAGE, 1), disk.readDurable("/f"));
        }
    }

    @Test
    void shouldShareMappingsAndUndoWritesOfAKilledMount() throws IOException {
        disk.replace("/f", bytes(PAGE, 0));
        try (Arena arena = Arena.ofConfined();
                FileChannel first = open(mount, "/f");
                FileChannel second = open(disk.mount(), "/f")) {
            final MemorySegment written = first.map(FileChannel.MapMode.READ_WRITE, 0, PAGE, arena);
            final MemorySegment seen = second.map(FileChannel.MapMode.READ_ONLY, 0, PAGE, arena);
            assertTrue(seen.isReadOnly());
            written.fill((byte) 1);
            assertArrayEquals(bytes(PAGE, 1), disk.read("/f"));
            assertArrayEquals(bytes(PAGE, 0), disk.readDurable("/f"));
            mount.kill();
            written.fill((byte) 2);
            mount.bury();
            second.force(false);
            assertArrayEquals(bytes(PAGE, 1), seen.toArray(ValueLayout.JAVA_BYTE));
            assertArrayEquals(bytes(PAGE, 1), disk.readDurable("/f"));

            disk.overwrite("/f", 0, bytes(2, 3));
            disk.truncate("/f", 1);
            assertArrayEquals(new byte[] {3, 0}, seen.asSlice(0, 2).toArray(ValueLayout.JAVA_BYTE));
            disk.losePower();
            written.fill((byte) 4);
            assertArrayEquals(bytes(1, 3), disk.read("/f"));
        }
    }

    @Test
    void shouldReleaseLocksWhenAnOperationKills() throws IOException {
        try (FileChannel first = open(mount, "/f");
                FileChannel second = open(disk.mount(), "/f")) {
            assertNotNull(first.tryLock(0, 1, true));
            second.lock(0, 1, true).release();
            assertNull(second.tryLock());
            assertThrows(IllegalStateException.class, second::lock);
            mount.killAfter(2);
            write(first, 0, 1, 1);
            assertThrows(IOException.class, () -> first.force(false));
            assertTrue(mount.isKilled());
            assertThrows(IOException.class, first::size);
            assertNotNull(second.tryLock());
        }
    }

    @Test
    void shouldKeepAReplacedFileForOpenChannels() throws IOException {
        disk.replace("/d/f", bytes(3, 1));
        final Path path = mount.path("/d/f");
        final Object key = StoreFiles.fileKey(path);
        try (FileChannel channel = open(mount, "/d/f")) {
            disk.delete("/d");
            assertThrows(NoSuchFileException.class, () -> Files.size(path));
            disk.replace("/d/f", bytes(1, 2));
            assertNotEquals(key, StoreFiles.fileKey(path));
            assertArrayEquals(bytes(1, 2), Files.readAllBytes(path));
            assertEquals(3, channel.read(new ByteBuffer[] {ByteBuffer.allocate(2), ByteBuffer.allocateDirect(2)}));
        }
    }

    @Test
    void shouldSupportPathsAndAttributes() throws IOException {
        final Path directory = Files.createDirectories(mount.path("/a/b/c"));
        assertEquals(directory, mount.path("/a/./b/../b//c").toRealPath());
        assertNotEquals(directory, disk.mount().path("/a/b/c"));
        assertEquals("../../x", directory.relativize(mount.path("/a/x")).toString());
        assertTrue(directory.startsWith("/a") && directory.endsWith("b/c"));
        assertEquals(040755, Files.getAttribute(directory, "unix:mode"));
        Files.setLastModifiedTime(directory, FileTime.fromMillis(7));
        assertEquals(7, Files.getLastModifiedTime(directory).toMillis());
        StoreFiles.open(Files.createTempFile(directory, "t", ""), StandardOpenOption.DELETE_ON_CLOSE)
                .close();
        assertEquals(List.of(), disk.files("/"));
        assertThrows(DirectoryNotEmptyException.class, () -> Files.delete(directory.getParent()));
    }

    @Test
    void shouldKeepForcedFramesOfAJournalAndLoseOthers() throws IOException {
        final FrameKernels kernels = Kernels.select();
        final SegmentHeader header = new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, 8, 0, SegmentHeader.NO_HEAD);
        final Set<Long> ends = new TreeSet<>();
        try (Arena arena = Arena.ofConfined()) {
            final int stride = SealedFrameLayout.LENGTH;
            final long frames = arena.allocate(14L * stride, 64).address();
            final int[] lengths = new int[14];
            Arrays.fill(lengths, 16);
            new FrameSealer(kernels, Suite.DEFAULT, true).seal(frames, stride, 14, 0, lengths);
            for (int seed = 0; seed < SEEDS; seed++) {
                try (SimulatedDisk disk = disk(seed)) {
                    final FrameJournal first =
                            FrameJournal.create(disk.mount().path("/a/j"), header, kernels, () -> 0, false);
                    assertEquals(10, first.append(frames, stride, 10));
                    first.force();
                    assertEquals(14, first.append(frames + 10L * stride, stride, 4));
                    disk.losePower();
                    assertThrows(IOException.class, first::close);

                    final Path directory = disk.mount().path("/a/j");
                    try (FrameJournal journal = FrameJournal.open(directory, kernels, () -> 0, false);
                            JournalReader reader = new JournalReader(directory, journal.control(), kernels)) {
                        assertTrue(journal.next() >= 10, "seed " + seed);
                        ends.add(journal.next());
                        final FrameVerifier verifier = new FrameVerifier(kernels, Suite.DEFAULT);
                        for (long sequence = 0; sequence < journal.next(); sequence++) {
                            assertEquals(1, reader.read(sequence, sequence + 1), "seed " + seed);
                            assertEquals(
                                    1, verifier.verify(reader.address(), stride, 1, sequence, true), "seed " + seed);
                        }
                    }
                }
            }
        }
        assertTrue(ends.containsAll(List.of(10L, 14L)), ends.toString());
    }
}
