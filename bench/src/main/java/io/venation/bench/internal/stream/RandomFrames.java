package io.venation.bench.internal.stream;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.frame.LatticeFrame;
import java.util.SplittableRandom;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Fills frames with random bytes for a sender, and reads or compares them for a receiver. */
public final class RandomFrames {
    /** 16 frames are 192 KiB, so the source stays in the second-level cache of a core. */
    private static final int FRAMES = 16;

    private static final int CACHE_LINE_LENGTH = 64;

    private final UnsafeBuffer frames =
            new UnsafeBuffer(BufferUtil.allocateDirectAligned(FRAMES * LatticeFrame.LENGTH, CACHE_LINE_LENGTH));
    private final long[] sums = new long[FRAMES];
    private int next;
    /** Stores the result of {@link #read}, so that the JIT compiler cannot remove the reads. */
    private long sum;

    public RandomFrames() {
        final SplittableRandom random = new SplittableRandom(12_288);
        for (int i = 0; i < frames.capacity(); i += Long.BYTES) {
            frames.putLong(i, random.nextLong());
        }
        for (int i = 0; i < FRAMES; i++) {
            sums[i] = sum(frames, i * LatticeFrame.LENGTH, LatticeFrame.LENGTH);
        }
    }

    /** Copies the next frame into a buffer. */
    public void fill(final MutableDirectBuffer buffer, final int offset) {
        buffer.putBytes(offset, frames, next * LatticeFrame.LENGTH, LatticeFrame.LENGTH);
        next = (next + 1) % FRAMES;
    }

    /** Reads one word of each cache line. */
    void read(final DirectBuffer buffer, final int offset, final int length) {
        sum += sum(buffer, offset, length);
    }

    /** Reads one word of each cache line and checks that the frame is the next one in the order of {@link #fill}. */
    void readNext(final DirectBuffer buffer, final int offset) {
        if (sum(buffer, offset, LatticeFrame.LENGTH) != sums[next]) {
            throw new CommandFailure("a received frame differs from the sent frame");
        }
        next = (next + 1) % FRAMES;
    }

    private static long sum(final DirectBuffer buffer, final int offset, final int length) {
        long sum = 0;
        for (int i = 0; i < length; i += CACHE_LINE_LENGTH) {
            sum += buffer.getLong(offset + i);
        }
        return sum;
    }
}
