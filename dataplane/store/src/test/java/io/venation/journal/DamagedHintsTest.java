package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.StateFiles;
import io.venation.receipt.Digest;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages one file beside the segments. No decision may change. */
final class DamagedHintsTest {
    private static final long SEED = 20_270_102;
    private static final int END = 3 * NumberedFrames.SEGMENT_FRAMES + 2;

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();

    private Path create(final String name, final boolean isCopy) throws IOException {
        final Path directory = folder.resolve(name);
        try (FrameJournal journal = frames.create(
                directory, NumberedFrames.header(), SegmentFormat.PACKED_BYTES, isCopy, StoreFiles.PLAIN)) {
            frames.append(journal, END);
            journal.force();
            journal.control().peer("b").durable(END - 1, 1);
            journal.retain(
                    new Retention(3 * NumberedFrames.segmentLength(SegmentFormat.PACKED_BYTES), Long.MAX_VALUE),
                    0,
                    _ -> {});
        }
        return directory;
    }

    private void assertUnchanged(final Path directory, final boolean isCopy, final String damage) throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            assertEquals(
                    List.of((long) NumberedFrames.SEGMENT_FRAMES, (long) END, isCopy),
                    List.of(control.first(), control.readable(), control.isCopy()),
                    damage);
            assertTrue(control.replicated(1) <= END - 1 && control.replicated(2) == 0, damage);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldIgnoreAFlippedBitInEachWordOfTheControlFile(final boolean isCopy) throws IOException {
        final Path directory = create("journal", isCopy);
        final Path file = directory.resolve(ControlMap.NAME);
        final SplittableRandom random = new SplittableRandom(SEED);
        final int[] offsets = IntStream.concat(
                        IntStream.range(4_096 / 8, (4_096 + 256) / 8), IntStream.range(8_192 / 8, (8_192 + 1_024) / 8))
                .map(word -> 8 * word + random.nextInt(8))
                .toArray();
        final byte[] intact = Files.readAllBytes(file);
        for (final int offset : offsets) {
            final byte[] bytes = intact.clone();
            bytes[offset] = (byte) (bytes[offset] ^ (1 << random.nextInt(8)));
            Files.write(file, bytes);
            assertUnchanged(directory, isCopy, "seed " + SEED + ", offset " + offset);
        }
    }

    @ParameterizedTest
    @CsvSource({"control, false", "control, true", "state-0, false", "state-0, true", "state-1, false", "state-1, true"
    })
    void shouldRestoreAFileThatIsZeroedTruncatedOlderOrDeleted(final String name, final boolean isCopy)
            throws IOException {
        final Path directory = folder.resolve("journal");
        final Path file = directory.resolve(name);
        frames.create(
                        folder.resolve("young"),
                        NumberedFrames.header(),
                        SegmentFormat.PACKED_BYTES,
                        !isCopy,
                        StoreFiles.PLAIN)
                .close();
        final byte[] older = Files.readAllBytes(folder.resolve("young").resolve(name));
        create("journal", isCopy);
        for (final byte[] content : List.of(new byte[older.length], new byte[10], older)) {
            Files.write(file, content);
            assertUnchanged(directory, isCopy, content.length + " bytes");
            frames.open(directory, isCopy).close();
        }
        Files.delete(file);
        assertUnchanged(directory, isCopy, "deleted");
        frames.open(directory, isCopy).close();
        assertTrue(Files.exists(file));
    }

    @Test
    void shouldRestoreThePositionsWhileAStoppedWriterHoldsTheJournal() throws IOException {
        final Path directory = create("journal", false);
        final AtomicLong nowNs = new AtomicLong();
        try (FrameJournal journal = frames.open(directory, false)) {
            final JournalCommit commit = new JournalCommit(journal, Retention.ALL, nowNs::get, () -> {});
            commit.holdWhile(_ -> true);
            frames.append(journal, 2);
            journal.control().update(state -> state.apply(new SiteRole.StopWriter("b")));
            commit.doWork();
            journal.control().hints.memory.asSlice(4_096, 4_096).fill((byte) 0);
            nowNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
            commit.doWork();
            try (JournalControl reader = JournalControl.open(directory)) {
                assertEquals(END + 2, reader.readable());
            }
        }
    }

