package io.venation.bench;

import io.venation.frame.LatticeFrame;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Measures the bandwidth of the memory as one core sees it. The receiving thread copies frames between two areas that no cache
 * holds. The sending thread is idle. One instance serves all rounds.
 */
final class CopyWay implements FrameWay {
    private static final int BATCH = 16;
    private static final long STEP = (long) BATCH * LatticeFrame.LENGTH;
    /** 201 MB. */
    private static final long LENGTH = 1_024 * STEP;

    private final MemorySegment source = Arena.ofAuto().allocate(LENGTH, 64).fill((byte) 1);
    private final MemorySegment target = Arena.ofAuto().allocate(LENGTH, 64);
    private long offset;

    @Override
    public int send() {
        return 0;
    }

    @Override
    public int receive() {
        MemorySegment.copy(source, offset, target, offset, STEP);
        offset = (offset + STEP) % LENGTH;
        return BATCH;
    }

    @Override
    public void close() {}
}
