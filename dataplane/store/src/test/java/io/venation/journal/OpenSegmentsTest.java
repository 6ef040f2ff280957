package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.seal.ResultCode;
import io.venation.store.PowerLoss;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of segment, through {@link FrameJournal}. A segment has 8 frames. */
class OpenSegmentsTest {
    private static final long SEED = Long.getLong("venation.store.seed", 12_288);

    private final NumberedFrames frames = new NumberedFrames();

    @TempDir
    private Path folder;

    /** Records each force with the number in the file's name, and then runs an action. */
    private static final class WatchedFiles extends StoreFiles {
        final List<String> forces = new ArrayList<>();
        Action action = () -> {};

        interface Action {
            void run() throws IOException;
        }

        @Override
        public void force(final Path path, final FileChannel channel) throws IOException {
            forces.add(path.getFileName().toString().replaceFirst("-0+(?=\\d)", "-"));
            action.run();
        }

        @Override
        public void forceDirectory(final Path directory) throws IOException {
            forces.add("directory");
            action.run();
        }
    }

    /** Returns a journal with one durable frame. */
    private FrameJournal create(final Path directory, final StoreFiles files) throws IOException {
        final FrameJournal journal =
                frames.create(directory, NumberedFrames.header(), SegmentFormat.PACKED_BYTES, false, files);
        frames.append(journal, 1);
        journal.force();
        return journal;
    }

    private long[] pending() throws IOException {
        return SegmentFiles.list(folder, SegmentFiles.PENDING_PREFIX);
    }

    @Test
    void shouldForceSegmentsInOrderAndNotInAnAppend() throws IOException {
        final WatchedFiles files = new WatchedFiles();
        try (FrameJournal journal = create(folder, files)) {
            files.forces.clear();
            frames.append(journal, 19);
            assertEquals(List.of(), files.forces);
            frames.check(folder, 0, 20);

            final List<Long> durable = new ArrayList<>();
            files.action = () -> durable.add(journal.control().durable());
            assertEquals(19, journal.force());
            assertEquals(List.of("frames-0", "pending-8", "directory", "pending-16", "directory"), files.forces);
            assertEquals(List.of(1L, 8L, 8L, 16L, 16L), durable);
            assertArrayEquals(new long[] {0, 8, 16}, SegmentFiles.list(folder));

            files.forces.clear();
            frames.append(journal, 1);
            assertEquals(1, journal.force());
            assertEquals(List.of("frames-16"), files.forces);
        }
    }

    @Test
    void shouldChangeSegmentsWhileAForceHangs() throws Exception {
        final WatchedFiles files = new WatchedFiles();
        final CompletableFuture<Void> entered = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<Void>().orTimeout(30, TimeUnit.SECONDS);
        try (FrameJournal journal = create(folder, files)) {
            frames.append(journal, 2);
            files.action = () -> {
                entered.complete(null);
                released.join();
            };
            final FutureTask<Long> force = new FutureTask<>(journal::force);
            Thread.ofPlatform().start(force);
            entered.join();
            assertEquals(33, frames.append(journal, 30));
            assertTrue(released.complete(null), "the append has waited for the force");
            assertEquals(2, force.get());
            assertEquals(3, journal.control().durable());
        }
        frames.check(folder, 0, 33);
    }

    @Test
    void shouldRecordTheChainHeadAtTheEndOfEachForcedSegment() throws IOException {
        final WatchedFiles files = new WatchedFiles();
        try (FrameJournal journal = create(folder, files);
                JournalReader reader = new JournalReader(folder, journal.control(), frames.kernels)) {
            frames.append(journal, 27);
            final JournalControl control = journal.control();
            files.action = () -> assertEquals(
                    reader.chainHead(0, control.durable()),
                    control.durablePosition().chainHead());
            assertEquals(27, journal.force());
        }
    }

    @Test
    void shouldLimitThePendingSegmentsIfNoThreadForces() throws IOException {
        try (FrameJournal journal = create(folder, new WatchedFiles())) {
            frames.append(journal, 60);
            assertArrayEquals(new long[] {32, 40, 48, 56}, pending());
            assertEquals(32, journal.control().durable());
        }
        assertArrayEquals(new long[0], pending());
        frames.check(folder, 0, 61);
    }

    @Test
    void shouldCreateNoPendingSegmentInFormat1() throws IOException {
        try (FrameJournal journal =
                frames.create(folder, NumberedFrames.header(), SegmentFormat.PADDED_BYTES, false, new WatchedFiles())) {
            frames.append(journal, 20);
            assertArrayEquals(new long[] {0, 8, 16}, SegmentFiles.list(folder));
            assertEquals(16, journal.control().durable());
        }
    }

