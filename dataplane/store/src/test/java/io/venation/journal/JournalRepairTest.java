package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.FrameEntry;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.JournalRepair;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.UnprovenReceipts;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs a journal of four full segments and a short one with the frames of an intact one. */
@ParameterizedClass
@EnumSource(
        names = {"PADDED_BYTES", "PACKED_BYTES"},
        value = SegmentFormat.class)
final class JournalRepairTest {
    private static final int SEGMENT_COUNT = 4;
    private static final int FRAME_COUNT = SEGMENT_COUNT * NumberedFrames.SEGMENT_FRAMES + 3;
    private static final int LIMIT = 20 * FRAME_COUNT;

    @Parameter
    private SegmentFormat format;

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();
    private final UnprovenReceipts unproven = new UnprovenReceipts();
    private Path damaged;
    private Path intact;

    @BeforeEach
    void create() throws IOException {
        damaged = create("damaged", FRAME_COUNT);
        intact = create("intact", FRAME_COUNT);
    }

    /** Creates a journal that contains other data in some frames, which are in ascending order. */
    private Path create(final String name, final long... different) throws IOException {
        final Path directory = folder.resolve(name);
        try (FrameJournal journal =
                frames.create(directory, NumberedFrames.header(), format, false, StoreFiles.PLAIN)) {
            while (journal.next() < FRAME_COUNT) {
                final long seed = Arrays.binarySearch(different, journal.next()) >= 0 ? 77 : 0;
                journal.append(frames.seal(journal.next(), 1, seed), SealedFrameLayout.LENGTH, 1);
            }
        }
        return directory;
    }

    private Path segment(final int index) {
        return SegmentFiles.path(damaged, (long) index * NumberedFrames.SEGMENT_FRAMES);
    }

    /** All segments have their frames at the same offsets. */
    private FrameLocation location(final long sequence) throws IOException {
        return FrameLocation.of(intact, sequence);
    }

