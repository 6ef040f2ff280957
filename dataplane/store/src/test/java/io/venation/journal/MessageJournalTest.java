package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.journal.MixedMessages.Message;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.Segments;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.control.ControlMap;
import io.venation.receipt.Suite;
import io.venation.store.PowerLoss;
import io.venation.store.SmallDisk;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests journals whose frames contain messages of mixed lengths. */
final class MessageJournalTest {
    private static final int LOSS_COUNT = Integer.getInteger("venation.store.losses", 25);
    private static final long SEED = Long.getLong("venation.store.seed", 12_288);

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();
    private final MixedMessages messages = new MixedMessages(frames.kernels);

    private FrameJournal create(final SegmentFormat format) throws IOException {
        return frames.create(folder, NumberedFrames.header(), format, false, StoreFiles.PLAIN);
    }

    /** The first writer was killed after the header of its first segment, which a reader has open. */
    @ParameterizedTest
    @EnumSource(names = {"PADDED_BYTES", "PACKED_BYTES"})
    void shouldDecideTheContentWithTheFirstFrame(final SegmentFormat format) throws IOException {
        create(format).close();
        Files.write(
                SegmentFiles.path(folder, 0),
                NumberedFrames.header().page(format).array());
        try (JournalControl control = JournalControl.open(folder);
                JournalReader reader = new JournalReader(folder, control, frames.kernels);
                FrameJournal journal = frames.open(folder, false)) {
            assertNotNull(reader.segmentHeader(0));
            journal.declare(StreamContent.MESSAGES);
            journal.declare(StreamContent.BYTES);
            journal.declare(StreamContent.MESSAGES);
            assertFalse(control.isContentDecided());
            messages.append(folder, journal, 5);
            assertTrue(control.isContentDecided());
            assertEquals(journal.chainHead(), reader.chainHead(1));
        }
        Files.delete(folder.resolve(ControlMap.NAME));
        try (FrameJournal journal = frames.open(folder, false)) {
            final StoreException refused =
                    assertThrows(StoreException.class, () -> journal.declare(StreamContent.BYTES));
            assertTrue(refused.getMessage().contains("contains messages"), refused.getMessage());
        }
        assertEquals(List.of(new Message(0, 5)), messages.read(folder));
    }

    @ParameterizedTest
    @EnumSource(names = {"PADDED_BYTES", "PACKED_BYTES"})
    void shouldRefuseMessagesAfterBytes(final SegmentFormat format) throws IOException {
        Files.createDirectory(folder.resolve("consumers"));
        try (FrameJournal journal = create(format)) {
            frames.append(journal, 1);
            assertThrows(StoreException.class, () -> journal.declare(StreamContent.MESSAGES));
            frames.append(journal, 8);
        }
        assertEquals(format, SegmentHeader.readFormat(SegmentFiles.path(folder, 8)));
    }

    @Test
    void shouldRetainTheLastFrameBeforeAnEmptySegment() throws IOException {
        try (FrameJournal journal = create(SegmentFormat.PACKED_MESSAGES)) {
            messages.append(folder, journal, new int[16]);
            Segments.create(
                            folder,
                            journal.control().file,
                            NumberedFrames.header().at(16, journal.chainHead()),
                            StoreFiles.PLAIN)
                    .close();
        }
        try (FrameJournal journal = frames.open(folder, false)) {
            journal.retain(new Retention(1, Long.MAX_VALUE), 0, _ -> {});
            assertEquals(List.of(new Message(16, 3)), messages.append(folder, journal, 3));
            journal.retain(new Retention(1, Long.MAX_VALUE), 0, _ -> {});
            assertEquals(8, journal.control().first(), "the new frame is not durable");
        }
    }

    /** Each writer continues the files that the previous loss has left. */
    @Test
    void shouldKeepWholeMessagesInLossesOfPower() throws IOException {
        final SplittableRandom random = new SplittableRandom(SEED);
        Path directory = folder.resolve("start");
        frames.create(directory, NumberedFrames.header(), SegmentFormat.PACKED_MESSAGES, false, StoreFiles.PLAIN)
                .close();
        List<Message> written = new ArrayList<>();
        int durableCount = 0;
        for (int loss = 0; loss <= LOSS_COUNT; loss++) {
            final PowerLoss files = new PowerLoss(directory);
            final FrameJournal journal =
                    FrameJournal.open(directory, frames.kernels, SystemEpochClock.INSTANCE, false, files);
            final List<Message> kept = messages.read(directory);
            assertTrue(kept.size() >= durableCount, directory.toString());
            assertEquals(written.subList(0, kept.size()), kept, directory.toString());
            written = kept;
            written.addAll(messages.append(directory, journal, MixedMessages.length(random)));
            journal.force();
            durableCount = written.size();
            files.failAt(random.nextInt(5));
            written.addAll(messages.append(
                    directory,
                    journal,
                    IntStream.range(0, 3).map(_ -> MixedMessages.length(random)).toArray()));
            journal.abandon();
            directory = folder.resolve("seed=" + SEED + " loss=" + loss);
            files.leave(directory, random);
        }
    }

    /** Counts the allocated blocks of all files, with the control file. */
    @ParameterizedTest
    @CsvSource({"10000, 31, 176", "1500, 12254, 735"})
    void shouldTakeLittleSpaceBeyondThePayload(final int count, final int length, final int limit) throws IOException {
        final SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), "24m");
        assumeTrue(disk != null, "skipped: this user cannot mount a small disk");
        final Path directory = folder.resolve("disk/journal");
        final SegmentHeader header =
                new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, FrameJournal.SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD);
        try (disk;
                FrameJournal journal =
                        frames.create(directory, header, SegmentFormat.PACKED_MESSAGES, false, StoreFiles.PLAIN)) {
            assertEquals(
                    count,
                    messages.append(
                                    directory,
                                    journal,
                                    IntStream.range(0, count).map(_ -> length).toArray())
                            .size());
            final long used = Files.getFileStore(directory).getTotalSpace()
                    - Files.getFileStore(directory).getUnallocatedSpace();
            assertTrue(used <= (long) count * (length + limit), used + " bytes");
        }
    }

    /** A source passes the content on to its sinks, which keep it for ever. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void shouldKeepTheContentIfAnOlderControlFileReturns(final boolean hasSeenDeclaration, final boolean checksHints)
            throws IOException {
        final Path file = folder.resolve(ControlMap.NAME);
        try (FrameJournal journal = create(SegmentFormat.PACKED_BYTES);
                JournalControl source = JournalControl.open(folder)) {
            final byte[] older = Files.readAllBytes(file);
            journal.declare(StreamContent.MESSAGES);
            frames.append(journal, 1);
            if (hasSeenDeclaration) {
                source.reloadState();
            }
            Files.write(file, older, StandardOpenOption.WRITE);
            frames.append(journal, 1);
            if (checksHints) {
                source.checkHints();
            }
            assertTrue(source.isContentDecided());
            assertEquals(StreamContent.MESSAGES, source.content());
        }
    }
}