    @Test
    void shouldRecordAForkIfItTakesOverWithoutTheLastDurableFrames() throws IOException {
        final Path directory = create("journal", true);
        Files.delete(SegmentFiles.path(directory, END - 2));
        Files.delete(directory.resolve(ControlMap.NAME));
        try (FrameJournal journal = frames.open(directory, true)) {
            assertEquals(END, journal.control().expectedEnd());
            journal.lead(journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER), _ -> {});
        }
        assertEquals(END - 2, JournalFork.list(directory).getFirst().sequence());
    }

    @Test
    void shouldNotContinueADamagedChainHeadOfUnforcedFrames() throws IOException {
        final Path directory = create("journal", false);
        final FrameJournal killed = frames.open(directory, false);
        frames.append(killed, 2);
        final Digest head = killed.chainHead();
        killed.control().file.written(END + 2, new byte[head.toBytes().length]);
        killed.abandon();
        try (FrameJournal journal = frames.open(directory, false)) {
            assertEquals(head, journal.chainHead());
        }
    }

    @Test
    void shouldReportADeletedSegmentFromForceAndClose() {
        final Path directory = folder.resolve("journal");
        final StoreException error = assertThrows(StoreException.class, () -> {
            try (FrameJournal journal = frames.create(
                    directory, NumberedFrames.header(), SegmentFormat.PACKED_BYTES, false, StoreFiles.PLAIN)) {
                frames.append(journal, 2);
                Files.delete(SegmentFiles.path(directory, 0));
                journal.force();
            }
        });
        assertEquals(error.getMessage(), error.getSuppressed()[0].getMessage());
    }

    @Test
    void shouldNotForceIntoASegmentThatALongerFileHasReplaced() throws IOException {
        final Path directory = create("journal", true);
        final Path segment = SegmentFiles.path(directory, END - 2);
        final FrameJournal journal = frames.open(directory, true);
        Files.delete(segment);
        Files.copy(SegmentFiles.path(directory, NumberedFrames.SEGMENT_FRAMES), segment);
        frames.append(journal, 1);
        assertThrows(StoreException.class, journal::force);
        assertEquals(END, journal.control().durable());
        journal.abandon();
    }

    @Test
    void shouldRecordAGapWithoutTheLastChainHead() throws IOException {
        final Path directory = create("journal", false);
        final long first = 2L * NumberedFrames.SEGMENT_FRAMES;
        Files.delete(SegmentFiles.path(directory, END - 2));
        Files.delete(SegmentFiles.path(directory, first));
        Files.write(SegmentFiles.path(directory, first), new byte[2 * SegmentHeader.PAGE_LENGTH]);
        FrameJournal.recordGap(directory, first, frames.kernels, SystemEpochClock.INSTANCE);
        try (FrameJournal journal = frames.open(directory, false)) {
            assertEquals(END, journal.next());
        }
    }

    @Test
    void shouldOpenIfItsControlFileIsOlderThanADamagedEntry() throws IOException {
        final Path directory = create("journal", true);
        final byte[] older = Files.readAllBytes(directory.resolve(ControlMap.NAME));
        try (FrameJournal journal = frames.open(directory, true)) {
            frames.append(journal, 1);
        }
        final FrameLocation location = FrameLocation.of(directory, END);
        final Path segment = SegmentFiles.path(directory, END - 2);
        final byte[] bytes = Files.readAllBytes(segment);
        bytes[(int) location.receiptOffset()] ^= 1;
        Files.write(segment, bytes);
        Files.write(directory.resolve(ControlMap.NAME), older);
        try (FrameJournal journal = frames.open(directory, true)) {
            assertEquals(END + 1, journal.next());
        }
    }

    @Test
    void shouldKnowItsEndAndContentWithoutSegmentsAndControlFile() throws IOException {
        final Path directory = folder.resolve("journal");
        try (FrameJournal journal =
                frames.create(directory, NumberedFrames.header(), SegmentFormat.PACKED_BYTES, true, StoreFiles.PLAIN)) {
            journal.declare(StreamContent.MESSAGES);
            frames.append(journal, 2);
        }
        Files.delete(SegmentFiles.path(directory, 0));
        Files.delete(directory.resolve(ControlMap.NAME));
        try (JournalControl control = JournalControl.open(directory)) {
            assertEquals(
                    List.of(0L, 2L, StreamContent.MESSAGES),
                    List.of(control.durable(), control.expectedEnd(), control.content()));
        }
    }

    /** A loss of power can bring the older page back too. */
    @Test
    void shouldNotLetEachFrameCountAgainWithAnOlderControlFile() throws IOException {
        final Path directory = create("journal", true);
        final Path file = directory.resolve(ControlMap.NAME);
        final byte[] older;
        try (FrameJournal journal = frames.open(directory, true)) {
            final UUID epochId = journal.control().state().epoch().id();
            Watermark.onAnnounced(journal.control(), Watermark.ALL, epochId);
            older = Files.readAllBytes(file);
            Watermark.onAnnounced(journal.control(), 0, epochId);
            frames.append(journal, 1);
        }
        Files.write(file, older);
        try (JournalControl control = JournalControl.open(directory)) {
            assertEquals(List.of(END + 1L, (long) END), List.of(control.durable(), Watermark.of(control)));
        }
    }

    @Test
    void shouldWriteBothStateFilesAgainFromTheMemoryOfAWriter() throws IOException {
        final Path directory = create("journal", false);
        try (FrameJournal journal = frames.open(directory, false)) {
            for (final String name : StateFiles.NAMES) {
                Files.delete(directory.resolve(name));
            }
            journal.check();
        }
        assertUnchanged(directory, false, "both state files");
    }
}
