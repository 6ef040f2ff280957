package io.venation.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.JournalFork;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.RecordedGaps;
import io.venation.journal.internal.RecordedGaps.Gap;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.state.StateFiles;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives up frames of an original that has 43, in segments of 8. */
@ParameterizedClass
@EnumSource(
        names = {"PADDED_BYTES", "PACKED_BYTES"},
        value = SegmentFormat.class)
final class RecordedGapsTest {
    private static final int END = 43;
    private static final int STATE_GAPS_OFFSET = 113;

    @Parameter
    private SegmentFormat format;

    @TempDir
    private Path directory;

    private final NumberedFrames frames = new NumberedFrames();

    /** The chain head before each frame, and at the end. */
    private final List<Digest> heads = new ArrayList<>();

    @BeforeEach
    void create() throws IOException {
        try (FrameJournal journal =
                frames.create(directory, NumberedFrames.header(), format, false, StoreFiles.PLAIN)) {
            heads.add(journal.chainHead());
            while (journal.next() < END) {
                frames.append(journal, 1);
                heads.add(journal.chainHead());
            }
        }
    }

    private void flip(final Path file, final long offset) throws IOException {
        final byte[] bytes = Files.readAllBytes(file);
        bytes[(int) offset] ^= 1;
        Files.write(file, bytes);
    }

    private void damagePayload(final long sequence) throws IOException {
        final FrameLocation location = FrameLocation.of(directory, sequence);
        flip(location.file(), location.payloadOffset());
    }

    private void damageReceipt(final long sequence) throws IOException {
        final FrameLocation location = FrameLocation.of(directory, sequence);
        flip(location.file(), location.digestOffset());
    }

    private ChainPosition position(final int sequence) {
        return new ChainPosition(sequence, heads.get(sequence));
    }

    /** Records the gaps, checks that only some frames are lost and that the journal continues its chain, and returns the gaps. */
    private List<Gap> giveUp(final long... lost) throws IOException {
        FrameJournal.recordGap(directory, 0, frames.kernels, SystemEpochClock.INSTANCE);
        try (FrameJournal journal = frames.open(directory, false);
                JournalReader reader = new JournalReader(directory, journal.control(), frames.kernels);
                JournalCheck check = new JournalCheck(directory, journal.control(), frames.kernels)) {
            for (long sequence = 0; sequence < END; sequence++) {
                final long frame = sequence;
                assertEquals(
                        LongStream.of(lost).noneMatch(each -> each == frame),
                        reader.readIntact(frame),
                        "frame " + frame);
                assertEquals(
                        JournalControl.NOT_DAMAGED,
                        check.findDamage(journal.control().header().segmentOf(frame)));
            }
            assertEquals(position(END), new ChainPosition(journal.next(), journal.chainHead()));
            assertEquals(heads.get(END), reader.chainHead(position(0), END));
            assertEquals(0, journal.control().generation());
            assertEquals(0, journal.control().state().epoch().number());
            return journal.control().state().gaps.gaps();
        }
    }

    @Test
    void shouldKeepTheReceiptsOfLostPayloads() throws IOException {
        for (final long sequence : new long[] {10, 11, 13, END - 1}) {
            damagePayload(sequence);
        }
        Files.writeString(SegmentFiles.headsPath(directory, 8), "signed");
        assertEquals(
                List.of(new Gap(0, 10, 12, null), new Gap(0, 13, 14, null), new Gap(0, END - 1, END, null)),
                giveUp(10, 11, 13, END - 1));
        assertTrue(Files.exists(SegmentFiles.headsPath(directory, 8)));
        try (JournalControl control = JournalControl.open(directory);
                JournalReader reader = new JournalReader(directory, control, frames.kernels)) {
            assertEquals(heads.get(12), reader.chainHead(12));
        }
    }

