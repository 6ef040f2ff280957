package io.venation.bench.internal.survey;

import io.venation.bench.internal.stream.FrameWay;
import io.venation.frame.LatticeFrame;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures the bandwidth of the memory as one core sees it. The sending thread copies frames between two areas that no cache
 * holds. The receiving thread only counts them, because it can share its core with a media driver. One instance serves all rounds.
 */
final class CopyWay implements FrameWay {
    private static final int BATCH = 16;
    private static final long STEP = (long) BATCH * LatticeFrame.LENGTH;
    /** 201 MB. */
    private static final long LENGTH = 1_024 * STEP;

    private final MemorySegment source = Arena.ofAuto().allocate(LENGTH, 64).fill((byte) 1);
    private final MemorySegment target = Arena.ofAuto().allocate(LENGTH, 64);
    private final AtomicInteger copied = new AtomicInteger();
    private long offset;

    @Override
    public int send() {
        MemorySegment.copy(source, offset, target, offset, STEP);
        offset = (offset + STEP) % LENGTH;
        copied.addAndGet(BATCH);
        return BATCH;
    }

    @Override
    public int receive() {
        return copied.get() == 0 ? 0 : copied.getAndSet(0);
    }

    @Override
    public void close() {}
}
