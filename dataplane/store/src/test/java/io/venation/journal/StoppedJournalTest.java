package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.internal.codec.journal.JournalControlEncoder;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.control.ControlMap;
import io.venation.store.PowerLoss;
import io.venation.store.SmallDisk;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads journals whose writer has ended. A reader gets all frames, and stores only their end. */
final class StoppedJournalTest {
    private static final int DURABLE = 3;

    /** The last frames are in two pending segments. */
    private static final int END = 2 * NumberedFrames.SEGMENT_FRAMES + 2;

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();

    private FrameJournal write(final Path directory, final StoreFiles files) throws IOException {
        final FrameJournal journal =
                frames.create(directory, NumberedFrames.header(), SegmentFormat.PACKED_BYTES, false, files);
        frames.append(journal, DURABLE);
        journal.force();
        frames.append(journal, END - DURABLE);
        return journal;
    }

    private static Map<Path, ByteBuffer> files(final Path directory) throws IOException {
        final Map<Path, ByteBuffer> files = new TreeMap<>();
        try (Stream<Path> paths = Files.list(directory)) {
            for (final Path path : paths.toList()) {
                files.put(path, ByteBuffer.wrap(Files.readAllBytes(path)));
            }
        }
        // Only the position that a reader has found may change.
        final int start = SegmentHeader.PAGE_LENGTH + JournalControlEncoder.foundBeforeEncodingOffset();
        final int end = SegmentHeader.PAGE_LENGTH + JournalControlEncoder.foundCheckEncodingOffset() + Long.BYTES;
        files.get(directory.resolve(ControlMap.NAME)).put(start, new byte[end - start]);
        return files;
    }

    @Test
    void shouldReadAllFramesOfAKilledWriterAndStoreOnlyTheirEnd() throws IOException {
        write(folder, StoreFiles.PLAIN).abandon();
        final Map<Path, ByteBuffer> before = files(folder);
        frames.check(folder, 0, END);
        assertEquals(before, files(folder));
    }

    @Test
    void shouldNotReuseTheNumbersOfLostFramesThatOnlyAReaderHasForced() throws IOException {
        write(folder, StoreFiles.PLAIN).abandon();
        frames.check(folder, 0, END);
        Files.delete(SegmentFiles.pendingPath(folder, 2L * NumberedFrames.SEGMENT_FRAMES));

        try (JournalControl control = JournalControl.open(folder)) {
            assertEquals(END, control.expectedEnd());
        }
        final String refusal = assertThrows(StoreException.class, () -> frames.open(folder, false))
                .getMessage();
        assertTrue(refusal.contains("to " + (END - 1) + " were durable and are missing"), refusal);
    }

    @Test
    void shouldFollowTheNextWriter() throws IOException {
        write(folder, StoreFiles.PLAIN).abandon();
        try (JournalControl control = JournalControl.open(folder);
                FrameJournal next = frames.open(folder, false)) {
            frames.append(next, 1);
            assertEquals(List.of((long) END, END + 1L), List.of(control.durable(), control.written()));
        }
    }

    @Test
    void shouldReadWithoutSpaceForAControlFile() throws IOException {
        final SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), "4m");
        assumeTrue(disk != null, "skipped: this user cannot mount a small disk");
        try (disk) {
            final Path directory = folder.resolve("disk").resolve("journal");
            write(directory, StoreFiles.PLAIN).abandon();
            Files.delete(directory.resolve(ControlMap.NAME));
            disk.fill();
            frames.check(directory, 0, END);
        }
    }

    /** The system treats the pages of a failed force as clean, so the reader's force would not save them. */
    @Test
    void shouldReportTheFramesOfAFailedForceUntilAWriterHasWrittenThemAgain() throws IOException {
        final PowerLoss files = new PowerLoss(folder);
        final FrameJournal journal = write(folder, files);
        files.failAt(0);
        assertThrows(IOException.class, journal::close);
        try (JournalControl control = JournalControl.open(folder)) {
            assertEquals(DURABLE, control.readable());
            assertTrue(control.endProblem().getMessage().contains("venation link verify"));

            FrameJournal.recover(folder, frames.kernels, SystemEpochClock.INSTANCE);
            assertEquals(END, control.readable());
            assertNull(control.endProblem());
        }
    }

    @Test
    void shouldNotExtendTheControlFileOfAStore() throws IOException {
        Files.createFile(folder.resolve(StoreLock.NAME));
        final Path control = Files.writeString(folder.resolve(ControlMap.NAME), "store");
        assertThrows(StoreException.class, () -> JournalControl.open(folder));
        assertThrows(StoreException.class, () -> frames.open(folder, false));
        assertEquals("store", Files.readString(control));
    }
}
