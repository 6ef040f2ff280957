package io.venation.bench.internal.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.internal.FrameSealer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/** Random frames in memory, all different, with their digests, their receipts and a random order for reads. */
final class StoreFrames implements AutoCloseable {
    static final int KEY_LENGTH = FrameKernels.DIGEST_LENGTH;
    /** All frames must fit into one {@link ByteBuffer}. */
    static final int MAX_COUNT = Integer.MAX_VALUE / LatticeFrame.LENGTH;

    private static final int CACHE_LINE_LENGTH = 64;

    private final Arena arena = Arena.ofShared();
    private final int count;
    private final MemorySegment frames;
    private final MemorySegment keys;
    private final MemorySegment receipts;
    private final int[] order;

    StoreFrames(final int count, final FrameKernels kernels) {
        this.count = count;
        frames = arena.allocate((long) count * LatticeFrame.LENGTH, CACHE_LINE_LENGTH);
        keys = arena.allocate((long) count * KEY_LENGTH, Long.BYTES);
        receipts = arena.allocate((long) count * ReceiptLayout.LENGTH, Long.BYTES);
        final SplittableRandom random = new SplittableRandom(12_288);
        for (long i = 0; i < frames.byteSize(); i += Long.BYTES) {
            frames.set(ValueLayout.JAVA_LONG_UNALIGNED, i, random.nextLong());
        }
        order = new int[count];
        Arrays.setAll(order, i -> i);
        for (int i = count - 1; i > 0; i--) {
            final int other = random.nextInt(i + 1);
            final int moved = order[i];
            order[i] = order[other];
            order[other] = moved;
        }
        seal(new FrameSealer(kernels, Suite.DEFAULT, false));
    }

    private void seal(final FrameSealer sealer) {
        final int[] lengths = {LatticeFrame.LENGTH};
        try (Arena confined = Arena.ofConfined()) {
            final long sealed =
                    confined.allocate(SealedFrameLayout.LENGTH, Long.BYTES).address();
            for (int i = 0; i < count; i++) {
                OffHeap.copy(frame(i), sealed + SealedFrameLayout.FRAME_OFFSET, LatticeFrame.LENGTH);
                sealer.seal(sealed, SealedFrameLayout.LENGTH, 1, i, lengths);
                OffHeap.copy(sealed + SealedFrameLayout.RECEIPT_OFFSET, receipt(i), ReceiptLayout.LENGTH);
                OffHeap.copy(receipt(i) + ReceiptLayout.DIGEST_OFFSET, key(i), KEY_LENGTH);
            }
        }
    }

    int count() {
        return count;
    }

    long frame(final int index) {
        return frames.address() + (long) index * LatticeFrame.LENGTH;
    }

    long key(final int index) {
        return keys.address() + (long) index * KEY_LENGTH;
    }

    long receipt(final int index) {
        return receipts.address() + (long) index * ReceiptLayout.LENGTH;
    }

    /** Returns the number of the frame to read at a step. Each frame has its turn once, in random order. */
    int at(final int step) {
        return order[step];
    }

    /** Returns all frames as a buffer, for libraries that need one. */
    ByteBuffer frameBuffer() {
        return frames.asByteBuffer();
    }

    /** Returns all digests as a buffer, for libraries that need one. */
    ByteBuffer keyBuffer() {
        return keys.asByteBuffer();
    }

    @Override
    public void close() {
        arena.close();
    }
}
