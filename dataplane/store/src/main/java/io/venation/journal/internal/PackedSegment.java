package io.venation.journal.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Implements format 2: a table with a {@link FrameEntry} for each frame, and then the payloads. Each entry locates its own payload,
 * so damage to one frame hides no other. The unused part of the table is a hole in the file.
 *
 * <p>While it is the last segment, the table and the payloads can continue with {@linkplain ZeroedSpace zeroes}. The monitor of this object
 * keeps them away from the appends.
 */
final class PackedSegment extends JournalSegment {
    private static final long UNKNOWN = -1;

    private final Suite suite;
    private final long payloadsOffset;
    /** Offset of the next payload. */
    private volatile long appendOffset;
    /** Sequence of the next frame. */
    private volatile long appendSequence;
    /** Offset after the zeroes that follow the payloads, or 0. */
    private volatile long zeroedOffset;
    /** The same in the table. */
    private long zeroedTableOffset;
    /** Sequence of the first frame that this object has appended. */
    private volatile long firstAppended = Long.MAX_VALUE;

    PackedSegment(final Path path, final FileChannel channel, final long first, final SegmentHeader stream) {
        super(path, channel, first, stream);
        suite = stream.suite();
        payloadsOffset = entryOffset(limit);
        appendOffset = payloadsOffset;
    }

    private long entryOffset(final long sequence) {
        return FrameEntry.offset(sequence - first);
    }

    @Override
    long appendedLength() {
        final long offset = Math.max(appendOffset, zeroedOffset);
        return offset == payloadsOffset ? SegmentHeader.PAGE_LENGTH : offset;
    }

    @Override
    public long payloadBytes() {
        return appendOffset - payloadsOffset;
    }

    @Override
    public boolean zeroAhead(final ZeroedSpace space) throws IOException {
        final long next = appendSequence;
        final long offset = appendOffset;
        if (offset == payloadsOffset
                || next <= first
                || next == limit
                || !space.isDue((zeroedTableOffset - entryOffset(next)) / FrameEntry.LENGTH, zeroedOffset - offset)) {
            return false;
        }
        final long frameCount = Math.min(space.frameCount(), limit - next);
        final long end = pageEnd(offset + space.payloadBytes(frameCount));
        final long tableEnd = Math.min(pageEnd(entryOffset(next + frameCount)), payloadsOffset);
        if (end <= zeroedOffset && tableEnd <= zeroedTableOffset) {
            return false;
        }
        try (Scratch scratch = Scratch.borrow()) {
            OffHeap.zero(scratch.dataAddress, SegmentHeader.PAGE_LENGTH);
            boolean hasWritten = true;
            while (hasWritten) {
                hasWritten = zeroNextPage(scratch.data, end, tableEnd);
            }
        }
        return true;
    }

    private static long pageEnd(final long offset) {
        return Math.ceilDiv(offset, SegmentHeader.PAGE_LENGTH) * SegmentHeader.PAGE_LENGTH;
    }

    /** Writes single pages, so that an append waits for only one, and the system forces each page on its own later. */
    private synchronized boolean zeroNextPage(final ByteBuffer zeroes, final long end, final long tableEnd)
            throws IOException {
        final long offset = Math.max(zeroedOffset, appendOffset);
        final long tableOffset = Math.max(zeroedTableOffset, entryOffset(appendSequence));
        try {
            if (offset < end) {
                zeroedOffset = zero(zeroes, offset, end);
            } else if (tableOffset < tableEnd) {
                zeroedTableOffset = zero(zeroes, tableOffset, tableEnd);
            }
        } catch (final IOException e) {
            cutZeroes(); // other files may need the space
            throw e;
        }
        return offset < end || tableOffset < tableEnd;
    }

    private long zero(final ByteBuffer zeroes, final long offset, final long end) throws IOException {
        final long next = Math.min(end, pageEnd(offset + 1));
        StoreFiles.write(channel, zeroes.clear().limit((int) (next - offset)), offset);
        return next;
    }

