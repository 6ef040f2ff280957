package io.venation.store;

import io.venation.frame.internal.OffHeap;
import io.venation.store.internal.Digests;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/**
 * Stores new frames.
 *
 * <pre>
 *   absent frames ─► receipts ─► space ─► frames to slots ─► digests and receipts ─► journal ─► index
 *                    └───────── can fail, and changes nothing then ─┘
 * </pre>
 *
 * <p>One thread, that of the store. Allocates nothing after warm-up.
 */
final class FrameWriter {
    private final Path directory;
    private final PutBatch batch;
    private final Segments segments;
    private final FrameTable table;
    private final SlotAllocator allocator;
    private final StoreJournalWriter journal;

    FrameWriter(
            final Path directory,
            final PutBatch batch,
            final Segments segments,
            final FrameTable table,
            final SlotAllocator allocator,
            final StoreJournalWriter journal) {
        this.directory = directory;
        this.batch = batch;
        this.segments = segments;
        this.table = table;
        this.allocator = allocator;
        this.journal = journal;
    }

    /**
     * Stores the frames of a mask that are not stored yet.
     *
     * @param digests       of all frames.
     * @param receipts      verified receipts of all frames, or 0 if there are none.
     * @param keepsReceipts whether they are stored unchanged. Otherwise the store creates its own.
     * @return mask of the new frames.
     */
    long put(
            final long frames,
            final long stride,
            final long mask,
            final long digests,
            final long receipts,
            final boolean keepsReceipts) {
        journal.checkWritable();
        final long absent = absent(digests, mask);
        if (absent == 0) {
            return 0;
        }
        final int count = Long.bitCount(absent);
        try {
            if (keepsReceipts) {
                batch.take(frames, stride, absent, digests, receipts);
            } else if (receipts != 0 && batch.hasSuite(receipts, absent)) {
                batch.renumber(frames, stride, absent, digests, receipts, journal.position());
            } else {
                batch.seal(frames, stride, absent, digests, journal.position());
            }
            journal.ensureRoom(count);
            table.ensureRoom(count);
            allocator.ensureRoom(count);
            allocator.write(batch);
        } catch (final IOException e) {
            throw new UncheckedIOException(e instanceof FileSystemException ? e : withRemedy(e));
        }
        add(count);
        return absent;
    }

    /** Returns the frames of a mask that are not stored yet, each digest once. */
    private long absent(final long digests, final long mask) {
        long absent = 0;
        for (long rest = mask; rest != 0; rest &= rest - 1) {
            final int i = Long.numberOfTrailingZeros(rest);
            final long digest = digests + (long) i * Digests.LENGTH;
            if (table.find(digest) == SlotIndex.ABSENT && !isAmong(digest, digests, absent)) {
                absent |= 1L << i;
            }
        }
        return absent;
    }

    private static boolean isAmong(final long digest, final long digests, final long mask) {
        final long word = OffHeap.getU64(digest);
        for (long rest = mask; rest != 0; rest &= rest - 1) {
            final long other = digests + (long) Long.numberOfTrailingZeros(rest) * Digests.LENGTH;
            if (OffHeap.getU64(other) == word && Digests.same(digest, other)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds the directory, because the system's message for a failed write contains no file name. For a full disk, adds
     * the remedy.
     */
    private IOException withRemedy(final IOException e) {
        final String remedy = SystemError.isDiskFull(e)
                ? ". Free room: venation store rm ROOT, then venation store sweep, both with --store " + directory
                : "";
        return new IOException(directory + ": " + e.getMessage() + remedy, e);
    }

    /** Adds frames that are already written to the store. Only the force can fail. */
    private void add(final int count) {
        journal.appendMark();
        for (int i = 0; i < count; i++) {
            final long slot = allocator.slot(i);
            final long receipt = batch.receipt(i);
            segments.describe(slot, receipt);
            journal.appendPut(slot, receipt);
            table.add(slot);
        }
        journal.publish();
        journal.forceIfSync();
    }
}
