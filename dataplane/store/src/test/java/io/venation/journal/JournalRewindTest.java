package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.MixedMessages.Message;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.JournalHistory;
import io.venation.journal.internal.state.StateFiles;
import io.venation.seal.ResultCode;
import io.venation.store.PowerLoss;
import io.venation.store.SmallDisk;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rewinds a journal of 27 frames, in segments of 8. */
@ParameterizedClass
@EnumSource(
        names = {"PADDED_BYTES", "PACKED_BYTES"},
        value = SegmentFormat.class)
final class JournalRewindTest {
    private static final int OLD_IS_COPY_OFFSET = 4_208;
    private static final int STATE_FORMAT_OFFSET = 111;
    private static final int END = 27;
    private static final int FORK = 11;
    private static final long SEED = Long.getLong("venation.store.seed", 12_288);

    @Parameter
    private SegmentFormat format;

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();

    private Path create(final String name) throws IOException {
        final Path directory = folder.resolve(name);
        try (FrameJournal journal =
                frames.create(directory, NumberedFrames.header(), format, false, StoreFiles.PLAIN)) {
            frames.append(journal, END);
            journal.control().peer("behind").durable(FORK, 1);
            journal.control().peer("ahead").durable(FORK + 1, 1);
        }
        Files.write(SegmentFiles.headsPath(directory, 8), signatures(8, 3, 4));
        Files.write(SegmentFiles.headsPath(directory, 16), signatures(1));
        return directory;
    }

    /** Returns signed heads that contain only their numbers of frames. */
    private static byte[] signatures(final int... sizes) {
        final byte[] bytes = new byte[208 * sizes.length];
        for (int i = 0; i < sizes.length; i++) {
            bytes[208 * i + 12] = (byte) sizes[i];
        }
        return bytes;
    }

    /** Returns the epochs of a site that has taken the stream over at a frame of a journal. */
    private Lineage takeOver(final Path directory, final long sequence) throws IOException {
        try (JournalControl control = JournalControl.open(directory);
                JournalReader reader = new JournalReader(directory, control, frames.kernels)) {
            final Lineage common = new Lineage(
                    control.state().lineage.epochs().stream()
                            .takeWhile(epoch -> epoch.number() == 0 || epoch.sequence() < sequence)
                            .toList(),
                    null);
            final ChainPosition start = new ChainPosition(sequence, reader.chainHead(sequence));
            return common.with(common.last().next(new UUID(7, sequence), start, sequence, StreamEpoch.Cause.TAKE_OVER));
        }
    }

    private static boolean hasEntered(final FrameJournal journal, final Lineage takeOver) throws IOException {
        return journal.control().reloadState().lineage.equals(takeOver);
    }

    /** Returns the first frames of the take-overs in the history of a journal. */
    private static List<Long> takeOvers(final Path directory) throws IOException {
        return StateFiles.read(directory).history.takeOvers().stream()
                .map(JournalHistory.Entry::sequence)
                .toList();
    }

