package io.venation.store;

import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Checks the files of a store before they are opened, except the frames. Without this check, recovery would restore
 * most of the data without a report, and a store that was closed properly is opened without reading its journal.
 *
 * <pre>
 *   headers, checkpoint, index, positions in other logs ── their own checksums
 *   journal records                                     ── their own checksums ──┐
 *   digests and receipts                                ── the journal's copy ◄──┘
 * </pre>
 *
 * <p>Data that the last writer has not forced is not checked, because a loss of power may have changed it, and recovery
 * verifies it. Uses {@code read}. One thread, which holds the store's lock. Needs 4 bytes and 2 bits for each slot. Not
 * for the hot path.
 */
final class StoreCheck {
    private static final int RUN_SLOTS = 4_096;
    private static final int CHECKSUM_RUN = 1 << 18;

    private final Path directory;
    private final StoreListener listener;
    private final CRC32C crc = new CRC32C();
    private final BitSet live = new BitSet();
    /** Slots whose records may not be on disk. */
    private final BitSet recent = new BitSet();
    /** Sequences of damaged records. */
    private final SlotStack damaged = new SlotStack();
    /** Frames without a journal record. */
    private final List<Digest> unrecorded = new ArrayList<>();

    /** Empty slots that the undamaged records show as in use. A damaged record can be the removal of such a frame. */
    private final SlotStack emptied = new SlotStack();

    private boolean areSlotsWhole = true;

    StoreCheck(final Path directory, final StoreListener listener) {
        this.directory = directory;
        this.listener = listener;
    }

    private void report(final Path file, final String what, final Digest frame) {
        listener.onDamagedFile(file, what, Optional.ofNullable(frame));
    }

    /** Checks all files that have a checksum of their own, except the journal's records. */
    void checkFiles() throws IOException {
        for (final Path path : StoreDirectory.list(directory)) {
            for (final FileKind kind : FileKind.values()) {
                if (kind.isOf(path)) {
                    checkHeaders(path, kind);
                }
            }
            if (FollowedPosition.isDamaged(path)) {
                report(path, "fails its checksum, so the other store is followed from the beginning", null);
                Files.delete(path);
            }
        }
    }

