package io.venation.transfer;

import io.venation.frame.internal.OffHeap;
import io.venation.hashing.Blake3;
import io.venation.hashing.FrameKernels;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Computes the hash of a file from the digests of its frames: {@code BLAKE3(length u64 ‖ digests in order)}. The data
 * is not read again. One thread; allocates nothing after construction.
 */
final class FileHash {
    private static final int LIMIT = 64;

    private final Blake3 hasher;
    private final byte[] scratch = new byte[LIMIT * FrameKernels.DIGEST_LENGTH];

    FileHash(final FrameKernels kernels) {
        hasher = Blake3.hasher(kernels);
    }

    void begin(final long length) {
        new UnsafeBuffer(scratch).putLong(0, length, java.nio.ByteOrder.LITTLE_ENDIAN);
        hasher.reset();
        hasher.update(scratch, 0, Long.BYTES);
    }

    /**
     * Adds digests.
     *
     * @param address of the first digest.
     * @param stride  bytes from one digest to the next.
     * @param count   0..64.
     */
    void add(final long address, final long stride, final int count) {
        for (int i = 0; i < count; i++) {
            OffHeap.get(address + i * stride, scratch, i * FrameKernels.DIGEST_LENGTH, FrameKernels.DIGEST_LENGTH);
        }
        hasher.update(scratch, 0, count * FrameKernels.DIGEST_LENGTH);
    }

    void end(final byte[] hash) {
        hasher.digest(hash, 0, FrameKernels.DIGEST_LENGTH);
    }
}
