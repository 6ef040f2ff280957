package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts a copy of 11 frames, in segments of 8. */
@ParameterizedClass
@EnumSource(
        names = {"PADDED_BYTES", "PACKED_BYTES"},
        value = SegmentFormat.class)
final class JournalRestartTest {
    private static final Digest HEAD = new Digest(1, 2, 3, 4);

    @Parameter
    private SegmentFormat format;

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();

    /** At each force, copies the files that a kill would leave. */
    private final class Kills extends StoreFiles {
        private final List<Path> left = new ArrayList<>();

        @Override
        public void force(final Path path, final FileChannel channel) throws IOException {
            copy();
        }

        @Override
        public void forceDirectory(final Path path) throws IOException {
            copy();
        }

        private void copy() throws IOException {
            left.add(folder.resolve("kill " + left.size()));
            try (Stream<Path> paths = Files.walk(directory())) {
                for (final Path path : paths.toList()) {
                    Files.copy(path, left.getLast().resolve(directory().relativize(path)));
                }
            }
        }
    }

    private Path directory() {
        return folder.resolve("journal");
    }

    private static Path before(final Path directory, final long first) {
        return SegmentFiles.path(directory, "before-", first);
    }

    /** Returns the chain head after the frames. */
    private Digest create(final Path directory, final long first, final int count) throws IOException {
        try (FrameJournal journal = frames.create(
                directory,
                first == 0 ? NumberedFrames.header() : NumberedFrames.header().at(first, HEAD),
                format,
                true,
                StoreFiles.PLAIN)) {
            frames.append(journal, count);
            Files.writeString(SegmentFiles.headsPath(directory, first), "signed " + first);
            return journal.chainHead();
        }
    }

    private FrameJournal open(final StoreFiles files) throws IOException {
        return FrameJournal.open(directory(), frames.kernels, SystemEpochClock.INSTANCE, true, files);
    }

    private void assertSaved(final Path saved, final long first, final long end) throws IOException {
        frames.check(saved, first, end);
        assertEquals("signed " + first, Files.readString(SegmentFiles.headsPath(saved, first)));
    }

    @Test
    void shouldMoveItsFramesToAJournalOfTheirOwn() throws IOException {
        create(directory(), 0, 11);
        try (FrameJournal journal = open(StoreFiles.PLAIN);
                JournalControl control = JournalControl.open(directory());
                JournalReader reader = new JournalReader(directory(), control, frames.kernels)) {
            assertTrue(reader.readIntact(9));
            assertEquals(before(directory(), 24), journal.restart(24, HEAD));
            assertEquals(HEAD, journal.chainHead());
            assertEquals(26, frames.append(journal, 2));
            assertEquals(JournalReader.NOT_KEPT, reader.read(10, 11));
        }
        frames.check(directory(), 24, 26);
        assertSaved(before(directory(), 24), 0, 11);
        assertEquals(List.of(new SavedTail.Skipped(11, 24)), SavedTail.skipped(directory()));
    }

    @Test
    void shouldSaveNoJournalWithoutFrames() throws IOException {
        create(directory(), 0, 11);
        try (FrameJournal journal = open(StoreFiles.PLAIN)) {
            journal.restart(24, HEAD);
            assertNull(journal.restart(40, HEAD));
            frames.append(journal, 1);
        }
        frames.check(directory(), 40, 41);
        assertEquals(List.of(before(directory(), 24)), SavedTail.list(directory()));
        assertTrue(JournalRestart.isSettled(directory()));
    }

    @Test
    void shouldKeepAnEarlierSavedJournalWithTheSameName() throws IOException {
        create(directory(), 0, 11);
        create(before(directory(), 24), 0, 3);
        try (FrameJournal journal = open(StoreFiles.PLAIN)) {
            assertSaved(journal.restart(24, HEAD), 0, 11);
        }
        assertSaved(before(directory(), 24), 0, 3);
        assertEquals(2, SavedTail.list(directory()).size());
    }

    /** Another site can request this. */
    @ParameterizedTest
    @ValueSource(longs = {8, 17})
    void shouldBeginOnlyAtALaterSegment(final long sequence) throws IOException {
        create(directory(), 0, 11);
        try (FrameJournal journal = open(StoreFiles.PLAIN)) {
            assertThrows(IllegalArgumentException.class, () -> journal.restart(sequence, HEAD));
            assertEquals(12, frames.append(journal, 1));
        }
        frames.check(directory(), 0, 12);
    }

    @Test
    void shouldBeUnchangedOrRestartedAfterAKillAtEachStep() throws IOException {
        create(directory(), 0, 11);
        final Kills kills = new Kills();
        try (FrameJournal journal = open(kills)) {
            journal.restart(24, HEAD);
        }
        final Set<Long> ends = new HashSet<>();
        for (final Path left : kills.left) {
            final long end;
            try (FrameJournal journal = frames.open(left, true)) {
                end = frames.append(journal, 1);
            }
            ends.add(end);
            frames.check(left, end == 12 ? 0 : 24, end);
            assertEquals(end == 12 ? List.of() : List.of(before(left, 24)), SavedTail.list(left));
            assertSaved(end == 12 ? left : before(left, 24), 0, end == 12 ? 12 : 11);
            assertTrue(JournalRestart.isSettled(left));
        }
        assertEquals(Set.of(12L, 25L), ends);
    }

    /** Writes the record of a hole as releases up to 0.3.0 have done. */
    private Path recordHole(final long first, final long end, final Digest head) throws IOException {
        return Files.write(
                SegmentFiles.path(directory(), "gap-", first),
                NumberedFrames.header().at(end, head).page(format).array());
    }

    /** Adds a segment with some frames, and returns the chain head after them. */
    private Digest addSegment(final long first, final int count) throws IOException {
        final Path other = folder.resolve("from " + first);
        final Digest head = create(other, first, count);
        Files.copy(SegmentFiles.path(other, first), SegmentFiles.path(directory(), first));
        Files.copy(SegmentFiles.headsPath(other, first), SegmentFiles.headsPath(directory(), first));
        return head;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMigrateTwoHolesDespiteAKillAtEachStep(final boolean isRecordDamaged) throws IOException {
        final Path record = recordHole(11, 24, create(directory(), 0, 11));
        recordHole(27, 40, addSegment(24, 3));
        addSegment(40, 2);
        if (isRecordDamaged) {
            Files.writeString(record, "damaged");
        }
        final Kills kills = new Kills();
        open(kills).close();
        kills.left.add(directory());
        for (final Path left : kills.left) {
            FrameJournal.recover(left, frames.kernels, SystemEpochClock.INSTANCE);
            frames.check(left, 40, 42);
            assertEquals(List.of(before(left, 24), before(left, 40)), SavedTail.list(left));
            assertSaved(before(left, 24), 0, 11);
            assertSaved(before(left, 40), 24, 27);
            assertTrue(JournalRestart.isSettled(left));
        }
    }

    @Test
    void shouldForgetAHoleAfterWhichAnEarlierReleaseHasNotContinued() throws IOException {
        final Path record = recordHole(11, 24, create(directory(), 0, 11));
        FrameJournal.recover(directory(), frames.kernels, SystemEpochClock.INSTANCE);
        frames.check(directory(), 0, 11);
        assertFalse(Files.exists(record));
    }
}
