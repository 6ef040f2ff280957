package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A compacted journal must describe the same store as the long one. */
class JournalCompactionTest extends StoreFixture {
    private static final int COUNT = 100;

    @Test
    void shouldCompactALongJournalWhenTheStoreIsClosed() throws IOException {
        final long position;
        try (MappedFrameStore store = open()) {
            putAndPin(store);
            repeatPins(store, JournalCompaction.MIN_COUNT / 4 - COUNT);
            position = store.position();
        }
        assertFalse(Files.exists(journal(1)), "shorter than the minimum");
        try (MappedFrameStore store = open()) {
            repeatPins(store, COUNT);
        }
        assertFalse(Files.exists(journal(0)));
        assertTrue(Files.size(journal(1)) <= 3L * JournalLayout.RUN_LENGTH, "the records, and the reserve after them");
        try (MappedFrameStore store = open()) {
            assertSame(store);
            assertTrue(store.position() > position, "no sequence is used twice");
            assertEquals(List.of(), said);
        }
    }

    private void repeatPins(final MappedFrameStore store, final int count) {
        for (int i = 0; i < count; i++) {
            store.pin(digest);
            store.unpin(digest);
        }
    }

    /** One force does most of the work. So the thread of the store need not stop for long. */
    @Test
    void shouldCompactALongJournalInSteps() throws IOException {
        final MappedFrameStore store = open();
        putAndPin(store);
        repeatPins(store, JournalCompaction.MIN_COUNT / 4);
        digest(1);
        store.free(Set.of(Digest.read(digest)));
        store.free(Set.of());
        assertFalse(Files.exists(journal(1)), "not prepared");
        store.force();
        put(store, COUNT); // into the slot of the freed frame
        digest(2);
        store.free(Set.of(Digest.read(digest)));
        assertTrue(Files.exists(journal(1)));
        put(store, 1);
        put(store, 2);
        store.abandon();
        try (MappedFrameStore recovered = open()) {
            assertEquals(COUNT + 1, recovered.frameCount());
            for (long value = 0; value <= COUNT; value++) {
                digest(value);
                assertTrue(recovered.copy(digest, frame));
            }
            assertEquals(1, recovered.roots().size());
        }
    }

    /** The state needs an eighth of the shortest journal that is compacted, because each pin has two records. */
    @Test
    void shouldLetTheJournalGrowLongerWhileTheStoreIsInUse() throws IOException {
        try (MappedFrameStore store = open()) {
            putAndPin(store);
            for (int i = 0; i < JournalCompaction.MIN_COUNT / JournalCompaction.BUSY_FACTOR; i++) {
                store.pin(digest);
            }

            repeatPins(store, JournalCompaction.MIN_COUNT / 4);
            compactInSteps(store);
            assertFalse(Files.exists(journal(1)));

            repeatPins(store, JournalCompaction.MIN_COUNT / 4);
            compactInSteps(store);
            assertTrue(Files.exists(journal(1)));
        }
    }

    private static void compactInSteps(final MappedFrameStore store) {
        store.free(Set.of());
        store.force();
        store.free(Set.of());
    }

    @Test
    void shouldRecoverFromACompactedJournal() throws IOException {
        final MappedFrameStore store = open();
        putAndPin(store);
        put(store, COUNT);
        store.sweep(FrameReferences.NONE);
        store.compact();
        final StoreStatistics before = store.statistics();
        try (StoreReader reader = new StoreReader(folder, kernels, VerifyPolicy.ALWAYS)) {
            assertEquals(before.freeSlots(), reader.statistics().freeSlots());
            assertEquals(before.bytesPut(), reader.statistics().bytesPut());
        }
        store.abandon();
        try (MappedFrameStore recovered = open()) {
            assertEquals(before.frames(), recovered.frameCount());
            assertEquals(before.freeSlots(), recovered.statistics().freeSlots());
            assertEquals(1, recovered.roots().size());
        }
    }

    @Test
    void shouldNotUseTheSlotOfADamagedFrameAgain() throws IOException {
        final MappedFrameStore store = open();
        putAndPin(store);
        damage(folder.resolve("segment-00000000"), SegmentLayout.framesOffset(64) + 5_000);
        digest(0);
        assertFalse(store.copy(digest, frame));
        store.compact();
        store.abandon();
        try (MappedFrameStore recovered = open()) {
            assertEquals(1, recovered.statistics().quarantined());
            assertEquals(0, recovered.statistics().freeSlots());
        }
    }

    @Test
    void shouldEndTheLogOfTheOldJournal() throws IOException {
        try (MappedFrameStore store = open()) {
            putAndPin(store);
            try (StoreReader reader = new StoreReader(folder, kernels, VerifyPolicy.NEVER);
                    StoreLog log = reader.log(reader.logPosition(0), LogLimit.PUBLISHED)) {
                assertEquals(10, log.poll(new LogHandler() {}, 10));
                final Map<Digest, Long> roots = reader.roots();
                store.compact();
                assertEquals(StoreLog.REPLACED, log.poll(new LogHandler() {}, 10));
                assertEquals(roots, reader.roots());
            }
            assertThrows(IllegalArgumentException.class, () -> store.undo(0));
        }
    }

    @Test
    void shouldKeepADamagedJournalForTheNextVerification() throws IOException {
        try (MappedFrameStore store = open()) {
            putAndPin(store);
            damage(journal(0), JournalLayout.RECORDS_OFFSET + 7 * JournalLayout.RECORD_LENGTH);
            store.compact();
            assertTrue(Files.exists(journal(0)));
            assertSame(store);
        }
    }

    @Test
    void shouldDeleteTheOldJournalThatAKilledProcessHasLeft() throws IOException {
        final Path old = folder.resolve("old");
        final MappedFrameStore store = open();
        putAndPin(store);
        Files.copy(journal(0), old);
        store.compact();
        store.abandon();
        Files.move(old, journal(0));
        try (MappedFrameStore recovered = open()) {
            assertSame(recovered);
        }
        assertFalse(Files.exists(journal(0)));
    }

    private void putAndPin(final MappedFrameStore store) {
        for (long value = 0; value < COUNT; value++) {
            put(store, value);
        }
        store.pin(digest);
    }

    private void assertSame(final MappedFrameStore store) {
        assertEquals(COUNT, store.frameCount());
        digest(COUNT - 1);
        assertEquals(Map.of(Digest.read(digest), 1L), store.roots());
        assertTrue(store.copy(digest, frame));
    }

    private Path journal(final long generation) {
        return FileKind.JOURNAL.path(folder, generation);
    }

    private MappedFrameStore open() throws IOException {
        return MappedFrameStore.open(
                folder, kernels, StoreOptions.DEFAULT.withSegmentSlots(64), listener, UnforcedFiles.INSTANCE);
    }
}
