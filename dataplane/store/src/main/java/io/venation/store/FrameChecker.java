package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.store.internal.Digests;
import io.venation.store.internal.FrameHashing;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.agrona.BufferUtil;

/** Reads the frames of consecutive slots into its own memory and hashes them there. One thread, that of the kernels. */
final class FrameChecker implements AutoCloseable {
    /** The maximum number of slots per call. */
    static final int MAX_COUNT = FrameStore.MAX_COUNT;

    private final FrameKernels kernels;
    private final DigestAlgorithm digestAlgorithm;
    private final ByteBuffer allocated =
            ByteBuffer.allocateDirect(MAX_COUNT * (LatticeFrame.LENGTH + Digests.LENGTH) + StoreFileLayout.PAGE_LENGTH);
    private final ByteBuffer memory = allocated.alignedSlice(StoreFileLayout.PAGE_LENGTH);
    private final long frames = MemorySegment.ofBuffer(memory).address();
    private final long digests = frames + (long) MAX_COUNT * LatticeFrame.LENGTH;

    FrameChecker(final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this.kernels = kernels;
        this.digestAlgorithm = digestAlgorithm;
    }

    /**
     * Reads and hashes frames. {@link #digest} then returns their digests.
     *
     * @param slot  first slot within the segment.
     * @param count slots, 1..64.
     * @return the number of frames that were read. It is lower than {@code count} if the file was truncated.
     */
    int hash(final Segment segment, final int slot, final int count) throws IOException {
        memory.clear().limit(count * LatticeFrame.LENGTH);
        final int read = segment.readFrames(slot, memory) / LatticeFrame.LENGTH;
        FrameHashing.hash(kernels, digestAlgorithm, frames, LatticeFrame.LENGTH, read, digests);
        return read;
    }

    /** Returns the absolute address of a frame's copy from the last call. */
    long frame(final int index) {
        return frames + (long) index * LatticeFrame.LENGTH;
    }

    /** Returns the absolute address of a frame's computed digest from the last call. */
    long digest(final int index) {
        return digests + (long) index * Digests.LENGTH;
    }

    @Override
    public void close() {
        BufferUtil.free(allocated);
    }
}
