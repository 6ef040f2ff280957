package io.venation.journal.internal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Implements format 1: whole sealed frames follow the header page. */
public final class PaddedSegment extends JournalSegment {
    private volatile long appendedLength = SegmentHeader.PAGE_LENGTH;

    PaddedSegment(final Path path, final FileChannel channel, final long first, final SegmentHeader stream) {
        super(path, channel, first, stream);
    }

    /** Returns the bytes of a segment with so many frames. */
    public static long length(final long frameCount) {
        return SegmentHeader.PAGE_LENGTH + frameCount * SealedFrameLayout.LENGTH;
    }

    private long offset(final long sequence) {
        return length(sequence - first);
    }

    @Override
    long appendedLength() {
        return appendedLength;
    }

    @Override
    public int read(final long sequence, final int count, final long address, final long stride) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            return scatter(frames(scratch, address, stride, count), offset(sequence)) / SealedFrameLayout.LENGTH;
        }
    }

    private static MemoryRanges frames(final Scratch scratch, final long address, final long stride, final int count) {
        final MemoryRanges frames = scratch.ranges.clear();
        for (int i = 0; i < count; i++) {
            frames.add(address + i * stride, SealedFrameLayout.LENGTH);
        }
        return frames;
    }

    @Override
    public boolean readReceipts(final long sequence, final int count, final LazyMemory target) throws IOException {
        for (int i = 0; i < count; i++) {
            final ByteBuffer receipt =
                    target.bytes((i + 1) * ReceiptLayout.LENGTH).position(i * ReceiptLayout.LENGTH);
            if (StoreFiles.read(channel, receipt, offset(sequence + i) + SealedFrameLayout.RECEIPT_OFFSET)
                    < ReceiptLayout.LENGTH) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long end() throws IOException {
        return Math.min(limit, first + (channel.size() - SegmentHeader.PAGE_LENGTH) / SealedFrameLayout.LENGTH);
    }

    @Override
    public void truncate(final long sequence) throws IOException {
        channel.truncate(offset(sequence));
        appendedLength = offset(sequence);
    }

    @Override
    public void append(final long sequence, final long address, final long stride, final int count) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            gather(frames(scratch, address, stride, count), offset(sequence));
            appendedLength = offset(sequence + count);
        }
    }

    @Override
    public void rewrite(final long from, final long end) throws IOException {
        StoreFiles.rewrite(channel, offset(from), offset(end) - offset(from));
    }
}