    /** The forces are those of the full segment, of the pending one, and of the directory. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldBeginNoSegmentUntilAFailedForceHasSucceeded(final int failedForce) throws IOException {
        final WatchedFiles files = new WatchedFiles();
        try (FrameJournal journal = create(folder, files)) {
            frames.append(journal, 11);
            files.forces.clear();
            files.action = () -> {
                if (files.forces.size() >= failedForce) {
                    throw new IOException("the disk has failed");
                }
            };
            assertThrows(IOException.class, journal::force);
            assertEquals(ResultCode.DISK_FAILED, frames.append(journal, 5));
            assertEquals(16, journal.next());
            assertEquals(failedForce == 1 ? 1 : 8, journal.control().durable());
            if (failedForce == 2) { // the system drops the pages of a failed force
                eraseHeader(SegmentFiles.pendingPath(folder, 8));
            }
            files.action = () -> {};
            assertEquals(17, frames.append(journal, 1));
        }
        assertEquals(8, SegmentHeader.read(SegmentFiles.path(folder, 8)).firstSequence());
        frames.check(folder, 0, 17);
    }

    private static void eraseHeader(final Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            StoreFiles.writeZeroes(file, 0, SegmentHeader.PAGE_LENGTH);
        }
    }

    /** The frames of the later segments are valid, but belong to a history that the next writer replaces. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeletePendingSegmentsAfterTornData(final boolean isHeaderTorn) throws IOException {
        final FrameJournal killed = create(folder, new WatchedFiles());
        frames.append(killed, 19);
        killed.abandon();
        if (isHeaderTorn) {
            eraseHeader(SegmentFiles.pendingPath(folder, 8));
        } else {
            final FrameLocation torn = FrameLocation.of(folder, 7);
            try (FileChannel file = FileChannel.open(torn.file(), StandardOpenOption.WRITE)) {
                StoreFiles.writeZeroes(file, torn.payloadOffset(), torn.payloadLength());
            }
        }
        try (JournalControl control = JournalControl.openAsItIs(folder);
                JournalReader reader = new JournalReader(folder, control, frames.kernels)) {
            assertEquals(4, reader.read(16, 20));
            try (FrameJournal journal = frames.open(folder, false)) {
                assertEquals(isHeaderTorn ? 8 : 7, journal.next());
            }
            assertArrayEquals(new long[0], pending());
            assertEquals(JournalReader.NOT_KEPT, reader.read(16, 20));
        }
    }

    @Test
    void shouldFindAPendingSegmentAfterALostOne() throws IOException {
        try (FrameJournal journal = create(folder, new WatchedFiles());
                JournalReader reader = new JournalReader(folder, journal.control(), frames.kernels)) {
            frames.append(journal, 11);
            Files.delete(SegmentFiles.path(folder, 0));
            assertEquals(8, reader.nextKept(0));
            assertTrue(reader.hasSegment(8));
            assertThrows(StoreException.class, journal::force, "frames in a deleted file are not durable");
            journal.abandon();
        }
    }

    /** The power fails at each force of a writer, or of the recovery after a kill. The last round has no failure. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNoDurableFrameWhileItPublishesSegments(final boolean isKilled) throws IOException {
        final SplittableRandom random = new SplittableRandom(SEED);
        long durable = 1;
        for (int forceCount = 0; durable < 28; forceCount++) {
            final Path directory = Files.createDirectory(folder.resolve("seed=" + SEED + " forces=" + forceCount));
            final PowerLoss files = new PowerLoss(directory);
            final FrameJournal journal = create(directory, files);
            frames.append(journal, 27);
            files.failAt(forceCount);
            try {
                if (isKilled) {
                    journal.abandon();
                    FrameJournal.open(directory, frames.kernels, SystemEpochClock.INSTANCE, false, files)
                            .abandon();
                } else {
                    journal.close();
                }
            } catch (final IOException e) {
                assertTrue(e.getMessage().endsWith("the power has failed"), e.toString());
            }
            try (JournalControl control = JournalControl.openAsItIs(directory)) {
                durable = control.durable();
            }
            assertTrue(forceCount < 20, "the frames of the killed writer are lost");
            for (int loss = 0; loss < 4; loss++) {
                final Path left = folder.resolve(directory.getFileName() + " loss=" + loss);
                files.leave(left, random);
                final long next;
                try (FrameJournal recovered =
                        FrameJournal.open(left, frames.kernels, SystemEpochClock.INSTANCE, false, new WatchedFiles())) {
                    assertTrue(recovered.next() >= durable, left.toString());
                    next = frames.append(recovered, 9);
                }
                frames.check(left, 0, next);
            }
        }
    }
}
