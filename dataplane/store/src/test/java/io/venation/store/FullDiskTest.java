package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a store on a full disk and on a read-only disk. */
class FullDiskTest extends StoreFixture {
    private static final int KEPT = 300;
    private static final int SLOTS = 64;

    private SmallDisk disk;
    private Path directory;

    @BeforeEach
    void mount() throws Exception {
        disk = SmallDisk.mount(folder.resolve("disk"), "32m");
        assumeTrue(disk != null, "skipped: this user cannot mount a small disk");
        directory = folder.resolve("disk").resolve("store");
    }

    @AfterEach
    void unmount() throws Exception {
        if (disk != null) {
            disk.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldBeReadRecoveredAndSweptAfterAPutThatHasFilledTheDisk(final boolean isKilled) throws Exception {
        final MappedFrameStore filled = open();
        put(filled, 0, KEPT);
        pin(filled, 7);
        pin(filled, 8);
        filled.force();
        final int count = fill(filled);
        if (isKilled) {
            filled.abandon();
        }
        disk.fill();
        if (!isKilled) {
            filled.close();
        }
        assertEquals(0, disk.freeBytes());

        assertReadable(count, 2);
        try (MappedFrameStore store = open()) {
            assertEquals(count, store.frameCount());
            digest(8);
            assertTrue(store.unpin(digest));
        }
        assertReadable(count, 1);
        try (MappedFrameStore store = open()) {
            assertEquals(new SweepResult(1, count - 1, 0), store.sweep(FrameReferences.NONE));
            assertTrue(disk.freeBytes() > (count - 100L) * LatticeFrame.LENGTH, "room for other files");
            put(store, KEPT, 2 * KEPT);
            pin(store, KEPT);
        }
        assertReadable(KEPT + 1, 2);
        said.clear();
        open().close();
        assertEquals(List.of(), said, "closed in order");
    }

    @Test
    void shouldGiveBackWhatAPutHasLeftThatFailed() throws Exception {
        final int count;
        try (MappedFrameStore store = open()) {
            put(store, 0, KEPT);
            pin(store, 7);
            final long freeBytes = disk.freeBytes();
            final long before = store.position();
            count = fill(store);
            assertEquals(count - KEPT, store.undo(before));
            assertEquals(KEPT, store.frameCount());
            digest(KEPT);
            assertFalse(store.contains(digest));
            final long bookkeeping = (count - KEPT) * 1_000L + 2L * JournalLayout.RUN_LENGTH;
            assertTrue(disk.freeBytes() > freeBytes - bookkeeping, "all but the journal's records");
            put(store, 0, (count + KEPT) / 2);
            pin(store, 8);
            assertThrows(IllegalArgumentException.class, () -> store.undo(before));
        }
        assertEquals(List.of(), said);
        assertReadable((count + KEPT) / 2, 2);
    }

    /** Free slots use space too, and the journal needs some for the new frames. */
    @Test
    void shouldStoreFramesAfterItHasFreedOthers() throws Exception {
        try (MappedFrameStore store = open()) {
            put(store, 0, KEPT);
            pin(store, 7);
            final int count = fill(store);
            disk.fill();
            store.free(digests(KEPT, 2 * KEPT));
            put(store, count, count + KEPT / 2);
            assertEquals(count - KEPT / 2, store.frameCount());
        }
    }

    /** The store can end between the two steps. */
    @Test
    void shouldReleaseTheSpaceOfFreedFrames() throws Exception {
        try (MappedFrameStore store = open()) {
            put(store, 0, 2 * KEPT);
            store.free(digests(0, KEPT));
        }
        try (MappedFrameStore store = open()) {
            final long before = directory.toFile().getUsableSpace();
            assertTrue(store.releaseSpace(1));
            assertEquals(KEPT - 1, store.reusableCount());
            assertFalse(store.releaseSpace(KEPT));

            assertEquals(0, store.reusableCount());
            assertEquals((long) KEPT * LatticeFrame.LENGTH, directory.toFile().getUsableSpace() - before);
            put(store, 0, 1);
            assertEquals(0, store.reusableCount());
        }
    }

    /** The journal has no space for so many records. */
    @Test
    void shouldFreeManyFramesAtOnce() throws Exception {
        try (SmallDisk large = SmallDisk.mount(folder.resolve("large"), "80m")) {
            directory = folder.resolve("large/store");
            try (MappedFrameStore store = open()) {
                put(store, 0, KEPT);
                pin(store, 7);
                final int count = fill(store);
                large.fill();
                assertTrue(count > KEPT + 2 * Journal.RESERVE_COUNT);
                store.free(digests(KEPT, count));
                assertEquals(KEPT, store.frameCount());
            }
            assertReadable(KEPT, 1);
        }
    }

    private Set<Digest> digests(final int from, final int to) {
        final Set<Digest> digests = new HashSet<>();
        for (int value = from; value < to; value++) {
            digest(value);
            digests.add(Digest.read(digest));
        }
        return digests;
    }

    @Test
    void shouldKeepTheJournalIfACompactedOneHasNoSpace() throws Exception {
        try (MappedFrameStore store = open()) {
            put(store, 0, KEPT);
            pin(store, 7);
            disk.fill();
            store.compact();
            assertTrue(Files.exists(directory.resolve("journal-00000000")));
            assertFalse(Files.exists(directory.resolve("journal-00000001.new")));
        }
        assertReadable(KEPT, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldBeReadOnAReadOnlyFileSystem(final boolean isKilled) throws Exception {
        final MappedFrameStore store = open();
        put(store, 0, KEPT);
        pin(store, 7);
        if (isKilled) {
            store.abandon();
        } else {
            store.close();
        }
        disk.makeReadOnly();
        assertReadable(KEPT, 1);
        assertThrows(IOException.class, this::open);
        if (isKilled) {
            assertThrows(StoreException.class, () -> new StoreReader(directory, kernels, VerifyPolicy.ALWAYS));
        }
    }

    /** A reader changes no file, so this must work on any disk. */
    @Test
    void shouldRecoverInMemoryWhatAWriterWouldFind() throws Exception {
        final MappedFrameStore store = open();
        put(store, 0, KEPT);
        pin(store, 7);
        assertThrows(StoreException.class, () -> StoreReader.recover(directory, kernels, VerifyPolicy.ALWAYS));
        store.abandon();
        final long modified = modified();
        try (StoreReader reader = StoreReader.recover(directory, kernels, VerifyPolicy.ALWAYS)) {
            final List<Long> puts = new ArrayList<>();
            try (StoreLog log = reader.log(reader.logPosition(0), LogLimit.PUBLISHED)) {
                final LogHandler handler = new LogHandler() {
                    @Override
                    public void onPut(final long sequence, final long put, final long receipt) {
                        puts.add(sequence);
                    }
                };
                while (log.poll(handler, 100) > 0) {
                    // until the scrub is done
                }
            }
            assertEquals(KEPT, puts.size());
        }
        assertEquals(modified, modified());
    }

    private long modified() throws IOException {
        long sum = 0;
        for (final Path path : StoreDirectory.list(directory)) {
            sum += Files.getLastModifiedTime(path).toMillis() + Files.size(path);
        }
        return sum;
    }

    private MappedFrameStore open() throws IOException {
        return MappedFrameStore.open(directory, kernels, StoreOptions.DEFAULT.withSegmentSlots(SLOTS), listener);
    }

    private void assertReadable(final int count, final int roots) throws IOException {
        StoreReader opened;
        try {
            opened = new StoreReader(directory, kernels, VerifyPolicy.ALWAYS);
        } catch (final StoreException _) {
            opened = StoreReader.recover(directory, kernels, VerifyPolicy.ALWAYS);
        }
        try (StoreReader reader = opened) {
            assertEquals(count, reader.frameCount());
            assertEquals(count, reader.statistics().frames());
            assertEquals(roots, reader.roots().size());
            digest(7);
            assertEquals(Digest.read(digest), reader.roots().keySet().iterator().next());
            assertTrue(reader.copy(digest, frame));
            final long[] whole = {0};
            reader.forEach((_, _, _) -> whole[0]++);
            assertEquals(count, whole[0]);
        }
    }

    /** Puts frames until the disk is full. Returns the number of stored frames. */
    private int fill(final MappedFrameStore store) {
        final UncheckedIOException full =
                assertThrows(UncheckedIOException.class, () -> put(store, KEPT, Integer.MAX_VALUE));
        assertTrue(full.getMessage().contains("No space left on device"), full::toString);
        return Math.toIntExact(store.frameCount());
    }

    private void pin(final MappedFrameStore store, final int value) {
        digest(value);
        assertTrue(store.pin(digest));
    }

    private void put(final MappedFrameStore store, final int from, final int to) {
        for (int value = from; value < to; value++) {
            put(store, value);
        }
    }
}
