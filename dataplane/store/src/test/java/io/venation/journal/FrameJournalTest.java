package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.Allocation;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.journal.JournalControlEncoder;
import io.venation.internal.codec.journal.PeerEntryEncoder;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.control.RetentionClock;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.seal.ResultCode;
import io.venation.store.ForcedDirectories;
import io.venation.store.PowerLoss;
import io.venation.store.SmallDisk;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@EnumSource(
        names = {"PADDED_BYTES", "PACKED_BYTES"},
        value = SegmentFormat.class)
class FrameJournalTest {
    private static final int LOSS_COUNT = Integer.getInteger("venation.store.losses", 25);
    private static final long SEED = Long.getLong("venation.store.seed", 12_288);

    @Parameter
    private SegmentFormat format;

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();

    private Path directory() {
        return folder.resolve("journal");
    }

    private FrameJournal create() throws IOException {
        return create(StoreFiles.PLAIN);
    }

    private FrameJournal create(final StoreFiles files) throws IOException {
        return frames.create(directory(), NumberedFrames.header(), format, false, files);
    }

    private FrameJournal open(final boolean isCopy) throws IOException {
        return FrameJournal.open(directory(), frames.kernels, SystemEpochClock.INSTANCE, isCopy);
    }

    @Test
    void shouldForceTheParentOfANewJournal() throws IOException {
        final ForcedDirectories forced = new ForcedDirectories();
        create(forced).close();
        assertTrue(forced.include(directory().toRealPath().getParent()));
    }

    @Test
    void shouldShowItsArbiterFromTheStart() throws IOException {
        final SiteState state = new SiteState(NumberedFrames.header(), false);
        state.members = Members.NONE;
        FrameJournal.create(directory(), state, frames.kernels, SystemEpochClock.INSTANCE)
                .close();
        try (JournalControl control = JournalControl.open(directory())) {
            assertEquals(Members.NONE, control.state().members);
            assertFalse(control.state().invitesWriters());
        }
    }

    @Test
    void shouldContinueAfterItWasClosedOrKilled() throws Exception {
        try (FrameJournal journal = create()) {
            assertEquals(3, frames.append(journal, 3));
            assertEquals(0, journal.control().durable());
            assertEquals(3, journal.force());
            assertEquals(3, journal.control().durable());
            assertEquals(16, frames.append(journal, 13));
        }
        frames.check(directory(), 0, 16);
        for (int run = 1; run <= 3; run++) {
            final FrameJournal killed = open(false);
            assertEquals(16 + (run - 1) * 9, killed.next());
            frames.append(killed, 9);
            killed.abandon();
            frames.check(directory(), 0, 16 + run * 9);
        }
    }

    @Test
    void shouldRemoveOnlyFramesThatWereNotDurable() throws Exception {
        final FrameJournal journal = create();
        frames.append(journal, 10);
        journal.force();
        frames.append(journal, 3);
        journal.abandon();
        final Path last = SegmentFiles.path(directory(), 8);
        damage(last, FrameLocation.of(directory(), 11).payloadOffset() + 5); // of 10 durable and 3 written frames
        try (FrameJournal cut = open(false)) {
            assertEquals(11, cut.next());
        }
        frames.check(directory(), 0, 11);
        try (FileChannel file = FileChannel.open(last, java.nio.file.StandardOpenOption.WRITE)) {
            file.truncate(FrameLocation.of(directory(), 9).payloadOffset() + 7);
        }
        final StoreException lost = assertThrows(StoreException.class, () -> open(false));
        assertTrue(lost.getMessage().contains("frames 9 to 10 were durable and are missing"), lost.getMessage());
        try (FrameJournal copy = open(true)) {
            assertEquals(9, copy.next());
        }
    }

