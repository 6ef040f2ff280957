package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damaged counts and lengths in files must not cause long loops or large allocations. */
class DamagedCountTest extends StoreFixture {
    private static final int COUNT = 100;
    private static final long HUGE = 1L << 40;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @BeforeEach
    void leaveUnclosed() throws IOException {
        final MappedFrameStore store = open();
        for (int value = 0; value < COUNT; value++) {
            put(store, value);
        }
        assertTrue(store.pin(digest));
        store.force();
        store.abandon();
    }

    @Test
    void shouldIgnoreAControlFileThatClaimsMoreRecordsThanTheJournalHasRoomFor() {
        claimRecords();
        assertAllThere();
        assertTrue(said.getFirst().startsWith("the store was not closed"), said::toString);
        assertFalse(Files.exists(folder.resolve("damaged-journal-00000000")));
    }

    /** The control file's position may then be correct, so the store verifies each frame. */
    @ParameterizedTest
    @ValueSource(ints = {0, COUNT / 2})
    void shouldNotLookForEachRecordThatACutJournalIsSaidToHaveHad(final int left) throws IOException {
        claimRecords();
        try (FileChannel journal = FileChannel.open(folder.resolve("journal-00000000"), StandardOpenOption.WRITE)) {
            journal.truncate(JournalLayout.RECORDS_OFFSET + left * (long) JournalLayout.RECORD_LENGTH);
        }
        assertAllThere();
        assertTrue(said.getFirst().contains("record " + left + " of the journal is lost"), said::toString);
        try (MappedFrameStore store = open()) {
            assertTrue(store.mayLackRoots());
        }
    }

    @Test
    void shouldAllocateNoMoreForACheckpointThanItsCountsSay() throws IOException {
        assertAllThere();
        said.clear();
        try (RandomAccessFile checkpoint =
                new RandomAccessFile(folder.resolve("checkpoint").toFile(), "rw")) {
            checkpoint.setLength(HUGE);
        }
        assertAllThere();
        assertTrue(said.getFirst().startsWith("the store was not closed"), said::toString);
    }

    @Test
    void shouldFindTheEndOfAnIndexWithoutAnEmptyPlace() throws IOException {
        assertAllThere();
        final ByteBuffer places = ByteBuffer.allocate((int) SlotIndex.MIN_PLACES * Long.BYTES);
        while (places.hasRemaining()) {
            places.put((byte) 0x11);
        }
        try (FileChannel index = FileChannel.open(folder.resolve("index-00000001"), StandardOpenOption.WRITE)) {
            index.write(places.flip(), StoreFileLayout.PAGE_LENGTH);
        }
        assertTimeoutPreemptively(LIMIT, () -> {
            try (StoreReader reader = new StoreReader(folder, kernels, VerifyPolicy.NEVER)) {
                assertEquals(FrameSource.NOT_FOUND, reader.get(digest));
                assertEquals(0, reader.statistics().frames());
            }
        });
        assertAllThere();
    }

    @Test
    void shouldReadNoMoreOfAFollowedPositionThanOneCanHave() throws IOException {
        final LogPosition position = new LogPosition(new UUID(1, 2), 3, 4, LogPosition.NO_CHECKSUM);
        try (MappedFrameStore store = open()) {
            store.remember(position);
            assertEquals(Optional.of(position), store.followed(position.store()));
            try (RandomAccessFile file = new RandomAccessFile(
                    folder.resolve("follows-" + position.store()).toFile(), "rw")) {
                file.setLength(HUGE);
            }
            assertEquals(Optional.empty(), store.followed(position.store()));
        }
    }

    private void claimRecords() {
        final ByteBuffer records = ByteBuffer.allocate(2 * Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(HUGE)
                .putLong(HUGE);
        try (FileChannel control = FileChannel.open(folder.resolve("control"), StandardOpenOption.WRITE)) {
            control.write(records.flip(), ControlLayout.POSITION_OFFSET); // and the durable position after it
        } catch (final IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private void assertAllThere() {
        assertTimeoutPreemptively(LIMIT, () -> {
            try (MappedFrameStore store = open()) {
                assertEquals(COUNT, store.frameCount());
                assertTrue(store.copy(digest, frame));
            }
        });
    }

    private MappedFrameStore open() throws IOException {
        return MappedFrameStore.open(
                folder, kernels, StoreOptions.DEFAULT.withSegmentSlots(64), listener, UnforcedFiles.INSTANCE);
    }
}