    @Test
    void shouldBridgeLostReceiptsWithTheNextRecordedHead() throws IOException {
        damageReceipt(10);
        damageReceipt(41);
        Files.writeString(SegmentFiles.headsPath(directory, 8), "signed");
        assertEquals(List.of(new Gap(0, 10, 11, position(16)), new Gap(0, 41, 42, position(END))), giveUp(10, 41));
        assertFalse(Files.exists(SegmentFiles.headsPath(directory, 8)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8, 32})
    void shouldBridgeTwoLostSegments(final int first) throws IOException {
        Files.delete(SegmentFiles.path(directory, first));
        Files.delete(SegmentFiles.path(directory, first + 8));
        final int end = Math.min(END, first + 16);
        assertEquals(
                List.of(new Gap(0, first, end, position(end))),
                giveUp(LongStream.range(first, end).toArray()));
    }

    /** The copy computes its chain head from an erased receipt, and then begins an epoch with it. */
    @Test
    void shouldBridgeAnErasedReceiptThatTheRecordedHeadIncludes() throws IOException {
        final FrameLocation location = FrameLocation.of(directory, 39);
        final byte[] bytes = Files.readAllBytes(location.file());
        Arrays.fill(
                bytes,
                (int) location.digestOffset(),
                (int) location.digestOffset() + ReceiptLayout.DIGEST_LENGTH,
                (byte) 0);
        Files.write(location.file(), bytes);
        Files.delete(SegmentFiles.path(directory, 40));
        try (FrameJournal journal = frames.open(directory, true)) {
            journal.lead(journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER), _ -> {});
        }

        FrameJournal.recordGap(directory, 0, frames.kernels, SystemEpochClock.INSTANCE);
        try (JournalControl control = JournalControl.open(directory);
                JournalCheck check = new JournalCheck(directory, control, frames.kernels)) {
            assertEquals(JournalControl.NOT_DAMAGED, check.findDamage(32));
        }
    }

    @Test
    void shouldGiveUpNoFrameForALostHeader() throws IOException {
        flip(SegmentFiles.path(directory, 16), 40);
        assertEquals(List.of(), giveUp());
    }

    @Test
    void shouldGiveUpAnotherFrameBelowABridge() throws IOException {
        damageReceipt(10);
        giveUp(10);
        damageReceipt(13);
        assertEquals(List.of(new Gap(0, 10, 11, position(16)), new Gap(0, 13, 14, position(16))), giveUp(10, 13));
    }

    @Test
    void shouldNoticeDamageToAReceiptThatAGapHasKept() throws IOException {
        damagePayload(10);
        giveUp(10);
        damageReceipt(10);
        try (JournalControl control = JournalControl.open(directory);
                JournalCheck check = new JournalCheck(directory, control, frames.kernels)) {
            assertNotEquals(JournalControl.NOT_DAMAGED, check.findDamage(8));
        }
    }

    @Test
    void shouldJoinGapsBeyondTheLimitAndKeepTheFramesBetweenThem() throws IOException {
        final long[] lost = LongStream.range(0, 20).map(index -> 2 * index + 1).toArray();
        for (final long sequence : lost) {
            damagePayload(sequence);
        }
        assertEquals(RecordedGaps.LIMIT, giveUp(lost).size());
    }

    /** A promoted copy has the gaps of its former source. */
    @Test
    void shouldEndTheGapsWhereAWriterContinues() throws IOException {
        try (FrameJournal journal = frames.open(directory, true)) {
            journal.adopt(new RecordedGaps(List.of(
                    new Gap(0, END - 1, END + 2, null),
                    new Gap(0, END + 5, END + 6, new ChainPosition(END + 9, heads.get(1))))));
        }
        try (FrameJournal journal = frames.open(directory, false)) {
            frames.append(journal, 10);
            assertEquals(
                    List.of(new Gap(0, END - 1, END, null)),
                    journal.control().state().gaps.gaps());
        }
        frames.check(directory, 0, END + 10);
    }

    /** Returns the state in version 3, which lacks the last flag. */
    private byte[] version3() throws IOException {
        final byte[] fields = Fields.encode(StateFiles.read(directory)::write);
        return Arrays.copyOf(fields, fields.length - 1);
    }

