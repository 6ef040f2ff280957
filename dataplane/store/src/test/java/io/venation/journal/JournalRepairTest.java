package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.FrameEntry;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.JournalRepair;
import io.venation.journal.internal.SegmentDraft;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.StreamEpoch;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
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

    private JournalRepair newRepair(final JournalControl control) {
        return new JournalRepair(damaged, control, frames.kernels, SystemEpochClock.INSTANCE, UUID::randomUUID);
    }

    private int repair(final long found, final Path from) throws IOException {
        return repair(found, from, Long.MAX_VALUE, 0, _ -> false);
    }

    /**
     * Requests frames of another journal until none is known to be damaged, or the other journal cannot help. Returns the
     * number of replaced frames.
     */
    private int repair(
            final long found, final Path from, final long end, final long vouchedEnd, final LongPredicate lacks)
            throws IOException {
        int count = 0;
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = newRepair(control)) {
            control.damaged(found);
            repair.otherSite(end, vouchedEnd);
            for (int i = 0; repair.wanted() != JournalControl.NOT_DAMAGED && repair.wanted() < end; i++) {
                assertTrue(i < LIMIT, "it must end");
                switch (answer(repair, from, lacks)) {
                    case JournalRepair.Pending _ -> {}
                    case JournalRepair.Repaired(List<Long> sequences) -> count += sequences.size();
                    case JournalRepair.Refused _ -> {
                        return count;
                    }
                    case JournalRepair.Lacking _ -> {
                        if (repair.wanted() == control.damaged()) {
                            return count;
                        }
                    }
                }
            }
        }
        return count;
    }

    private JournalRepair.Result answer(final JournalRepair repair, final Path from, final LongPredicate lacks)
            throws IOException {
        try (JournalControl other = JournalControl.open(from);
                JournalCheck source = new JournalCheck(from, other, frames.kernels)) {
            final long sequence = repair.wanted();
            final Digest head = source.chainHead(sequence);
            return repair.onFrame(sequence, lacks.test(sequence) ? 0 : source.find(sequence), head);
        }
    }

    private boolean isIntact(final long sequence) throws IOException {
        try (JournalControl control = JournalControl.open(damaged);
                JournalCheck check = new JournalCheck(damaged, control, frames.kernels)) {
            return check.find(sequence) != 0;
        }
    }

    private List<Path> drafts() throws IOException {
        try (Stream<Path> paths = Files.list(damaged)) {
            return paths.filter(path -> path.getFileName().toString().startsWith("repair-"))
                    .toList();
        }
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
        assertEquals(List.of(), drafts());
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
    void shouldNotTakeTheStartOfAMissingSegmentFromADamagedReceipt() throws Exception {
        damage(1, location(3).digestOffset());
        Files.delete(segment(2));
        assertEquals(NumberedFrames.SEGMENT_FRAMES, repair(2 * NumberedFrames.SEGMENT_FRAMES + 5));
        assertEquals(1, repair(NumberedFrames.SEGMENT_FRAMES));
        assertRepaired();
    }

    @Test
    void shouldProveAdjacentMissingSegmentsFromTheLastOneBack() throws Exception {
        Files.delete(segment(2));
        Files.delete(segment(3));
        assertEquals(2 * NumberedFrames.SEGMENT_FRAMES, repair(2 * NumberedFrames.SEGMENT_FRAMES));
        assertRepaired();
    }

    /** No proof is possible without the next segment, which the other site lacks too. */
    @Test
    void shouldRefuseAFrameAfterAForkEvenIfTheSiteVouches() throws Exception {
        damageReceipts(2, 6);
        Files.delete(segment(1));
        repair(6, create("other", 4, 6), NumberedFrames.SEGMENT_FRAMES, FRAME_COUNT, _ -> false);
        try (JournalControl control = JournalControl.open(damaged);
                JournalCheck check = new JournalCheck(damaged, control, frames.kernels)) {
            assertEquals(0, check.find(6));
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
                JournalCheck check = new JournalCheck(damaged, control, frames.kernels)) {
            assertEquals(sequence, control.damaged());
            assertEquals(0, check.find(sequence));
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
                JournalCheck check = new JournalCheck(damaged, control, frames.kernels)) {
            final boolean isHidden = format == SegmentFormat.PADDED_BYTES;
            assertEquals(isHidden ? JournalControl.NOT_DAMAGED : changed[0], check.nextDamaged(first));
            assertEquals(isHidden ? first : changed[0], check.findDamage(first));
        }
        assertEquals(changed.length, repair(first));
        assertRepaired();
    }

    /** The other site sends one frame, and no more. */
    @Test
    void shouldChangeNoSegmentBeforeTheDraftIsProven() throws Exception {
        damageReceipts(3, 5);
        final byte[] before = Files.readAllBytes(segment(0));
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = newRepair(control)) {
            repair.prefer(3);
            answer(repair, intact, _ -> false);
            assertEquals(1, drafts().size());
        }
        assertEquals(List.of(), drafts());
        assertArrayEquals(before, Files.readAllBytes(segment(0)));
    }

    /** The writer appends between the end of the draft and its installation, and afterwards. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5, 9})
    void shouldLetARunningWriterContinueInTheRepairedSegment(final int frameCount) throws Exception {
        damage(SEGMENT_COUNT, location(1).receiptOffset());
        try (FrameJournal writer = frames.open(damaged, false);
                FrameJournal other = frames.open(intact, false);
                JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = newRepair(control)) {
            repair.prefer(FRAME_COUNT - 2);
            answer(repair, intact, _ -> false);
            assertEquals(new JournalRepair.Pending(), repair.poll());
            frames.append(writer, frameCount);
            writer.check();
            assertEquals(new JournalRepair.Repaired(List.of(FRAME_COUNT - 2L)), repair.poll());
            frames.append(writer, 2);
            frames.append(other, frameCount + 2);
        }
        assertRepaired();
    }

    @Test
    void shouldDropADraftFromBeforeARewind() throws Exception {
        damage(1, location(1).payloadOffset());
        try (FrameJournal sink = frames.open(damaged, true);
                JournalRepair repair = newRepair(sink.control())) {
            repair.prefer(9);
            answer(repair, intact, _ -> false);
            sink.rewind(
                    11, sink.control().state().lineage.with(sink.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.GAP)));
            sink.check();
            assertEquals(new JournalRepair.Lacking(), repair.poll());
        }
        try (FrameJournal sink = frames.open(damaged, true)) {
            assertEquals(11, sink.next());
        }
        SegmentDraft.deleteAbandoned(damaged, System.currentTimeMillis());
        assertEquals(1, drafts().size());
        SegmentDraft.deleteAbandoned(damaged, System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1));
        assertEquals(List.of(), drafts());
    }

    /** Otherwise two requests of a sink could let the source read all receipts of its journal. */
    @Test
    void shouldReadOnlyOneSegmentForADistantChainHead() throws Exception {
        damage(1, location(3).digestOffset());
        final long distant = 3L * NumberedFrames.SEGMENT_FRAMES + 2;
        try (JournalControl control = JournalControl.open(damaged);
                JournalCheck check = new JournalCheck(damaged, control, frames.kernels)) {
            final Digest head = check.chainHead(distant);
            check.chainHead(1);
            assertEquals(head, check.chainHead(distant));
        }
    }

    /** Each site has one of the frames. */
    @Test
    void shouldRepairASegmentFromTwoSites() throws Exception {
        damageReceipts(3, 5);
        assertEquals(1, repair(3, intact, FRAME_COUNT, FRAME_COUNT, sequence -> sequence == 5));
        assertEquals(1, repair(5, intact, FRAME_COUNT, 0, sequence -> sequence == 3));
        assertRepaired();
    }

    @Test
    void shouldFinishItsSegmentWhileAnotherOneIsReported() throws Exception {
        damageReceipts(3, 5);
        try (JournalControl control = JournalControl.open(damaged);
                JournalRepair repair = newRepair(control)) {
            control.damaged(3);
            answer(repair, intact, _ -> false);
            control.damaged(20);
            assertEquals(5, repair.wanted());
            answer(repair, intact, _ -> false);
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
    @ValueSource(ints = {0, 18, 19})
    void shouldTakeThePartOfASegmentOnlyAsFarAsTheSiteVouches(final int vouchedEnd) throws Exception {
        damage(1, location(15).receiptOffset());
        Files.delete(segment(2));
        repair(16, intact, 19, vouchedEnd, sequence -> sequence < 16);
        assertEquals(List.of(vouchedEnd > 16, vouchedEnd > 18), List.of(isIntact(16), isIntact(18)));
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
        repair(0, intact, FRAME_COUNT, FRAME_COUNT, sequence -> sequence == 3);
        try (JournalControl control = JournalControl.open(damaged);
                JournalCheck check = new JournalCheck(damaged, control, frames.kernels)) {
            assertEquals(3, control.damaged());
            assertEquals(3, check.findDamage(0));
            assertEquals(JournalControl.NOT_DAMAGED, check.nextDamaged(4));
            assertNotEquals(0, check.find(6), "it must be in the file");
        }
    }

    @Test
    void shouldRepairAFileThatEndsInsideAFrame() throws Exception {
        final boolean isPacked = format == SegmentFormat.PACKED_BYTES;
        try (RandomAccessFile file = new RandomAccessFile(segment(0).toFile(), "rw")) {
            file.setLength(isPacked ? FrameEntry.offset(5) - 1 : location(4).payloadOffset());
        }
        repair(5);
        assertRepaired();
    }

    /** Its receipt on the disk proves it, although the segment has more damage that the site cannot repair. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeAPayloadThatFitsItsReceipt(final boolean isHostile) throws Exception {
        damage(0, location(3).payloadOffset());
        damageReceipts(5);
        repair(3, create("other", 5), FRAME_COUNT, 0, sequence -> sequence == 5 && !isHostile);
        assertEquals(List.of(true, false), List.of(isIntact(3), isIntact(5)));
    }
}
