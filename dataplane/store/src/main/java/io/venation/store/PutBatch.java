package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.C768Schedule;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.ReceiptFlyweight;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.internal.ReceiptRules;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Collects the new frames of one put and their receipts. The frames stay in the caller's memory until {@link #write}
 * writes them to a file.
 *
 * <p>One thread. Allocates nothing itself, as long as all puts come from the same GiB of memory; see
 * {@link MappedFrameStore}.
 */
final class PutBatch {
    private static final int WINDOW_LENGTH = 1 << 30;
    private static final int MIN_SAVING_PER_FRAME = LatticeFrame.LENGTH / 8;

    private final FrameKernels kernels;
    private final Suite suite;
    private final long receipts;
    private final long histograms;
    private final ReceiptFlyweight receipt = new ReceiptFlyweight();
    private final long[] frames = new long[FrameStore.MAX_COUNT];
    private final ByteBuffer[] windows = new ByteBuffer[FrameStore.MAX_COUNT];
    private final long[] windowAddresses = new long[FrameStore.MAX_COUNT];
    private int count;

    PutBatch(final FrameKernels kernels, final Suite suite, final Arena arena) {
        this.kernels = kernels;
        this.suite = suite;
        receipts = arena.allocate((long) FrameStore.MAX_COUNT * ReceiptLayout.LENGTH, Long.BYTES)
                .address();
        histograms = arena.allocate((long) FrameStore.MAX_COUNT * FrameKernels.HISTOGRAM_LENGTH, Long.BYTES)
                .address();
    }

    /** Takes the frames of a mask with existing receipts. */
    void take(final long first, final long stride, final long mask, final long digests, final long givenReceipts) {
        count = 0;
        for (long rest = mask; rest != 0; rest &= rest - 1) {
            final int i = Long.numberOfTrailingZeros(rest);
            OffHeap.copy(givenReceipts + (long) i * ReceiptLayout.LENGTH, receipt(count), ReceiptLayout.LENGTH);
            add(first + i * stride, digests + (long) i * Digests.LENGTH);
        }
    }

    /** Returns whether all receipts of a mask have the suite of the store. */
    boolean hasSuite(final long givenReceipts, final long mask) {
        for (long rest = mask; rest != 0; rest &= rest - 1) {
            final long given = givenReceipts + (long) Long.numberOfTrailingZeros(rest) * ReceiptLayout.LENGTH;
            if (receipt.wrap(given).suite() != suite.toByte()) {
                return false;
            }
        }
        return true;
    }

    /** Gives the same result as {@link #seal}, but takes the R96 digests from verified receipts with the suite of the store. */
    void renumber(
            final long first,
            final long stride,
            final long mask,
            final long digests,
            final long givenReceipts,
            final long sequence) {
        take(first, stride, mask, digests, givenReceipts);
        for (int i = 0; i < count; i++) {
            writeFields(i, sequence);
        }
    }

    /** Writes all fields of a receipt except the two digests. */
    private void writeFields(final int index, final long firstSequence) {
        ReceiptRules.write(
                receipt.wrap(receipt(index)),
                suite.toByte(),
                (firstSequence + index) % (C768Schedule.MAX_COUNTER + 1),
                LatticeFrame.LENGTH);
    }

    /** Takes the frames of a mask and creates their receipts. The first one gets the given sequence. */
    void seal(final long first, final long stride, final long mask, final long digests, final long sequence) {
        count = 0;
        for (long rest = mask; rest != 0; ) {
            final int from = Long.numberOfTrailingZeros(rest);
            final int run = Long.numberOfTrailingZeros(~(rest >>> from));
            kernels.r96Histograms(
                    suite.rule(),
                    first + from * stride,
                    stride,
                    run,
                    histograms + (long) count * FrameKernels.HISTOGRAM_LENGTH);
            for (int i = from; i < from + run; i++) {
                writeFields(count, sequence);
                add(first + i * stride, digests + (long) i * Digests.LENGTH);
            }
            rest &= ~(-1L >>> Long.SIZE - run << from);
        }
        kernels.sha3(
                histograms,
                FrameKernels.HISTOGRAM_LENGTH,
                FrameKernels.HISTOGRAM_LENGTH,
                count,
                receipts + ReceiptLayout.R96_DIGEST_OFFSET,
                ReceiptLayout.LENGTH);
    }

    private void add(final long frame, final long digest) {
        Digests.copy(digest, receipt(count) + ReceiptLayout.DIGEST_OFFSET);
        frames[count++] = frame;
    }

    int count() {
        return count;
    }

    /** Returns the absolute address of a frame's receipt, which contains the frame's digest. */
    long receipt(final int index) {
        return receipts + (long) index * ReceiptLayout.LENGTH;
    }

    boolean isZero(final int index) {
        return OffHeap.isZero(frames[index], LatticeFrame.LENGTH);
    }

    /** Returns the length of a frame without the zero pages at its end. */
    int usedLength(final int index) {
        return SlotPages.usedLength(frames[index]);
    }

    /** Returns whether holes would save enough space in these frames. Each hole splits the write, which takes time. */
    boolean gainsFromHoles(final int from, final int to) {
        int neededLength = (to - from) * MIN_SAVING_PER_FRAME;
        for (int i = from; i < to && neededLength > 0; i++) {
            neededLength -= LatticeFrame.LENGTH - usedLength(i);
        }
        return neededLength <= 0;
    }

    /**
     * Writes frames one after another. Frames that are adjacent in memory are written together.
     *
     * @param lastLength bytes to write of the last frame, ≥ 0.
     */
    void write(final FileChannel channel, final long offset, final int from, final int to, final int lastLength)
            throws IOException {
        int buffers = 0;
        for (int i = from, end; i < to; i = end) {
            end = i + 1;
            while (end < to && frames[end] == frames[end - 1] + LatticeFrame.LENGTH) {
                end++;
            }
            final int length = (end - i - 1) * LatticeFrame.LENGTH + (end == to ? lastLength : LatticeFrame.LENGTH);
            if (length > 0) {
                window(buffers++, frames[i], length);
            }
        }
        if (buffers == 0) {
            return;
        }
        if (buffers == 1) {
            StoreFiles.write(channel, windows[0], offset);
            return;
        }
        channel.position(offset);
        while (windows[buffers - 1].hasRemaining()) {
            channel.write(windows, 0, buffers);
        }
    }

    private void window(final int index, final long address, final int length) {
        long base = windowAddresses[index];
        if (windows[index] == null || address < base || address + length > base + WINDOW_LENGTH) {
            base = address & -(WINDOW_LENGTH / 2L);
            windows[index] = OffHeap.buffer(base, WINDOW_LENGTH);
            windowAddresses[index] = base;
        }
        final int position = (int) (address - base);
        windows[index].limit(position + length).position(position);
    }
}