    @Override
    public synchronized boolean trim() throws IOException {
        if (zeroedOffset <= appendOffset
                || channel.size() != zeroedOffset) { // the rest would belong to another process
            return false;
        }
        cutZeroes();
        return true;
    }

    private void cutZeroes() throws IOException {
        zeroedOffset = 0;
        channel.truncate(appendOffset);
    }

    @Override
    boolean hasEntries(final long from, final long end) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            for (long next = Math.max(from, firstAppended); next < end; next += ReceiptIds.MAX_COUNT) {
                final int count = (int) Math.min(ReceiptIds.MAX_COUNT, end - next);
                if (readEntries(scratch, next, count) < count) {
                    return false;
                }
                for (int i = 0; i < count; i++) {
                    if (scratch.entry(next, i).isBlank()) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Reads adjacent entries. Returns how many of them the file contains. */
    private int readEntries(final Scratch scratch, final long sequence, final int count) throws IOException {
        return StoreFiles.read(channel, scratch.entries.clear().limit(count * FrameEntry.LENGTH), entryOffset(sequence))
                / FrameEntry.LENGTH;
    }

    /** A blank entry before a used one is damage. After the last used one, it stands for no frame. */
    private boolean isMissing(final FrameEntry entry, final long sequence) throws IOException {
        return entry.isBlank() && sequence >= end();
    }

    @Override
    public int read(final long sequence, final int count, final long address, final long stride) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            final int entryCount = readEntries(scratch, sequence, count);
            final FrameEntry entry = scratch.entry(sequence, 0);
            if (entryCount == 0 || isMissing(entry, sequence)) {
                return 0;
            }
            if (!entry.isIntact()) {
                entry.restoreDamaged(address, suite);
                return 1;
            }
            return readAdjacent(scratch, sequence, entryCount, address, stride);
        }
    }

    /** Reads the payload of the first entry and those that follow it in the file, with one system call. */
    private int readAdjacent(
            final Scratch scratch, final long sequence, final int entryCount, final long address, final long stride)
            throws IOException {
        final long start = scratch.entry(sequence, 0).payloadOffset();
        final MemoryRanges payloads = scratch.ranges.clear();
        int count = 0;
        for (; count < entryCount; count++) {
            final FrameEntry entry = scratch.entry(sequence, count);
            if (entry.payloadOffset() != start + payloads.length() || !entry.isIntact()) {
                break;
            }
            payloads.add(address + count * stride + SealedFrameLayout.FRAME_OFFSET, entry.payloadLength());
        }
        final int length = scatter(payloads, start);
        for (int i = 0; i < count; i++) {
            final FrameEntry entry = scratch.entry(sequence, i);
            if (entry.payloadEnd() > start + length) {
                return i;
            }
            entry.restoreFrame(address + i * stride, suite);
        }
        return count;
    }