    private void checkHeaders(final Path path, final FileKind kind) throws IOException {
        boolean isWhole = true;
        StoreHeader header = null;
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            for (final int offset :
                    kind == FileKind.JOURNAL ? new int[] {0, JournalLayout.SECOND_HEADER_OFFSET} : new int[] {0}) {
                try {
                    header = StoreHeader.read(path, channel, offset, kind);
                } catch (final DamagedHeaderException _) {
                    report(path, "the header at byte " + offset + " fails its checksum", null);
                    isWhole = false;
                }
            }
        }
        if (isWhole
                && kind == FileKind.CHECKPOINT
                && Checkpoint.read(directory, header).isEmpty()) {
            report(path, "fails its checksum", null);
        }
    }

    /**
     * Checks the records of the journal, and compares the digests and receipts in the segments with them.
     *
     * @param segments   computes the positions of slots. No segment needs to be open.
     * @param known      sequence before which all records are known to be on disk.
     * @param checkpoint the checkpoint, if it is undamaged.
     */
    void checkRecords(
            final Journal journal, final Segments segments, final long known, final Optional<Checkpoint> checkpoint)
            throws IOException {
        if (journal.limit() < known) {
            report(journal.path(), "was truncated before record " + known, null);
        }
        if (checkpoint.isPresent() && isClosed(journal, checkpoint.get())) {
            checkIndex(checkpoint.get());
        }
        int segmentCount = 0;
        while (Files.exists(segments.path(segmentCount))) {
            segmentCount++;
        }
        final long durable = durable(journal, known);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment checksums = arena.allocate(ValueLayout.JAVA_INT, segments.first(segmentCount));
            readRecords(journal, durable, checksums);
            for (int number = 0; number < segmentCount; number++) {
                checkSlots(segments, number, checksums);
            }
        }
        reportRecords(journal.path());
    }

    /**
     * Reports the damaged records with the frames that have lost their records. With several damaged records, the
     * assignment is a guess.
     */
    private void reportRecords(final Path journal) {
        int next = 0;
        for (final Digest frame : unrecorded) {
            if (next < damaged.count()) {
                report(journal, "record " + damaged.get(next++) + " fails its checksum", frame);
            }
        }
        if (next == damaged.count() - 1) {
            report(journal, "record " + damaged.get(next) + " fails its checksum", null);
        } else if (next < damaged.count()) {
            final int count = damaged.count() - next;
            report(journal, count + " records from " + damaged.get(next) + " on fail their checksums", null);
        }
        if (emptied.count() > 0) {
            report(
                    journal,
                    "lists frames in slots that are empty: " + emptied.count() + " in all, from slot " + emptied.get(0)
                            + " on. These frames were removed, or they are lost",
                    null);
        }
    }

    private static boolean isClosed(final Journal journal, final Checkpoint checkpoint) throws IOException {
        return checkpoint.journalGeneration() == journal.header().number() && journal.read(checkpoint.sequence()) == 0;
    }

    private void checkIndex(final Checkpoint checkpoint) throws IOException {
        final Path path = FileKind.INDEX.path(directory, checkpoint.indexGeneration());
        if (!Files.exists(path)) {
            report(path, "is missing", null);
            return;
        }
        final ByteBuffer run = ByteBuffer.allocate(CHECKSUM_RUN);
        final CRC32C sum = new CRC32C();
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            for (long at = 0; StoreFiles.read(channel, run.clear(), at) > 0; at += CHECKSUM_RUN) {
                sum.update(run.flip());
            }
        }
        if ((int) sum.getValue() != checkpoint.indexChecksum()) {
            report(path, "fails its checksum", null);
        }
    }

    /**
     * Collects the damaged records, and returns the sequence before which all records are on disk. Marks contain it
     * too.
     */
    private long durable(final Journal journal, final long known) throws IOException {
        long durable = known;
        final SlotStack unreadable = new SlotStack();
        final long limit = journal.limit();
        for (long sequence = journal.base(); sequence < limit; sequence++) {
            final long record = journal.read(sequence);
            if (record == 0) {
                unreadable.push(sequence);
            } else if (JournalRecord.kind(record) == JournalLayout.MARK) {
                durable = Math.max(durable, JournalRecord.durablePosition(record));
            }
        }
        for (int i = 0; i < unreadable.count() && unreadable.get(i) < durable; i++) {
            damaged.push(unreadable.get(i));
        }
        return durable;
    }

    /** Collects the slots in use and the checksums of their receipts. */
    private void readRecords(final Journal journal, final long durable, final MemorySegment checksums)
            throws IOException {
        final long slotCount = checksums.byteSize() / Integer.BYTES;
        final long limit = journal.limit();
        for (long sequence = journal.base(); sequence < limit; sequence++) {
            final long record = journal.read(sequence);
            if (record == 0 || !JournalRecord.isOfSlot(record)) {
                continue;
            }
            final long slot = JournalRecord.slot(record);
            if (Long.compareUnsigned(slot, slotCount) >= 0) {
                continue;
            }
            final boolean isPut = JournalRecord.kind(record) == JournalLayout.PUT;
            live.set((int) slot, isPut);
            recent.set((int) slot, sequence >= durable);
            if (isPut) {
                final ByteBuffer receipt = OffHeap.buffer(JournalRecord.receipt(record), SegmentLayout.RECEIPT_LENGTH);
                checksums.setAtIndex(ValueLayout.JAVA_INT, slot, checksum(receipt));
            }
        }
    }

    private int checksum(final ByteBuffer bytes) {
        crc.reset();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    private void checkSlots(final Segments segments, final int number, final MemorySegment checksums)
            throws IOException {
        final Path path = segments.path(number);
        final int slots = (int) segments.header(number).parameter();
        final int run = Math.min(slots, RUN_SLOTS);
        try (Arena arena = Arena.ofConfined();
                FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            if (channel.size() < SegmentLayout.length(slots)) {
                report(path, "was truncated to " + channel.size() + " bytes", null);
                return;
            }
            final MemorySegment digests = arena.allocate((long) run * Digests.LENGTH, Long.BYTES);
            final MemorySegment receipts = arena.allocate((long) run * SegmentLayout.RECEIPT_LENGTH, Long.BYTES);
            final ByteBuffer receiptBytes = receipts.asByteBuffer();
            for (int first = 0; first < slots; first += run) {
                StoreFiles.read(
                        channel,
                        digests.asByteBuffer(),
                        SegmentLayout.digestsOffset(slots) + (long) first * Digests.LENGTH);
                StoreFiles.read(
                        channel,
                        receiptBytes.clear(),
                        SegmentLayout.receiptsOffset(slots) + (long) first * SegmentLayout.RECEIPT_LENGTH);
                for (int i = 0; i < run; i++) {
                    final int offset = i * SegmentLayout.RECEIPT_LENGTH;
                    final int checksum = checksum(receiptBytes
                            .limit(offset + SegmentLayout.RECEIPT_LENGTH)
                            .position(offset));
                    final long slot = segments.first(number) + first + i;
                    checkSlot(
                            path,
                            slot,
                            digests.address() + (long) i * Digests.LENGTH,
                            receipts.address() + offset + ReceiptLayout.DIGEST_OFFSET,
                            checksum == checksums.getAtIndex(ValueLayout.JAVA_INT, slot));
                }
            }
        }
    }

    private void checkSlot(
            final Path path,
            final long slot,
            final long digest,
            final long receiptDigest,
            final boolean isReceiptWhole) {
        if (recent.get((int) slot)) {
            return;
        }
        if (!live.get((int) slot)) {
            if (damaged.count() > 0 && !OffHeap.isZero(digest, Digests.LENGTH)) {
                unrecorded.add(Digest.read(digest));
            }
        } else if (damaged.count() > 0
                && OffHeap.isZero(digest, Digests.LENGTH)
                && OffHeap.isZero(receiptDigest, Digests.LENGTH)) {
            emptied.push(slot);
        } else if (!isReceiptWhole) {
            areSlotsWhole = false;
            report(path, "the receipt in slot " + slot + " differs from the journal", Digest.read(digest));
        } else if (!Digests.same(digest, receiptDigest)) {
            areSlotsWhole = false;
            report(path, "the digest in slot " + slot + " differs from the journal", Digest.read(receiptDigest));
        }
    }

    /** Returns whether all durable records are undamaged. Otherwise, the journal must be rebuilt. */
    boolean isJournalWhole() {
        return damaged.count() == 0;
    }

    /** Returns whether digests and receipts match the journal. Otherwise, they must be restored. */
    boolean areSlotsWhole() {
        return areSlotsWhole;
    }
}