    private void damage(final int segment, final long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment(segment).toFile(), "rw")) {
            file.seek(offset);
            final int old = file.read();
            file.seek(offset);
            file.write(old ^ 1);
        }
    }

    /**
     * Requests frames of another journal until none is known to be damaged, or the other journal cannot help. Returns the
     * number of replaced frames.
     */
    private int repair(final long found, final Path from) throws IOException {
        int count = 0;
        try (JournalControl control = JournalControl.open(damaged);
                JournalControl other = JournalControl.open(from);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels);
                JournalRepair source = new JournalRepair(from, other, frames.kernels)) {
            control.damaged(found);
            for (int i = 0; control.damaged() != JournalControl.NOT_DAMAGED; i++) {
                assertTrue(i < LIMIT, "it must end");
                final long sequence = control.damaged();
                final Digest head = source.chainHead(sequence);
                final JournalRepair.Result result = repair.replace(sequence, source.find(sequence), head);
                if (result == JournalRepair.Result.REFUSED) {
                    return count;
                }
                count += result == JournalRepair.Result.REPAIRED ? 1 : 0;
            }
        }
        return count;
    }

    private void damageReceipts(final long... sequences) throws IOException {
        for (final long sequence : sequences) {
            damage(0, location(sequence).receiptOffset());
        }
    }

    private int repair(final long found) throws IOException {
        final int count = repair(found, intact);
        try (JournalControl control = JournalControl.open(damaged)) {
            assertEquals(JournalControl.NOT_DAMAGED, control.damaged());
        }
        return count;
    }

    private void assertRepaired() throws IOException {
        for (final long first : SegmentFiles.list(damaged)) {
            assertArrayEquals(
                    Files.readAllBytes(SegmentFiles.path(intact, first)),
                    Files.readAllBytes(SegmentFiles.path(damaged, first)),
                    "segment " + first);
        }
    }

    /** Without the last header, the chain head comes from the receipts of earlier segments. A wrong one would refuse each repair. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotContinueTheChainFromADamagedReceiptBeforeDamagedHeaders(final int headerCount) throws Exception {
        final FrameJournal killed = frames.open(damaged, false);
        frames.append(killed, 1);
        killed.force(); // only the control file has this position
        final byte[] durable = Files.readAllBytes(segment(SEGMENT_COUNT));
        final Digest head = killed.chainHead();
        frames.append(killed, 1);
        killed.abandon();
        Files.write(segment(SEGMENT_COUNT), durable);
        for (int i = 0; i < headerCount; i++) {
            damage(SEGMENT_COUNT - i, 64);
        }
        damage(SEGMENT_COUNT - headerCount, location(3).digestOffset());
        try (FrameJournal journal = frames.open(damaged, false)) {
            assertEquals(head, journal.chainHead());
        }
        try (FrameJournal journal = frames.open(intact, false)) {
            frames.append(journal, 1);
        }
        repair((SEGMENT_COUNT - headerCount) * (long) NumberedFrames.SEGMENT_FRAMES + 3);
        assertRepaired();
    }

    /** The header of the missing segment contains the chain head after the damaged receipt. */
    @Test
    void shouldRepairTheSegmentBeforeAMissingOneFirst() throws Exception {
        damage(1, location(3).digestOffset());
        Files.delete(segment(2));
        assertEquals(1 + NumberedFrames.SEGMENT_FRAMES, repair(2 * NumberedFrames.SEGMENT_FRAMES + 5));
        assertRepaired();
    }

    @Test
    void shouldRepairMissingSegmentsInOrder() throws Exception {
        Files.delete(segment(2));
        Files.delete(segment(3));
        assertEquals(2 * NumberedFrames.SEGMENT_FRAMES, repair(3 * NumberedFrames.SEGMENT_FRAMES));
        assertRepaired();
    }

    /** No proof is possible without the next segment. The frame that arrives last is from before the fork. */
    @Test
    void shouldRefuseAFrameAfterAForkWhateverArrivesLater() throws Exception {
        damageReceipts(2, 6);
        Files.delete(segment(1));
        repair(6, create("other", 4, 6));
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            assertEquals(0, repair.find(6));
        }
        repair(2);
        assertRepaired();
    }

    /** After a deletion of old segments, only the other site has the chain head before the first kept one. */
    @Test
    void shouldRepairTheHeaderOfTheFirstKeptSegment() throws Exception {
        final long first = 2 * NumberedFrames.SEGMENT_FRAMES;
        try (JournalControl control = JournalControl.open(damaged)) {
            final Retention threeSegments = new Retention(3 * NumberedFrames.segmentLength(format), Long.MAX_VALUE);
            threeSegments.apply(damaged, control, System.currentTimeMillis(), 0, _ -> {});
            assertEquals(first, control.first());
        }
        damage(2, 40);
        damage(2, location(3).payloadOffset() + 9);
        repair(first + 3, create("other", 1));
        try (JournalControl control = JournalControl.open(damaged);
                JournalReader reader = new JournalReader(damaged, control, frames.kernels)) {
            assertNull(reader.segmentHeader(first), "the other journal has other frames before this segment");
        }
        repair(first + 3);
        assertRepaired();
    }

    /** The other site can be hostile: its frame is sealed correctly, but contains other data. */
    @ParameterizedTest
    @ValueSource(longs = {0, 3, 9, 23, FRAME_COUNT - 1})
    void shouldNotReplaceADamagedFrameByOneOfAnotherHistory(final long sequence) throws Exception {
        damage(
                (int) sequence / NumberedFrames.SEGMENT_FRAMES,
                location(sequence).receiptOffset());
        repair(sequence, create("other", sequence));
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            assertEquals(sequence, control.damaged());
            assertEquals(0, repair.find(sequence));
        }
        assertEquals(1, repair(sequence));
        assertRepaired();
    }

    /** In format 1, each frame stays valid, because only the receipt chain covers the length of a payload. */
    @ParameterizedTest
    @ValueSource(strings = {"0", "7", "3,4", "0,7", "0,1,2,3,4,5,6,7", "33", "32,34"})
    void shouldRepairChangedLengths(final String sequences) throws Exception {
        final long[] changed =
                Stream.of(sequences.split(",")).mapToLong(Long::parseLong).toArray();
        for (final long sequence : changed) {
            damage(
                    (int) sequence / NumberedFrames.SEGMENT_FRAMES,
                    location(sequence).lengthOffset());
        }
        final long first = changed[0] - changed[0] % NumberedFrames.SEGMENT_FRAMES;
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            final boolean isHidden = format == SegmentFormat.PADDED_BYTES;
            assertEquals(isHidden ? JournalControl.NOT_DAMAGED : changed[0], repair.nextDamaged(first));
            assertEquals(isHidden ? first : changed[0], repair.findDamage(first));
        }
        assertEquals(changed.length, repair(first));
        assertRepaired();
    }

    /** The other site sends one frame, and no more. */
    @Test
    void shouldNotKeepAFrameBeforeItIsProven() throws Exception {
        damage(0, location(3).receiptOffset());
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels);
                JournalRepair reader = new JournalRepair(damaged, control, frames.kernels)) {
            repair.replace(3, frames.seal(3, 1, 77), repair.chainHead(3));
            assertNotEquals(JournalControl.NOT_DAMAGED, control.damaged());
            assertEquals(0, reader.find(3));
        }
        assertEquals(1, repair(3));
        assertRepaired();
    }

    /** The receipt chain cannot prove frames that the journal has never received. */
    @Test
    void shouldRefuseFramesForAGap() throws Exception {
        final long missing = (SEGMENT_COUNT + 1L) * NumberedFrames.SEGMENT_FRAMES;
        try (FrameJournal journal = FrameJournal.open(damaged, frames.kernels, SystemEpochClock.INSTANCE, false);
                JournalRepair repair = new JournalRepair(damaged, journal.control(), frames.kernels)) {
            final Digest head = journal.chainHead();
            journal.restart(missing + NumberedFrames.SEGMENT_FRAMES, new Digest(1, 2, 3, 4));
            frames.append(journal, 1);
            journal.force();
            assertEquals(JournalControl.NOT_DAMAGED, repair.findDamage(missing));
            assertEquals(JournalRepair.Result.REFUSED, repair.replace(missing, frames.seal(missing, 1, 77), head));
            assertFalse(Files.exists(segment(SEGMENT_COUNT + 1)));
        }
    }

    /** Otherwise two requests of a sink could let the source read all receipts of its journal. */
    @Test
    void shouldReadOnlyOneSegmentForADistantChainHead() throws Exception {
        damage(1, location(3).digestOffset());
        final long distant = 3L * NumberedFrames.SEGMENT_FRAMES + 2;
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            final Digest head = repair.chainHead(distant);
            repair.chainHead(1);
            assertEquals(head, repair.chainHead(distant));
        }
    }

    /** Each site has one of the frames. A reader reports the first one all the time, because it is not proven yet. */
    @Test
    void shouldRepairASegmentFromTwoSitesWhileAReaderWaits() throws Exception {
        damageReceipts(3, 5);
        try (JournalControl control = JournalControl.open(damaged)) {
            for (final long sequence : new long[] {3, 5}) {
                try (JournalRepair repair = new JournalRepair(damaged, control, frames.kernels, unproven)) {
                    control.damaged(3);
                    assertEquals(sequence, repair.wanted());
                    repair.replace(sequence, frames.seal(sequence, 1, 0), repair.chainHead(sequence));
                }
            }
            assertEquals(JournalControl.NOT_DAMAGED, control.damaged());
        }
        assertRepaired();
    }

    @Test
    void shouldNotBlameASiteForTheFrameOfAnotherOne() throws Exception {
        damageReceipts(3, 5);
        try (JournalControl control = JournalControl.open(damaged);
                JournalControl other = JournalControl.open(intact);
                JournalRepair source = new JournalRepair(intact, other, frames.kernels);
                JournalRepair hostile = new JournalRepair(damaged, control, frames.kernels, unproven);
                JournalRepair honest = new JournalRepair(damaged, control, frames.kernels, unproven)) {
            hostile.replace(3, frames.seal(3, 1, 77), source.chainHead(3));
            assertEquals(0, honest.find(3), "other sites must not get it");
            for (int i = 0; i < LIMIT && honest.wanted() != JournalControl.NOT_DAMAGED; i++) {
                final long sequence = honest.wanted();
                final Digest head = source.chainHead(sequence);
                assertNotEquals(JournalRepair.Result.REFUSED, honest.replace(sequence, source.find(sequence), head));
            }
        }
        assertRepaired();
    }

    @Test
    void shouldRefuseTwoSitesThatFailTogether() throws Exception {
        damageReceipts(3, 5);
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair first = new JournalRepair(damaged, control, frames.kernels, unproven);
                JournalRepair second = new JournalRepair(damaged, control, frames.kernels, unproven)) {
            control.damaged(3);
            JournalRepair.Result result = JournalRepair.Result.PENDING;
            for (int i = 0; result != JournalRepair.Result.REFUSED; i++) {
                assertTrue(i < LIMIT, "it must end");
                final long sequence = first.wanted();
                final JournalRepair site = sequence == 3 && !unproven.contains(3) ? first : second;
                result = site.replace(sequence, frames.seal(sequence, 1, 77), SegmentHeader.NO_HEAD);
            }
        }
    }

    @Test
    void shouldFinishItsSegmentWhileAnotherOneIsReported() throws Exception {
        damageReceipts(3, 5);
        try (JournalControl control = JournalControl.open(damaged);
                JournalControl other = JournalControl.open(intact);
                JournalRepair source = new JournalRepair(intact, other, frames.kernels);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            repair.replace(3, source.find(3), SegmentHeader.NO_HEAD);
            control.damaged(20);
            assertEquals(5, repair.wanted());
            repair.replace(5, source.find(5), SegmentHeader.NO_HEAD);
            assertEquals(20, repair.wanted());
        }
        assertRepaired();
    }

    @Test
    void shouldReplaceASegmentFromBeforeARewind() throws Exception {
        final long fork = NumberedFrames.SEGMENT_FRAMES + 1;
        damaged = create("rewound", fork);
        final byte[] older = Files.readAllBytes(segment(2));
        try (FrameJournal journal = frames.open(damaged, true)) {
            journal.rewind(
                    fork,
                    journal.control()
                            .state()
                            .lineage
                            .with(journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.GAP)));
            while (journal.next() < FRAME_COUNT) {
                frames.append(journal, 1);
            }
        }
        Files.write(segment(2), older);
        repair(2L * NumberedFrames.SEGMENT_FRAMES);
        assertRepaired();
    }

    /** The other site has only the frames from 16 to 18, so nothing proves them or the header of their segment. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeThePartOfASegmentOnlyFromATrustedSite(final boolean isTrusted) throws Exception {
        damage(1, location(15).receiptOffset());
        Files.delete(segment(2));
        try (JournalControl control = JournalControl.open(damaged);
                JournalControl other = JournalControl.open(intact);
                JournalRepair source = new JournalRepair(intact, other, frames.kernels);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            repair.otherSite(19, isTrusted);
            repair.prefer(16);
            fetchAllExcept(repair, source, sequence -> sequence < 16);
            assertEquals(isTrusted, repair.find(16) != 0 && repair.find(18) != 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"payloads", "receipts", "file"})
    void shouldRepairTheFramesAfterOneThatBothSitesLack(final String lost) throws Exception {
        switch (lost) {
            case "payloads" -> {
                damage(0, location(3).payloadOffset());
                damage(0, location(6).payloadOffset());
            }
            case "receipts" -> damageReceipts(3, 6);
            default -> Files.delete(segment(0));
        }
        try (JournalControl control = JournalControl.open(damaged);
                JournalControl other = JournalControl.open(intact);
                JournalRepair source = new JournalRepair(intact, other, frames.kernels);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            repair.otherSite(FRAME_COUNT, true);
            repair.prefer(repair.findDamage(0));
            fetchAllExcept(repair, source, sequence -> sequence == 3);
            assertEquals(3, control.damaged());
            assertEquals(3, repair.findDamage(0));
            assertEquals(JournalControl.NOT_DAMAGED, repair.nextDamaged(4));
            assertNotEquals(0, repair.find(6), "it must be in the file");
        }
    }

    /** The cut entry still has its receipt, so the chain proves the later frames before its payload is back. */
    @Test
    void shouldKeepRoomForThePayloadOfACutEntry() throws Exception {
        final boolean isPacked = format == SegmentFormat.PACKED_BYTES;
        try (RandomAccessFile file = new RandomAccessFile(segment(0).toFile(), "rw")) {
            file.setLength(isPacked ? FrameEntry.offset(5) - 1 : location(4).payloadOffset());
        }
        repair(5);
        repair(0);
        assertRepaired();
    }

    private static void fetchAllExcept(
            final JournalRepair repair, final JournalRepair source, final LongPredicate lacks) throws IOException {
        for (int i = 0; !repair.isExhausted(); i++) {
            assertTrue(i < LIMIT, "it must end");
            final long sequence = repair.wanted();
            if (lacks.test(sequence)) {
                repair.skip(sequence);
            } else {
                final Digest head = source.chainHead(sequence);
                repair.replace(sequence, source.find(sequence), head);
            }
        }
    }

    /** Its receipt on the disk proves it, although the segment has more damage. */
    @Test
    void shouldProvideARepairedPayloadAtOnce() throws Exception {
        damage(0, location(3).payloadOffset());
        damage(0, location(5).payloadOffset());
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = new JournalRepair(damaged, control, frames.kernels)) {
            repair.replace(3, frames.seal(3, 1, 0), repair.chainHead(3));
            assertNotEquals(0, repair.find(3));
        }
    }

    @Test
    void shouldNotKeepTheHeaderOfASiteThatLeaves() throws Exception {
        final long first = 2 * NumberedFrames.SEGMENT_FRAMES;
        damage(2, 40);
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair hostile = new JournalRepair(damaged, control, frames.kernels)) {
            new Retention(3 * NumberedFrames.segmentLength(format), Long.MAX_VALUE)
                    .apply(damaged, control, System.currentTimeMillis(), 0, _ -> {});
            assertEquals(
                    JournalRepair.Result.PENDING,
                    hostile.replace(first, frames.seal(first, 1, 0), new Digest(1, 2, 3, 4)));
        }
        repair(first);
        assertRepaired();
    }
}
