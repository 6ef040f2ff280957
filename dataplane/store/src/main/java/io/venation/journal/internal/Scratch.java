package io.venation.journal.internal;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.internal.ReceiptIds;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.agrona.BufferUtil;

/**
 * Lends the memory for one read or write of a segment. All journals of a process share it, so an idle one holds none. Any thread.
 * Allocates only if more threads need memory at once than ever before.
 */
final class Scratch implements AutoCloseable {
    private static final ArrayDeque<Scratch> FREE = new ArrayDeque<>();

    /** Has room for a batch of frames. */
    final ByteBuffer data = ByteBuffer.allocateDirect(MemoryRanges.LIMIT * SealedFrameLayout.LENGTH);

    final long dataAddress = BufferUtil.address(data);
    final MemoryRanges ranges = new MemoryRanges(data);
    /** Has room for the entries of a batch of receipts. */
    final ByteBuffer entries = ByteBuffer.allocateDirect(ReceiptIds.MAX_COUNT * FrameEntry.LENGTH);

    private final long entriesAddress = BufferUtil.address(entries);
    private final FrameEntry entry = new FrameEntry();

    private Scratch() {}

    static Scratch borrow() {
        synchronized (FREE) {
            return FREE.isEmpty() ? new Scratch() : FREE.pop();
        }
    }

    /** Returns one of the {@link #entries}, the first of which belongs to a sequence. It is valid until the next call. */
    FrameEntry entry(final long firstSequence, final int index) {
        return entry.wrap(entriesAddress + (long) index * FrameEntry.LENGTH, firstSequence + index);
    }

    @Override
    public void close() {
        synchronized (FREE) {
            FREE.push(this);
        }
    }
}
