package io.venation.tree;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.store.FrameStore;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Counts the frames read and put, and fails a test that reads without end. Like a remote store, it uses the same memory for all frames that
 * are read.
 */
final class CountingStore implements FrameStore {
    private final FrameStore store;
    private final long limit;
    private long readCount;
    private long putCount;
    private final MemorySegment memory = Arena.ofAuto().allocate(LatticeFrame.LENGTH, 64);

    CountingStore(final FrameStore store, final long limit) {
        this.store = store;
        this.limit = limit;
    }

    @Override
    public long get(final long key) {
        if (++readCount > limit) {
            throw new AssertionError("more than " + limit + " frames were read");
        }
        final long found = store.get(key);
        if (found == NOT_FOUND) {
            return NOT_FOUND;
        }
        OffHeap.copy(found, memory.address(), LatticeFrame.LENGTH);
        return memory.address();
    }

    @Override
    public boolean keepsFrames() {
        return false;
    }

    @Override
    public long put(final long frames, final long stride, final int count, final long keys) {
        putCount += count;
        return store.put(frames, stride, count, keys);
    }

    @Override
    public boolean contains(final long key) {
        return store.contains(key);
    }

    @Override
    public long frameCount() {
        return store.frameCount();
    }

    /** Returns the number of frames read since the last call. */
    long takeReads() {
        final long taken = readCount;
        readCount = 0;
        return taken;
    }

    /** Returns the number of frames put, including those that were already in the store. */
    long putCount() {
        return putCount;
    }

    @Override
    public void close() {}
}
