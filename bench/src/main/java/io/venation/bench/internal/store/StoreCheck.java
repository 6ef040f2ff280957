package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Check;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.store.FrameSource;
import io.venation.store.FrameStore;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Checks that a storage returns the stored frames. It also verifies frames from libraries that leave verification to
 * the reader.
 */
final class StoreCheck {
    static final int MAX_COUNT = FrameStore.MAX_COUNT;

    private final StoreFrames frames;
    private final FrameKernels kernels;
    private final MemorySegment computed =
            Arena.ofAuto().allocate((long) MAX_COUNT * StoreFrames.KEY_LENGTH, Long.BYTES);
    private final long[] found = new long[MAX_COUNT];

    StoreCheck(final StoreFrames frames, final FrameKernels kernels) {
        this.frames = frames;
        this.kernels = kernels;
    }

    /**
     * Finds frames and hashes them with the kernels of the store. One call hashes all frames that have equal distances.
     */
    boolean getVerified(final FrameKeeper keeper, final int first, final int count) {
        for (int i = 0; i < count; i++) {
            found[i] = keeper.get(first + i, i);
        }
        for (int from = 0, to; from < count; from = to) {
            final long stride = from + 1 < count && found[from + 1] - found[from] >= LatticeFrame.LENGTH
                    ? found[from + 1] - found[from]
                    : LatticeFrame.LENGTH;
            to = from + 1;
            while (to < count && found[to] - found[to - 1] == stride) {
                to++;
            }
            kernels.digests(
                    DigestAlgorithm.BLAKE3, found[from], stride, to - from, computed.address(), StoreFrames.KEY_LENGTH);
            if (!isEqual(computed.address(), frames.key(first + from), (long) (to - from) * StoreFrames.KEY_LENGTH)) {
                return false;
            }
        }
        return true;
    }

    /** Compares memory. The length must be a multiple of 8 bytes. */
    static boolean isEqual(final long address, final long other, final long length) {
        for (long i = 0; i < length; i += Long.BYTES) {
            if (OffHeap.getU64(address + i) != OffHeap.getU64(other + i)) {
                return false;
            }
        }
        return true;
    }

    /** Compares the first 8 bytes of a frame. */
    static void sameStart(final long frame, final long expected) {
        Check.that(
                frame != FrameSource.NOT_FOUND && OffHeap.getU64(frame) == OffHeap.getU64(expected),
                "a stored frame is missing or different");
    }
}
