package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.FrameEntry;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.ZeroedSpace;
import io.venation.receipt.Suite;
import io.venation.seal.ResultCode;
import io.venation.store.PowerLoss;
import io.venation.store.SmallDisk;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The zeroes after the last frame, through {@link FrameJournal}. A payload has 16 bytes. */
final class ZeroedSpaceTest {
    private static final int SEGMENT_FRAMES = 2_048;

    private final NumberedFrames frames = new NumberedFrames();

    @TempDir
    private Path folder;

    private FrameJournal create(final Path directory, final SegmentFormat format, final StoreFiles files)
            throws IOException {
        final SegmentHeader header =
                new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD);
        return frames.create(directory, header, format, false, files);
    }

    private FrameJournal create() throws IOException {
        return create(folder, SegmentFormat.PACKED_BYTES, new StoreFiles() {
            @Override
            public void force(final Path path, final FileChannel channel) {} // the tests need many
        });
    }

    private void commit(final FrameJournal journal, final int count) throws IOException {
        for (int i = 0; i < count; i++) {
            assertTrue(frames.append(journal, 1) > 0);
            journal.force();
            journal.prepareSpace();
        }
    }

    private long length() throws IOException {
        return Files.size(SegmentFiles.path(folder, 0));
    }

    private static long lengthOf(final int frameCount) {
        return FrameEntry.offset(SEGMENT_FRAMES) + 16L * frameCount;
    }

    @Test
    void shouldKeepTheLengthBetweenCommitsAndTrimAtTheEnd() throws IOException {
        try (FrameJournal journal = create()) {
            commit(journal, ZeroedSpace.LEAST_FORCES - 1);
            assertEquals(lengthOf(3), length());
            commit(journal, 1);
            final long zeroed = length();
            commit(journal, 896);
            assertEquals(zeroed, length());
        }
        assertEquals(lengthOf(900), length());
        try (FrameJournal journal = frames.open(folder, false)) {
            commit(journal, ZeroedSpace.LEAST_FORCES);
            assertTrue(length() > lengthOf(904));
            while (journal.next() <= SEGMENT_FRAMES) {
                frames.append(journal, 64);
            }
            journal.force();
            assertEquals(lengthOf(SEGMENT_FRAMES), length());
        }
        frames.check(folder, 0, 2_056);
    }

    @Test
    void shouldWriteBulkDataOnlyOnce() throws IOException {
        try (FrameJournal journal = create()) {
            for (int force = 1; force <= ZeroedSpace.LEAST_FORCES + 1; force++) {
                for (int i = 0; i < 6; i++) {
                    frames.append(journal, 64);
                }
                journal.force();
                journal.prepareSpace();
                assertEquals(lengthOf(384 * force), length());
            }
        }
    }

    @Test
    void shouldLeaveFormat1Alone() throws IOException {
        try (FrameJournal journal = create(folder, SegmentFormat.PADDED_BYTES, StoreFiles.PLAIN)) {
            commit(journal, 10);
            assertEquals(SegmentHeader.PAGE_LENGTH + 10L * SealedFrameLayout.LENGTH, length());
        }
    }

    @Test
    void shouldNeverOverwriteAnAppend() throws Exception {
        final int count = 6 * SEGMENT_FRAMES;
        try (FrameJournal journal = create()) {
            final FutureTask<Void> forcer = new FutureTask<>(() -> {
                while (journal.control().durable() < count) {
                    journal.force();
                    journal.prepareSpace();
                }
                return null;
            });
            Thread.ofPlatform().daemon().start(forcer);
            for (int i = 0; i < count; i++) {
                frames.append(journal, 1);
            }
            forcer.get();
        }
        frames.check(folder, 0, count);
    }

    /** The older copy has the same length. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void shouldNoticeAnOlderCopyOfTheSegment(final boolean isMoved, final boolean isIdle) throws IOException {
        final FrameJournal journal = create();
        commit(journal, 10);
        final Path segment = SegmentFiles.path(folder, 0);
        final byte[] older = Files.readAllBytes(segment);
        commit(journal, 1);
        assertEquals(older.length, length());
        if (isMoved) {
            Files.move(Files.write(folder.resolve("older"), older), segment, StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.write(segment, older);
        }
        assertThrows(StoreException.class, isIdle ? journal::check : () -> commit(journal, 1));
        assertEquals(11, journal.control().durable());
        assertEquals(ResultCode.DISK_FAILED, frames.append(journal, 1));
        journal.abandon();
    }

    /** An entry can reach the disk without its payload, whose place then has zeroes. */
    @Test
    void shouldRecoverAfterALossOfPower() throws IOException {
        final SplittableRandom random = new SplittableRandom(Long.getLong("venation.store.seed", 12_288));
        final Path directory = Files.createDirectory(folder.resolve("journal"));
        final PowerLoss files = new PowerLoss(directory);
        final FrameJournal journal = create(directory, SegmentFormat.PACKED_BYTES, files);
        commit(journal, 10);
        for (int i = 0; i < 10; i++) {
            frames.append(journal, 60);
        }
        journal.abandon();
        for (int loss = 0; loss < 10; loss++) {
            final Path left = folder.resolve("loss-" + loss);
            files.leave(left, random);
            final long next;
            try (FrameJournal recovered = frames.open(left, false)) {
                assertTrue(recovered.next() >= 10, left::toString);
                next = frames.append(recovered, 1);
            }
            frames.check(left, 0, next);
        }
    }

    /** One disk is full before the first zeroes, and the other one after them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    @Tag("slow")
    void shouldCommitWhatFitsOnAFullDisk(final int earlierCount) throws Exception {
        try (SmallDisk disk = SmallDisk.mount(folder, "1m")) {
            Assumptions.assumeTrue(disk != null, "skipped: this user may not mount");
            final Path directory = folder.resolve("journal");
            final long end;
            try (FrameJournal journal = create(directory, SegmentFormat.PACKED_BYTES, StoreFiles.PLAIN)) {
                commit(journal, earlierCount);
                final Path spare = Files.write(folder.resolve("spare"), new byte[3 * SegmentHeader.PAGE_LENGTH]);
                disk.fill();
                Files.delete(spare);
                while (frames.append(journal, 1) > 0) {
                    journal.force();
                    journal.prepareSpace();
                }
                end = journal.next();
                assertEquals(end, journal.control().durable());
                assertTrue(
                        end >= (earlierCount == 1 ? 4 : 24) * SegmentHeader.PAGE_LENGTH / FrameEntry.LENGTH,
                        "end=" + end);
                assertEquals(0, Files.getFileStore(folder).getUsableSpace());
            }
            frames.check(directory, 0, end);
        }
    }
}