    /** Checks that a journal is either unchanged or rewound, and rewinds it in the first case. Returns whether it was rewound. */
    private boolean recover(final Path directory, final Lineage takeOver) throws IOException {
        final boolean wasRewound;
        try (FrameJournal journal = frames.open(directory, true)) {
            wasRewound = hasEntered(journal, takeOver);
            assertFalse(Files.exists(SavedTail.pendingPath(directory, 1)), directory.toString());
            if (!wasRewound) {
                frames.check(directory, 0, END);
                assertFalse(journal.control().isCopy());
                journal.rewind(FORK, takeOver);
            }
            assertEquals(1, journal.control().generation());
            assertTrue(journal.control().isCopy());
            assertEquals(0, journal.control().replicated(1));
            assertEquals(0, journal.control().peer("ahead").durable());
            assertEquals(FORK + 1, frames.append(journal, 1), directory.toString());
        }
        final JournalFork fork = new JournalFork(1, FORK, -1, takeOver.last().id());
        assertEquals(List.of(fork), JournalFork.list(directory));
        assertEquals(List.of((long) FORK), takeOvers(directory));
        frames.check(directory, 0, FORK + 1);
        frames.check(fork.tail(directory), FORK, END);
        assertArrayEquals(signatures(3), Files.readAllBytes(SegmentFiles.headsPath(directory, 8)));
        assertFalse(Files.exists(SegmentFiles.headsPath(directory, 16)));
        assertArrayEquals(signatures(8, 3, 4), Files.readAllBytes(SegmentFiles.headsPath(fork.tail(directory), 8)));
        assertArrayEquals(signatures(1), Files.readAllBytes(SegmentFiles.headsPath(fork.tail(directory), 16)));
        return wasRewound;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8, FORK, END - 1})
    void shouldRewindOnceWhileAReaderHasTheOldFilesOpen(final int sequence) throws IOException {
        final Path directory = create("journal");
        final Lineage takeOver = takeOver(directory, sequence);
        try (JournalControl control = JournalControl.open(directory);
                JournalReader reader = new JournalReader(directory, control, frames.kernels);
                FrameJournal journal = frames.open(directory, true)) {
            assertEquals(journal.chainHead(), reader.chainHead(END));
            final JournalFork fork = journal.rewind(sequence, takeOver);
            assertEquals(takeOver.last().chainHead(), journal.chainHead());
            journal.append(frames.seal(sequence, 30 - sequence, 77), SealedFrameLayout.LENGTH, 30 - sequence);
            assertEquals(journal.chainHead(), reader.chainHead(30));
            assertEquals(1, control.generation());
            frames.check(fork.tail(directory), sequence, END);
        }
        Files.delete(directory.resolve(ControlMap.NAME));
        try (FrameJournal journal = frames.open(directory, true)) {
            assertEquals(1, journal.control().generation());
        }
        frames.check(directory, 0, 30);
    }

    @Test
    void shouldRefuseFramesThatItLacks() throws IOException {
        final Path directory = create("journal");
        final Lineage takeOver = takeOver(directory, FORK);
        try (FrameJournal journal = frames.open(directory, true)) {
            assertThrows(StoreException.class, () -> journal.rewind(END, takeOver));
            assertThrows(StoreException.class, () -> journal.rewind(-1, takeOver));
        }
        assertFalse(recover(directory, takeOver));
    }

    @Test
    void shouldKeepTheSignaturesOfATailUntilItsSegmentIsDropped() throws IOException {
        final Path directory = create("journal");
        recover(directory, takeOver(directory, FORK));
        final Path tail = SavedTail.path(directory, 1);
        try (JournalControl control = JournalControl.open(tail)) {
            new Retention(1L << 30, Long.MAX_VALUE).apply(tail, control, 1, 1, _ -> {});
            assertTrue(Files.exists(SegmentFiles.headsPath(tail, 8)));
            new Retention(1, Long.MAX_VALUE).apply(tail, control, 1, 1, _ -> {});
            assertFalse(Files.exists(SegmentFiles.headsPath(tail, 8)));
        }
    }

    @Test
    void shouldRecordRepeatedFailovers() throws IOException {
        final Path directory = create("journal");
        try (FrameJournal journal = frames.open(directory, true)) {
            journal.follow(takeOver(directory, 2));
            journal.rewind(20, takeOver(directory, 20));
        }
        final PowerLoss files = new PowerLoss(directory);
        final StreamEpoch own;
        try (FrameJournal journal =
                FrameJournal.open(directory, frames.kernels, SystemEpochClock.INSTANCE, true, files)) {
            own = journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER);
            journal.lead(own, _ -> {});
        }
        final Path left = folder.resolve("left");
        files.leave(left, new SplittableRandom(SEED));
        assertEquals(List.of(2L, 20L, 20L), takeOvers(left));
        try (FrameJournal journal = frames.open(left, false)) {
            assertEquals(own, journal.control().state().epoch());
            assertEquals(new ChainPosition(20, journal.chainHead()), own.start());
            journal.rewind(5, takeOver(left, 5));
            frames.append(journal, 9);
            journal.rewind(9, takeOver(left, 9));
            assertTrue(journal.control().state().hasAbandoned(own.id()));
        }
        assertEquals(List.of(2L, 5L, 9L), takeOvers(left));
        assertEquals(5, JournalFork.since(left, 0).sequence());
        assertEquals(9, JournalFork.since(left, 2).sequence());
        assertNull(JournalFork.since(left, 3));
    }

    /** Release 0.1.1 records a rewind only in the hints and the file, also if a later release has left a state. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMoveTheFileHistoryIntoTheState(final boolean hasState) throws IOException {
        final Path directory = create("journal");
        final SiteState before = StateFiles.read(directory);
        final Lineage takeOver = takeOver(directory, FORK);
        recover(directory, takeOver);
        final byte[] entries = StateFiles.read(directory).history.encode();
        final ByteBuffer half =
                ByteBuffer.allocate(entries.length + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        half.put(entries).putInt(checksum(entries));
        final Path history = Files.write(directory.resolve("history"), new byte[half.capacity()]);
        Files.write(history, half.array(), StandardOpenOption.APPEND);
        final ByteBuffer control = ByteBuffer.allocate(ControlMap.LENGTH).put(before.header.page(before.format));
        Files.write(
                directory.resolve(ControlMap.NAME),
                control.putLong(OLD_IS_COPY_OFFSET, -1).array());
        deleteState(directory);
        if (hasState) {
            Files.write(directory.resolve("state-0"), version1(before));
        }

        frames.open(directory, true).close();

        assertFalse(Files.exists(history));
        final SiteState state = StateFiles.read(directory);
        assertEquals(takeOver.last().id(), state.epoch().id());
        assertTrue(state.role().isCopy());
        assertEquals(FORK, JournalFork.since(state, 0).sequence());
        frames.check(directory, 0, FORK + 1);
    }

    private static int checksum(final byte[]... parts) {
        final CRC32C crc = new CRC32C();
        List.of(parts).forEach(crc::update);
        return (int) crc.getValue();
    }

    /** Encodes a state without a history. In version 1, a flag and an i64 have the place of the format and the gaps. */
    private static byte[] version1(final SiteState state) {
        final byte[] fields = Fields.encode(state::write);
        final int length = fields.length - 2 + Long.BYTES;
        final byte[] checked = ByteBuffer.allocate(Integer.BYTES + Long.BYTES + length)
                .putInt(length)
                .putLong(state.commit)
                .put(fields, 0, STATE_FORMAT_OFFSET)
                .put(fields[STATE_FORMAT_OFFSET + 1])
                .putLong(0)
                .put(fields, STATE_FORMAT_OFFSET + 3, fields.length - STATE_FORMAT_OFFSET - 3)
                .array();
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES + checked.length)
                .put("VENSITE\1".getBytes(StandardCharsets.US_ASCII))
                .putInt(checksum(new byte[] {1}, checked))
                .put(checked)
                .array();
    }

    private static void deleteState(final Path directory) throws IOException {
        for (final String name : StateFiles.NAMES) {
            Files.delete(directory.resolve(name));
        }
    }

    @Test
    void shouldReportThatItsEpochsAreLostWithBothStateFiles() throws IOException {
        final Path directory = create("journal");
        recover(directory, takeOver(directory, FORK));
        deleteState(directory);

        final String refusal = assertThrows(StoreException.class, () -> JournalControl.open(directory))
                .getMessage();

        assertTrue(refusal.contains("its epochs are lost"), refusal);
        Files.delete(directory.resolve(ControlMap.NAME));
        assertTrue(assertThrows(StoreException.class, () -> frames.open(directory, false))
                .getMessage()
                .contains("is a copy"));
        frames.check(directory, 0, FORK + 1);
    }

    /** A backup of a running site can have copied the state before the control file. */
    @Test
    void shouldKeepTheEpochsOfAnOlderState() throws IOException {
        final Path directory = create("journal");
        final Lineage takeOver = takeOver(directory, FORK);
        recover(directory, takeOver);
        final SiteState older = StateFiles.read(directory);
        try (FrameJournal journal = frames.open(directory, true)) {
            frames.append(journal, 1);
        }
        StateFiles.write(directory, older, StoreFiles.PLAIN);

        try (FrameJournal journal = frames.open(directory, true)) {
            assertEquals(takeOver.last().id(), journal.control().state().epoch().id());
            assertEquals(1, journal.control().generation());
            assertEquals(FORK + 2, journal.next());
        }
    }

    /** The message 6 has the frames 6 to 10. */
    @Test
    void shouldSaveAllOfAMessageThatStraddlesTheFork() throws IOException {
        final MixedMessages messages = new MixedMessages(frames.kernels);
        try (FrameJournal journal = frames.create(folder, NumberedFrames.header(), format, false, StoreFiles.PLAIN)) {
            journal.declare(StreamContent.MESSAGES);
            final List<Message> kept = messages.append(folder, journal, 1, 2, 3, 4, 5, 6);
            final List<Message> removed = messages.append(folder, journal, 55_000, 8);
            final JournalFork fork = journal.rewind(9, takeOver(folder, 9));
            assertEquals(6, fork.messageNumber());
            assertEquals(removed, messages.read(fork.tail(folder)));
            kept.addAll(messages.append(folder, journal, 30_000));
            assertEquals(kept, messages.read(folder));
        }
    }

    @Test
    @Tag("slow")
    void shouldSurviveAKillAndALossOfPowerAtEachStep() throws IOException {
        final Path directory = create("journal");
        final Lineage takeOver = takeOver(directory, FORK);
        final RewindCrashes crashes = new RewindCrashes(directory, SEED);
        try (FrameJournal journal =
                FrameJournal.open(directory, frames.kernels, SystemEpochClock.INSTANCE, true, crashes)) {
            journal.rewind(FORK, takeOver);
        }
        final Set<Boolean> outcomes = new HashSet<>();
        for (final Path left : crashes.directories()) {
            outcomes.add(recover(left, takeOver));
        }
        assertEquals(Set.of(false, true), outcomes);
        assertTrue(recover(crashes.losePower(), takeOver));
    }

    @Test
    @Tag("slow")
    void shouldSurviveAFailedForceAtEachStep() throws IOException {
        boolean isDone = false;
        for (int step = 0; !isDone; step++) {
            final Path directory = create("step " + step);
            final Lineage takeOver = takeOver(directory, FORK);
            final PowerLoss files = new PowerLoss(directory);
            try (FrameJournal journal =
                    FrameJournal.open(directory, frames.kernels, SystemEpochClock.INSTANCE, true, files)) {
                files.failAt(step);
                try {
                    journal.rewind(FORK, takeOver);
                    isDone = true;
                } catch (final IOException e) {
                    assertEquals(ResultCode.DISK_FAILED, frames.append(journal, 1));
                }
            }
            recover(directory, takeOver);
        }
    }

    /** The disk gets one more page for each attempt. */
    @Test
    void shouldChangeNothingUntilTheDiskHasSpace() throws IOException {
        final SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), "3m");
        assumeTrue(disk != null, "skipped: this user cannot mount a small disk");
        try (disk) {
            final Path directory = create("disk/journal");
            final Lineage takeOver = takeOver(directory, FORK);
            try (FrameJournal journal = frames.open(directory, true);
                    FileChannel filler = FileChannel.open(disk.fill(), StandardOpenOption.WRITE)) {
                assertThrows(StoreException.class, () -> journal.rewind(FORK, takeOver));
                while (!hasEntered(journal, takeOver)) {
                    filler.truncate(filler.size() - SegmentHeader.PAGE_LENGTH);
                    try {
                        journal.rewind(FORK, takeOver);
                    } catch (final StoreException e) {
                        assertTrue(e.getMessage().contains("Free some space"), e.getMessage());
                        assertEquals(END, journal.next());
                    }
                }
            }
            assertTrue(recover(directory, takeOver));
        }
    }
}