    /** The lost frame and its replacement have the same sequence, but different chain heads. */
    @Test
    void shouldNotContinueTheChainOfALostFrameAfterASecondLossOfPower() throws Exception {
        final FrameJournal first = create();
        frames.append(first, 3);
        first.abandon();
        damage(
                SegmentFiles.path(directory(), 0),
                FrameLocation.of(directory(), 2).payloadOffset());
        final byte[][] forcedControl = {Files.readAllBytes(control())};
        final StoreFiles files = new StoreFiles() {
            @Override
            public void force(final Path path, final FileChannel channel) throws IOException {
                if (path.equals(control())) {
                    forcedControl[0] = Files.readAllBytes(path);
                }
            }
        };
        try (FrameJournal second =
                FrameJournal.open(directory(), frames.kernels, SystemEpochClock.INSTANCE, false, files)) {
            assertEquals(3, second.append(frames.seal(2, 1, 7), SealedFrameLayout.LENGTH, 1));
        }
        Files.write(control(), forcedControl[0]);
        open(false).close();
        frames.check(directory(), 0, 3);
    }

    private static void damage(final Path path, final long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            final int old = file.read();
            file.seek(offset);
            file.write(old ^ 1);
        }
    }

    /** What the sites have reported to the earlier original does not count. */
    @Test
    void shouldWriteToACopyOnlyAfterATakeOver() throws Exception {
        try (FrameJournal copy = frames.create(directory(), NumberedFrames.header(), format, true, StoreFiles.PLAIN)) {
            frames.append(copy, 5);
            copy.control().peer("lost").durable(20, 1);
            copy.control().peer("other copy").durable(4, 1);
        }
        final StoreException refused = assertThrows(StoreException.class, () -> open(false));
        assertTrue(refused.getMessage().contains("is a copy"), refused.getMessage());
        try (FrameJournal copy = open(true)) {
            copy.lead(copy.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER), _ -> {});
        }
        try (FrameJournal journal = open(false)) {
            frames.append(journal, 3);
            assertEquals(0, journal.control().replicated(1));
            journal.control().peer("other copy").durable(4, 2);
            assertEquals(4, journal.control().replicated(1));
        }
        frames.check(directory(), 0, 8);
    }

    @Test
    void shouldFindAPeerWithALongNameAgain() throws Exception {
        try (FrameJournal journal = create()) {
            final String name = "é".repeat(20) + "x".repeat(23) + "€.example.com:40914";
            journal.control().peer(name).durable(1, 1);
            assertEquals(1, journal.control().peer(name).durable());
            assertEquals(1, journal.control().peers().size());
        }
    }

    @Test
    void shouldMarkAFailureThatIsCut() throws Exception {
        try (FrameJournal journal = create()) {
            final PeerStatus peer = journal.control().peer("peer");
            peer.failure("é".repeat(128));
            assertEquals("é".repeat(128), peer.failure());
            peer.failure("x" + "é".repeat(128));
            assertEquals("x" + "é".repeat(114) + "... (the log has the rest)", peer.failure());
        }
    }

    /** A source and a sink in different processes can use one journal. */
    @Test
    void shouldGiveEachPeerAnEntryOfItsOwn() throws Exception {
        create().close();
        final int count = JournalControl.PEER_LIMIT / 2;
        try (JournalControl first = JournalControl.open(directory());
                JournalControl second = JournalControl.open(directory());
                ExecutorService other = Executors.newSingleThreadExecutor()) {
            final Future<?> added = other.submit(() -> {
                for (int i = 0; i < count; i++) {
                    second.peer("second " + i);
                }
                return null;
            });
            for (int i = 0; i < count; i++) {
                first.peer("first " + i);
            }
            added.get();
            assertEquals(2 * count, first.peers().size());
        }
    }

    /** The killed process cannot change the state any more. */
    @Test
    void shouldShowThatTheProcessOfAPeerWasKilled() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment entry = arena.allocate(PeerEntryEncoder.BLOCK_LENGTH, 8);
            final PeerStatus status = new PeerStatus(entry, entry.address(), null);
            status.streaming(true);
            assertTrue(status.isStreaming());
            final int offset = PeerEntryEncoder.heardNsEncodingOffset();
            final long heardNs = entry.get(ValueLayout.JAVA_LONG, offset);
            entry.set(ValueLayout.JAVA_LONG, offset, heardNs - TimeUnit.SECONDS.toNanos(16));
            assertFalse(status.isStreaming());
        }
    }

    /** After a killed process, one of an older release can connect to the same peer. It sets no check. */
    @Test
    void shouldDropAnOldCheckOfAPeer() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment entry = arena.allocate(PeerEntryEncoder.BLOCK_LENGTH, 8);
            final PeerStatus status = new PeerStatus(entry, entry.address(), null);
            status.checked(1, 2, 3, 4);
            assertEquals(new PeerStatus.Check(1, 2, 3, 4), status.lastCheck());
            final int offset = PeerEntryEncoder.checkedNsEncodingOffset();
            final long checkedNs = entry.get(ValueLayout.JAVA_LONG, offset);
            entry.set(ValueLayout.JAVA_LONG, offset, checkedNs - TimeUnit.SECONDS.toNanos(16));
            status.streaming(true);
            assertEquals(new PeerStatus.Check(0, 0, 0, 0), status.lastCheck());
        }
    }

    /** An attempt to copy another stream into the journal, for example by mistake, must not stop its writer. */
    @Test
    void shouldStayNoCopyUntilItReceivesFrames() throws Exception {
        create().close();
        open(true).close();
        open(false).close();
        try (FrameJournal journal = open(true)) {
            journal.becomeCopy();
        }
        assertThrows(StoreException.class, () -> open(false));
    }

    /** Otherwise a source could not compare its history with that of a sink, and would refuse the sink. */
    @Test
    void shouldFindAChainHeadWithoutTheHeaderOfItsSegment() throws Exception {
        try (FrameJournal journal = create();
                JournalReader reader = new JournalReader(directory(), journal.control(), frames.kernels)) {
            frames.append(journal, 12);
            final Digest head = journal.chainHead();
            frames.append(journal, 1);
            journal.force();
            damage(SegmentFiles.path(directory(), 0), 40);
            damage(SegmentFiles.path(directory(), 8), 40);
            assertEquals(head, reader.chainHead(12));
        }
    }

    /** The creation writes zeros to the control file, then its first page, then the positions. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5_000, 1_089_536, 1})
    void shouldCompleteAnInterruptedCreation(final int length) throws Exception {
        final SegmentHeader later =
                NumberedFrames.header().at(2 * NumberedFrames.SEGMENT_FRAMES, new Digest(1, 2, 3, 4));
        final Path control = directory().resolve(ControlMap.NAME);
        FrameJournal.create(directory(), later, frames.kernels, SystemEpochClock.INSTANCE, true)
                .close();
        final byte[] created = Files.readAllBytes(control);
        if (length == 1) {
            Files.write(control, java.util.Arrays.copyOf(java.util.Arrays.copyOf(created, 4_096), created.length));
        } else {
            Files.write(control, new byte[Math.min(length, created.length)]);
        }
        try (FrameJournal journal = JournalDirectory.hasJournal(directory())
                ? open(true)
                : FrameJournal.create(directory(), later, frames.kernels, SystemEpochClock.INSTANCE, true)) {
            assertEquals(later.firstSequence() + 3, frames.append(journal, 3));
        }
        frames.check(directory(), later.firstSequence(), later.firstSequence() + 3);
    }

    /** An operator has copied it there. */
    @ParameterizedTest
    @ValueSource(longs = {16, 21})
    void shouldRefuseASegmentOfAnotherStream(final long sequence) throws Exception {
        try (FrameJournal journal = create()) {
            frames.append(journal, 12);
        }
        final Path other = folder.resolve("other");
        try (FrameJournal journal = FrameJournal.create(
                other,
                new SegmentHeader(
                        new UUID(3, 4), Suite.DEFAULT, NumberedFrames.SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD),
                frames.kernels,
                SystemEpochClock.INSTANCE,
                false)) {
            frames.append(journal, 20);
        }
        final Path stray = SegmentFiles.path(directory(), sequence);
        Files.copy(SegmentFiles.path(other, 16), stray);
        final StoreException refused = assertThrows(StoreException.class, () -> open(false));
        assertTrue(refused.getMessage().contains(stray + ": belongs to another stream"), refused.getMessage());
        Files.delete(stray);
        open(false).close();
        frames.check(directory(), 0, 12);
    }

    @Test
    void shouldRecoverWithoutItsControlFile() throws Exception {
        try (FrameJournal journal = create()) {
            frames.append(journal, 20);
        }
        Files.delete(directory().resolve(ControlMap.NAME));
        try (FrameJournal journal = open(false)) {
            assertEquals(20, journal.next());
        }
        frames.check(directory(), 0, 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNoDurableFrameInALossOfPower(final boolean isCopy) throws Exception {
        final SplittableRandom random = new SplittableRandom(SEED);
        for (int loss = 0; loss < LOSS_COUNT; loss++) {
            final String context = "seed=" + SEED + " loss=" + loss;
            final Path directory = Files.createDirectories(folder.resolve(context));
            final PowerLoss files = new PowerLoss(directory);
            final FrameJournal journal = frames.create(directory, NumberedFrames.header(), format, isCopy, files);
            files.failAt(random.nextInt(1, 20));
            long durable = 0;
            long written = 0;
            for (int step = random.nextInt(40); step > 0; step--) {
                frames.append(journal, random.nextInt(1, 5));
                written = journal.next();
                if (random.nextInt(3) == 0) {
                    try {
                        journal.force();
                    } catch (final IOException e) {
                        break;
                    }
                }
                durable = journal.control().durable();
            }
            journal.abandon();
            final Path left = folder.resolve(context + " left");
            files.leave(left, random);
            try (FrameJournal recovered = FrameJournal.open(left, frames.kernels, SystemEpochClock.INSTANCE, isCopy)) {
                assertTrue(recovered.next() >= durable && recovered.next() <= written, context);
                frames.append(recovered, 3);
                written = recovered.next();
            }
            frames.check(left, 0, written);
        }
    }

    @Test
    void shouldReportAFullDiskAndContinueWhenThereIsSpace() throws Exception {
        final SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), "4m");
        assumeTrue(disk != null, "skipped: this user cannot mount a small disk");
        try (disk) {
            final Path directory = folder.resolve("disk").resolve("journal");
            final long kept;
            try (FrameJournal journal =
                    frames.create(directory, NumberedFrames.header(), format, false, StoreFiles.PLAIN)) {
                frames.append(journal, 5);
                final Path filler = disk.fill();
                long result = frames.append(journal, 1);
                while (result >= 0) {
                    result = frames.append(journal, 1);
                }
                assertEquals(ResultCode.DISK_FULL, result);
                assertEquals(ResultCode.DISK_FULL, frames.append(journal, 1));
                Files.delete(filler);
                kept = journal.next();
                assertEquals(kept + 20, frames.append(journal, 20));
            }
            frames.check(directory, 0, kept + 20);
        }
    }

    @Test
    void shouldDeleteOldSegments() throws Exception {
        final Retention threeSegments = new Retention(3 * NumberedFrames.segmentLength(format), 1 << 30);
        try (FrameJournal journal = create();
                JournalControl control = JournalControl.open(directory());
                JournalReader reader = new JournalReader(directory(), control, frames.kernels)) {
            frames.append(journal, 4 * NumberedFrames.SEGMENT_FRAMES + 1);
            journal.force();
            assertEquals(2, reader.read(0, 2));
            for (int sequence = 0; sequence <= 16; sequence += 8) {
                Files.createFile(SegmentFiles.headsPath(directory(), sequence));
            }
            Files.delete(SegmentFiles.path(directory(), 0)); // as if the process was killed after this
            journal.retain(threeSegments, 0, _ -> {});
            assertFalse(Files.exists(SegmentFiles.headsPath(directory(), 0)));
            assertFalse(Files.exists(SegmentFiles.headsPath(directory(), 8)));
            assertTrue(Files.exists(SegmentFiles.headsPath(directory(), 16)));
            assertEquals(16, control.first());
            assertEquals(1, reader.read(3, 4), "the reader has the segment open");
            assertEquals(JournalReader.NOT_KEPT, reader.read(8, 9));
            assertEquals(16, reader.nextKept(8));
            assertEquals(1, reader.read(16, 17));
        }
        frames.check(directory(), 16, 33);
    }

    @Test
    void shouldReturnTheAgeOfAFrame() throws Exception {
        final long[] nowMs = {1_000};
        try (FrameJournal journal =
                FrameJournal.create(directory(), NumberedFrames.header(), frames.kernels, () -> nowMs[0], false)) {
            frames.append(journal, 1);
            nowMs[0] = 3_000;
            frames.append(journal, 2);
            final JournalControl control = journal.control();
            assertEquals(2_500, control.ageMs(directory(), 0, 3_500));
            assertEquals(500, control.ageMs(directory(), 1, 3_500));
            assertEquals(0, control.ageMs(directory(), 3, 3_500), "it is not written yet");
            assertEquals(0, control.ageMs(directory(), 1, 100), "the clock of the reader is slow");
        }
    }

    @Test
    void shouldGiveAFrameThatIsGoneTheAgeOfTheOldestSegment() throws Exception {
        try (FrameJournal journal = create()) {
            frames.append(journal, 1);
            journal.restart(100_000L * NumberedFrames.SEGMENT_FRAMES, new Digest(1, 2, 3, 4));
            frames.append(journal, 1);
            journal.force();
            journal.retain(new Retention(1, Long.MAX_VALUE), 0, _ -> {});
            final long inAnHourMs = System.currentTimeMillis() + 3_600_000;
            assertTrue(journal.control().ageMs(directory(), 0, inAnHourMs) > 0);
        }
    }

    /**
     * Writes a segment each day for 60 days, and keeps a week. Each day is a new command. The system's clock is wrong from the day 10 until
     * another one, as after a wrong answer of a time server. The machine can restart on the day 10.
     */
    @ParameterizedTest
    @CsvSource({
        "0, 0, false, 7",
        "30, 12, false, 21",
        "30, 99, false, 21",
        "30, 99, true, 21",
        "-30, 12, false, 21",
        "-30, 99, true, 21",
        "20000, 25, true, 28"
    })
    @Tag("slow")
    void shouldDeleteNothingEarlyAfterAJumpOfTheClock(
            final long jumpDays, final int correctedDay, final boolean restarts, final int longestDays)
            throws Exception {
        final long dayMs = TimeUnit.DAYS.toMillis(1);
        final long startMs = TimeUnit.DAYS.toMillis(20_000);
        final Retention oneWeek = new Retention(Long.MAX_VALUE, 7 * dayMs);
        final int lastJumpDay = correctedDay < 60 ? correctedDay : 10;
        create().close();
        for (int day = 0; day < 60; day++) {
            final long nowMs = startMs + (day + (day >= 10 && day < correctedDay ? jumpDays : 0)) * dayMs;
            try (FrameJournal journal = open(false)) {
                frames.append(journal, NumberedFrames.SEGMENT_FRAMES);
                journal.force();
                Files.setLastModifiedTime(
                        SegmentFiles.path(directory(), (long) day * NumberedFrames.SEGMENT_FRAMES),
                        FileTime.fromMillis(nowMs));
                oneWeek.apply(
                        directory(),
                        journal.control(),
                        nowMs,
                        (restarts && day >= 10 ? day - 10 : day) * dayMs,
                        _ -> {});
                final long oldestDays = day - journal.control().first() / NumberedFrames.SEGMENT_FRAMES;
                assertTrue(
                        oldestDays >= Math.min(day, 7) && oldestDays <= longestDays,
                        "day=" + day + " age=" + oldestDays);
                assertTrue(day < lastJumpDay + 30 || oldestDays == 7, "the delay has not ended: day=" + day);
            }
        }
    }

    /** The time is 4 days behind since the day 100. A segment that gets the time 102 on the day 105 must stay until the day 112. */
    @Test
    void shouldNotCatchUpWithAClockThatWasSetBack() throws Exception {
        final long dayMs = TimeUnit.DAYS.toMillis(1);
        try (FrameJournal journal = create()) {
            final JournalControl control = journal.control();
            RetentionClock.advance(control.hints, 100 * dayMs, 0, 96 * dayMs, 7 * dayMs);
            RetentionClock.advance(control.hints, 102 * dayMs, 5 * dayMs, 96 * dayMs, 7 * dayMs);
            RetentionClock.advance(control.hints, 107 * dayMs, 7 * dayMs, 96 * dayMs, 7 * dayMs);
            assertEquals(
                    109 * dayMs, RetentionClock.advance(control.hints, 112 * dayMs, 12 * dayMs, 96 * dayMs, 7 * dayMs));
        }
    }

    /** No time is recorded yet, as in a control file that a writer has replaced. */
    @Test
    void shouldDeleteNothingIfTheClockIsAheadAtTheFirstUse() throws Exception {
        try (FrameJournal journal = create()) {
            frames.append(journal, 3 * NumberedFrames.SEGMENT_FRAMES);
            journal.force();
            final long aheadMs = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(30);
            new Retention(Long.MAX_VALUE, TimeUnit.DAYS.toMillis(7))
                    .apply(directory(), journal.control(), aheadMs, 0, _ -> {});
            assertEquals(0, journal.control().first());
        }
    }

    /** The writer and the source delete segments, each with its own limit. */
    @Test
    void shouldNotListDeletedSegmentsAgain() throws Exception {
        try (FrameJournal journal = create()) {
            frames.append(journal, 4 * NumberedFrames.SEGMENT_FRAMES);
            journal.force();
            journal.control()
                    .update(state -> state.first =
                            2 * NumberedFrames.SEGMENT_FRAMES); // another process is deleting two segments
            journal.retain(new Retention(3 * NumberedFrames.segmentLength(format), Long.MAX_VALUE), 0, _ -> {});
            assertEquals(2 * NumberedFrames.SEGMENT_FRAMES, journal.control().first());
        }
    }

    @Test
    void shouldRefuseADirectoryWithOtherFilesAndASecondWriter() throws Exception {
        Files.createDirectory(directory());
        assertFalse(JournalDirectory.hasJournal(directory()));
        final Path other = Files.createFile(directory().resolve("other"));
        final StoreException refused = assertThrows(StoreException.class, this::create);
        assertTrue(refused.getMessage().startsWith(directory() + ": is not empty"), refused.getMessage());
        Files.delete(other);
        try (FrameJournal journal = create()) {
            assertTrue(JournalDirectory.hasJournal(directory()));
            final StoreException second = assertThrows(StoreException.class, () -> open(false));
            assertTrue(second.getMessage().contains("is open for writing"), second.getMessage());
            assertEquals(1, frames.append(journal, 1));
        }
    }

    /** The page has no checksum, because it changes with each frame. */
    @Test
    void shouldSurviveAFlippedBitInTheControlFile() throws Exception {
        try (FrameJournal journal = create()) {
            frames.append(journal, 12);
        }
        final byte[] written = Files.readAllBytes(control());
        final int end = JournalControlEncoder.failedForceEncodingOffset() + Long.BYTES;
        for (int i = 0; i < end; i++) {
            flip(written, i, i % Byte.SIZE);
            open(false).close();
            frames.check(directory(), 0, 12);
            try (JournalControl control = JournalControl.open(directory())) {
                assertEquals(JournalControl.NOT_DAMAGED, control.damaged());
                assertEquals(format, control.file.format());
                assertEquals(0, control.generation());
            }
        }
    }

    private Path control() {
        return directory().resolve(ControlMap.NAME);
    }

    private void flip(final byte[] written, final int index, final int bit) throws IOException {
        final byte[] flipped = written.clone();
        flipped[SegmentHeader.PAGE_LENGTH + index] ^= (byte) (1 << bit);
        Files.write(control(), flipped);
    }

    /** Another program has written the file. Its first page contains only zeros, as in a new control file. */
    @Test
    void shouldNotOverwriteAForeignControlFile() throws Exception {
        final Path control = Files.createDirectory(directory()).resolve(ControlMap.NAME);
        final byte[] foreign = new byte[SegmentHeader.PAGE_LENGTH + 1];
        foreign[SegmentHeader.PAGE_LENGTH] = 1;
        Files.write(control, foreign);
        final StoreException refused = assertThrows(StoreException.class, this::create);
        assertTrue(refused.getMessage().startsWith(directory() + ": is not empty"), refused.getMessage());
        assertArrayEquals(foreign, Files.readAllBytes(control));
    }

    @Test
    void shouldAllocateNothingPerFrame() throws Exception {
        final SegmentHeader large =
                new SegmentHeader(NumberedFrames.header().streamId(), Suite.DEFAULT, 100_000, 0, SegmentHeader.NO_HEAD);
        try (FrameJournal journal = frames.create(directory(), large, format, false, StoreFiles.PLAIN)) {
            Allocation.assertNone(() -> journal.append(frames.seal(journal.next(), 1, 0), SealedFrameLayout.LENGTH, 1));
        }
    }

    @Test
    void shouldForceAFullLastSegmentOfAKilledWriter() throws Exception {
        final FrameJournal killed = create();
        frames.append(killed, NumberedFrames.SEGMENT_FRAMES);
        killed.abandon();
        final List<Path> forced = new ArrayList<>();
        final StoreFiles files = new StoreFiles() {
            @Override
            public void force(final Path path, final FileChannel channel) {
                forced.add(path);
            }
        };
        try (FrameJournal journal =
                FrameJournal.open(directory(), frames.kernels, SystemEpochClock.INSTANCE, false, files)) {
            assertTrue(forced.contains(SegmentFiles.path(directory(), 0)));
            frames.append(journal, 1);
        }
        frames.check(directory(), 0, NumberedFrames.SEGMENT_FRAMES + 1);
    }

    /** Linux then treats the pages as clean, so another force would write nothing. */
    @Test
    void shouldWriteFramesAgainIfTheLastWriterHasFailedToForceThem() throws Exception {
        final PowerLoss files = new PowerLoss(Files.createDirectories(directory()));
        final FrameJournal failed = create(files);
        frames.append(failed, 3);
        files.failAt(0);
        assertThrows(IOException.class, failed::close);
        Files.setLastModifiedTime(SegmentFiles.path(directory(), 0), FileTime.fromMillis(1_000));
        open(false).close();
        assertTrue(SegmentFiles.modifiedMs(directory(), 0) > 1_000);
    }

    /** Linux can evict the pages of a failed force. A read then returns what the disk had before. */
    @Test
    void shouldNotConfirmAFrameThatAFailedForceHasDropped() throws Exception {
        final PowerLoss files = new PowerLoss(Files.createDirectories(directory()));
        final FrameJournal journal = create(files);
        frames.append(journal, 2);
        files.failAt(0);
        assertThrows(IOException.class, journal::force);
        files.failAt(1);
        assertEquals(2, journal.force());

        frames.append(journal, 3);
        assertThrows(IOException.class, journal::force);
        final FrameLocation dropped = FrameLocation.of(directory(), 3);
        try (RandomAccessFile file = new RandomAccessFile(dropped.file().toFile(), "rw")) {
            file.seek(dropped.payloadOffset());
            file.write(new byte[dropped.payloadLength()]);
        }
        files.failAt(Integer.MAX_VALUE);
        assertThrows(StoreException.class, journal::force);
        assertEquals(2, journal.control().durable());
        assertThrows(StoreException.class, journal::close);
        open(false).close();
        frames.check(directory(), 0, 3);
    }

    @Test
    void shouldReadASegmentWhoseFirstFileWasDropped() throws Exception {
        final int next = format == SegmentFormat.PADDED_BYTES ? NumberedFrames.SEGMENT_FRAMES : 0;
        create().close();
        try (JournalControl control = JournalControl.open(directory());
                JournalReader reader = new JournalReader(directory(), control, frames.kernels)) {
            final StoreFiles files = new StoreFiles() {
                private boolean hasFailed;

                @Override
                public void force(final Path path, final FileChannel channel) throws IOException {
                    if (!hasFailed && path.equals(SegmentFiles.path(directory(), next))) {
                        hasFailed = true;
                        assertEquals(
                                control.durablePosition().chainHead(),
                                reader.segmentHeader(next).chainHead());
                        throw new IOException("the disk has failed");
                    }
                }
            };
            try (FrameJournal journal =
                    FrameJournal.open(directory(), frames.kernels, SystemEpochClock.INSTANCE, false, files)) {
                assertEquals(ResultCode.DISK_FAILED, frames.append(journal, next + 1));
                assertEquals(next + 1, frames.append(journal, 1));
            }
            assertEquals(1, reader.read(next, next + 1));
        }
    }

    @Test
    void shouldNameItsFilesAlikeInEveryLocale() throws Exception {
        final Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try (FrameJournal journal = create()) {
            frames.append(journal, 3);
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
        assertArrayEquals(new long[] {0}, SegmentFiles.list(directory()));
    }
}