    /** Stores the state in version 2, which has the end of a refill in the place of the gaps. */
    private void storeVersion2(final long refillEnd) throws IOException {
        final byte[] fields = version3();
        store(
                2,
                ByteBuffer.allocate(fields.length - 1 + Long.BYTES)
                        .put(fields, 0, STATE_GAPS_OFFSET)
                        .putLong(refillEnd)
                        .put(fields, STATE_GAPS_OFFSET + 1, fields.length - STATE_GAPS_OFFSET - 1)
                        .array());
    }

    private void store(final int version, final byte[] fields) throws IOException {
        final byte[] checked = ByteBuffer.allocate(Integer.BYTES + Long.BYTES + fields.length)
                .putInt(fields.length)
                .putLong(StateFiles.read(directory).commit)
                .put(fields)
                .array();
        final CRC32C crc = new CRC32C();
        crc.update(version);
        crc.update(checked);
        for (final String name : StateFiles.NAMES) {
            Files.write(
                    directory.resolve(name),
                    ByteBuffer.allocate(Long.BYTES + Integer.BYTES + checked.length)
                            .put("VENSITE".getBytes(StandardCharsets.US_ASCII))
                            .put((byte) version)
                            .putInt((int) crc.getValue())
                            .put(checked)
                            .array());
        }
    }

    @Test
    void shouldOpenAStateOfVersion2Or3() throws IOException {
        final byte[] fields = Fields.encode(StateFiles.read(directory)::write);
        store(3, version3());
        assertArrayEquals(fields, Fields.encode(StateFiles.read(directory)::write));
        storeVersion2(0);
        assertArrayEquals(fields, Fields.encode(StateFiles.read(directory)::write));
    }

    /** The earlier command has rewound the journal to frame 10, and has appended one other frame. A kill can follow each returned segment. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void shouldUndoTheUnfinishedGapOfAnEarlierRelease(final int returnedCount) throws IOException {
        damagePayload(10);
        try (FrameJournal journal = frames.open(directory, true)) {
            final SiteState before = journal.control().state();
            final Lineage lineage = before.lineage.with(
                    before.epoch().next(UUID.randomUUID(), position(10), Long.MAX_VALUE, StreamEpoch.Cause.GAP));
            SavedTail.save(
                    directory, journal.control().file, 10, SavedTail.pendingPath(directory, 1), StoreFiles.PLAIN);
            journal.control()
                    .update(state -> state.enter(
                            lineage,
                            true,
                            new JournalFork(
                                            1,
                                            10,
                                            Long.MAX_VALUE,
                                            lineage.last().id())
                                    .entry(heads.get(10))));
            journal.abandon();
        }
        try (FrameJournal journal = frames.open(directory, false)) {
            journal.append(frames.seal(10, 1, 77), SealedFrameLayout.LENGTH, 1);
        }
        storeVersion2(END);
        SavedTail.move(SavedTail.path(directory, 1), directory, 0, 8L * (1 + returnedCount), StoreFiles.PLAIN);

        FrameJournal.recover(directory, frames.kernels, SystemEpochClock.INSTANCE);
        assertEquals(List.of(), SavedTail.list(directory));
        try (FrameJournal journal = frames.open(directory, false);
                JournalReader reader = new JournalReader(directory, journal.control(), frames.kernels)) {
            assertEquals(position(END), new ChainPosition(journal.next(), journal.chainHead()));
            assertEquals(10, reader.validEnd(0, END));
            assertEquals(END, reader.validEnd(11, END));
        }
    }

    @Test
    void shouldRefuseAGapThatEndsAfterItsBridge() {
        final byte[] bytes = Fields.encode(new RecordedGaps(List.of(new Gap(0, 3, 9, position(8))))::write);
        assertThrows(IOException.class, () -> RecordedGaps.read(Fields.decoder(bytes)));
    }
}