    @Override
    public boolean readReceipts(final long sequence, final int count, final LazyMemory target) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            if (readEntries(scratch, sequence, count) < count
                    || isMissing(scratch.entry(sequence, count - 1), sequence + count - 1)) {
                return false;
            }
            for (int i = 0; i < count; i++) {
                scratch.entry(sequence, i).restoreReceipt(target.address() + (long) i * ReceiptLayout.LENGTH, suite);
            }
            return true;
        }
    }

    @Override
    public long end() throws IOException {
        final long fileEnd = Math.max(channel.size(), payloadsOffset); // empty payloads do not extend the file
        try (Scratch scratch = Scratch.borrow()) {
            for (long end = limit; end > first; end -= ReceiptIds.MAX_COUNT) {
                final long from = Math.max(first, end - ReceiptIds.MAX_COUNT);
                for (int i = readEntries(scratch, from, (int) (end - from)) - 1; i >= 0; i--) {
                    final FrameEntry entry = scratch.entry(from, i);
                    if (entry.isIntact() ? entry.payloadEnd() <= fileEnd : !entry.isBlank()) {
                        return from + i + 1;
                    }
                }
            }
        }
        return first;
    }

    /** Returns the offset that the entry of a frame records, or {@link #UNKNOWN}. */
    private long recordedOffset(final long sequence) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            final FrameEntry entry = intactEntry(scratch, sequence);
            return entry == null ? UNKNOWN : entry.payloadOffset();
        }
    }

    /** Returns the offset at which the payload of a frame belongs, or {@link #UNKNOWN} if two entries are damaged. */
    private long place(final long sequence) throws IOException {
        if (sequence == first) {
            return payloadsOffset;
        }
        try (Scratch scratch = Scratch.borrow()) {
            final FrameEntry previous = intactEntry(scratch, sequence - 1);
            if (previous != null) {
                return previous.payloadEnd();
            }
        }
        return recordedOffset(sequence);
    }

    private FrameEntry intactEntry(final Scratch scratch, final long sequence) throws IOException {
        final FrameEntry entry = scratch.entry(sequence, 0);
        return sequence < limit && readEntries(scratch, sequence, 1) == 1 && entry.isIntact() ? entry : null;
    }

    @Override
    public void truncate(final long sequence) throws IOException {
        final long place = place(sequence);
        appendOffset = place == UNKNOWN ? channel.size() : place; // the last entries are damaged
        appendOffset = Math.max(payloadsOffset, appendOffset);
        channel.truncate(appendOffset == payloadsOffset ? entryOffset(sequence) : appendOffset);
        eraseEntries(sequence, limit);
    }

    /** Writes only to pages that contain data, because a full disk has no space for a hole. */
    private void eraseEntries(final long from, final long end) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            for (long offset = entryOffset(from); offset < entryOffset(end); ) {
                final long next = Math.min(
                        entryOffset(end), (offset / SegmentHeader.PAGE_LENGTH + 1) * SegmentHeader.PAGE_LENGTH);
                final int length = StoreFiles.read(channel, scratch.data.clear().limit((int) (next - offset)), offset);
                if (!OffHeap.isZero(scratch.dataAddress, length)) {
                    StoreFiles.writeZeroes(channel, offset, length);
                }
                offset = next;
            }
        }
    }

    @Override
    public synchronized void append(final long sequence, final long address, final long stride, final int count)
            throws IOException {
        try {
            final long offset = appendOffset;
            appendOffset = offset + write(sequence, address, stride, count, offset);
            appendSequence = sequence + count;
            firstAppended = Math.min(firstAppended, sequence);
        } catch (final IOException e) {
            try {
                eraseEntries(sequence, sequence + count); // a recovery must not find frames that were refused
            } catch (final IOException again) {
                e.addSuppressed(again);
                throw e;
            }
            if (!SystemError.isDiskFull(e) || !trim()) {
                throw e;
            }
            append(sequence, address, stride, count); // the table can need the space of the zeroes
        }
    }

    /** Writes the payloads at an offset, and then their entries. Returns the bytes of the payloads. */
    private int write(final long sequence, final long address, final long stride, final int count, final long offset)
            throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            final MemoryRanges payloads = scratch.ranges.clear();
            for (int i = 0; i < count; i++) {
                final long frame = address + i * stride;
                final FrameEntry entry = scratch.entry(sequence, i);
                entry.write(frame, offset + payloads.length());
                payloads.add(frame + SealedFrameLayout.FRAME_OFFSET, entry.payloadLength());
            }
            gather(payloads, offset);
            StoreFiles.write(channel, scratch.entries.clear().limit(count * FrameEntry.LENGTH), entryOffset(sequence));
            return payloads.length();
        }
    }

    @Override
    public void rewrite(final long from, final long end) throws IOException {
        if (from < end) {
            // Without an intact entry, the range extends to the start or the end of all payloads.
            final long start = Math.max(payloadsOffset, place(from));
            final long last = place(end);
            StoreFiles.rewrite(channel, start, Math.max(0, (last == UNKNOWN ? channel.size() : last) - start));
            StoreFiles.rewrite(channel, entryOffset(from), entryOffset(end) - entryOffset(from));
        }
    }
}
