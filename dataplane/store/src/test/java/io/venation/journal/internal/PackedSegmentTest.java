package io.venation.journal.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.Allocation;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.journal.FrameEntryEncoder;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.NumberedFrames;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages segments of format 2 whose payloads have different lengths. */
final class PackedSegmentTest {
    private static final int[] LENGTHS = {0, 7, 12_288, 0, 1, 300, 0, 20, 0, 0, 9, 5};

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();
    private final FrameSealer sealer = new FrameSealer(frames.kernels, Suite.DEFAULT, true);
    private final MemorySegment memory = Arena.ofAuto().allocate(SealedFrameLayout.LENGTH, 64);
    private final List<Digest> heads = new ArrayList<>();
    private Path segment;
    private byte[] original;

    @BeforeEach
    void create() throws IOException {
        try (FrameJournal journal = FrameJournal.create(
                folder, NumberedFrames.header(), frames.kernels, SystemEpochClock.INSTANCE, false)) {
            for (final int length : LENGTHS) {
                heads.add(journal.chainHead());
                journal.append(seal(journal.next(), length), SealedFrameLayout.LENGTH, 1);
            }
        }
        segment = SegmentFiles.path(folder, 0);
        original = Files.readAllBytes(segment);
    }

    private long seal(final long sequence, final int length) {
        memory.fill((byte) (sequence + 1));
        sealer.seal(memory.address(), SealedFrameLayout.LENGTH, 1, sequence, new int[] {length});
        return memory.address();
    }

    private static void flip(final Path file, final long offset, final int bit) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            final int old = open.read();
            open.seek(offset);
            open.write(old ^ (1 << bit));
        }
    }

    private List<Long> unreadable() throws IOException {
        final List<Long> sequences = new ArrayList<>();
        try (JournalControl control = JournalControl.open(folder);
                JournalCheck check = new JournalCheck(folder, control, frames.kernels)) {
            for (long sequence = 0; sequence < control.durable(); sequence++) {
                if (check.find(sequence) == 0) {
                    sequences.add(sequence);
                }
            }
        }
        return sequences;
    }

    /** Answers the requests of a repair until readers find no damage. They report the last damaged frame first. */
    private void repair() throws IOException {
        try (JournalControl control = JournalControl.open(folder);
                JournalRepair repair = new JournalRepair(
                        folder, control, frames.kernels, SystemEpochClock.INSTANCE, UUID::randomUUID)) {
            int requests = 0;
            for (List<Long> damaged = unreadable(); !damaged.isEmpty(); damaged = unreadable()) {
                control.damaged(damaged.getLast());
                for (int next = (int) repair.wanted(); next >= 0; next = (int) repair.wanted()) {
                    assertTrue(++requests <= LENGTHS.length, "each frame is needed once, besides the reported one");
                    assertNotEquals(
                            new JournalRepair.Refused(),
                            repair.onFrame(next, seal(next, LENGTHS[next]), heads.get(next)));
                }
            }
        }
        assertArrayEquals(original, Files.readAllBytes(segment));
    }

    @Test
    void shouldRestoreTheSealedFramesAlsoAfterATrim() throws IOException {
        try (JournalControl control = JournalControl.open(folder);
                JournalReader reader = new JournalReader(folder, control, frames.kernels)) {
            Allocation.assertNone(() -> {
                try {
                    reader.read(0, 2);
                } catch (final IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            reader.trim();
            final long address = reader.address();
            assertEquals(NumberedFrames.SEGMENT_FRAMES, reader.read(0, LENGTHS.length));
            for (int i = 0; i < NumberedFrames.SEGMENT_FRAMES; i++) {
                assertEquals(
                        OffHeap.buffer(seal(i, LENGTHS[i]), SealedFrameLayout.LENGTH),
                        OffHeap.buffer(address + (long) i * SealedFrameLayout.LENGTH, SealedFrameLayout.LENGTH));
            }
        }
    }

    @Test
    void shouldLoseOnlyOneFrameToAFlippedBitAndRepairIt() throws IOException {
        for (int offset = 0; offset < FrameEntry.LENGTH; offset++) {
            final long sequence = offset % NumberedFrames.SEGMENT_FRAMES;
            flip(segment, FrameEntry.offset(sequence) + offset, offset / 3 % Byte.SIZE);
            assertEquals(List.of(sequence), unreadable(), "byte " + offset);
            repair();
        }
    }

    @Test
    void shouldReadPastErasedEntries() throws IOException {
        final byte[] erased = original.clone();
        Arrays.fill(erased, (int) FrameEntry.offset(1), (int) FrameEntry.offset(5), (byte) 0);
        Files.write(segment, erased);
        assertEquals(List.of(1L, 2L, 3L, 4L), unreadable());
        repair();
    }

    @Test
    void shouldRepairAdjacentOffsets() throws IOException {
        flip(segment, FrameEntry.offset(4) + FrameEntryEncoder.payloadOffsetEncodingOffset(), 0);
        flip(segment, FrameEntry.offset(5) + FrameEntryEncoder.payloadOffsetEncodingOffset(), 0);
        assertEquals(List.of(4L, 5L), unreadable());
        repair();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4_096, 4_300, 4_736, 9_000, 17_351})
    void shouldRepairATruncatedSegment(final int length) throws IOException {
        Files.write(segment, Arrays.copyOf(original, length));
        assertTrue(unreadable().contains(7L));
        repair();
    }

    /** Without the next segment, no chain head disproves the frame. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotTakeAFrameWithAnotherLength(final boolean lacksNextSegment) throws IOException {
        flip(segment, FrameLocation.of(folder, 4).lengthOffset(), 7);
        if (lacksNextSegment) {
            Files.delete(SegmentFiles.path(folder, 8));
        }
        final byte[] before = Files.readAllBytes(segment);
        try (JournalControl control = JournalControl.open(folder);
                JournalRepair repair = new JournalRepair(
                        folder, control, frames.kernels, SystemEpochClock.INSTANCE, UUID::randomUUID)) {
            assertFalse(repair.onFrame(4, seal(4, 129), heads.get(4)) instanceof JournalRepair.Repaired);
        }
        assertArrayEquals(before, Files.readAllBytes(segment));
    }

    @Test
    void shouldAppendAfterADamagedLastEntry() throws IOException {
        final FrameLocation last = FrameLocation.of(folder, 11);
        flip(last.file(), last.lengthOffset(), 2);
        try (FrameJournal journal = frames.open(folder, false)) {
            assertEquals(14, frames.append(journal, 2));
        }
        assertEquals(List.of(11L), unreadable());
        repair();
    }

    @Test
    void shouldIgnoreAFlippedBitInAnUnusedEntry() throws IOException {
        try (FrameJournal journal = frames.open(folder, true);
                JournalReader reader = new JournalReader(folder, journal.control(), frames.kernels)) {

            flip(SegmentFiles.path(folder, 8), FrameEntry.offset(4), 0);
            assertEquals(JournalReader.NOT_KEPT, reader.read(12, 16));
        }
    }

    /** An entry does not contain its sequence, but its checksum covers it. */
    @Test
    void shouldRejectAnEntryOfAnotherSequence() throws IOException {
        Files.write(SegmentFiles.path(folder, 8), original);
        assertTrue(unreadable().contains(8L));
    }
}
