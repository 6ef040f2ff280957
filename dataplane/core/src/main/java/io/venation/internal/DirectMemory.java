package io.venation.internal;

import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** Allocates direct buffers that their owner can free at once. The garbage collector frees the others. Any thread. */
public final class DirectMemory {
    private DirectMemory() {}

    /** Returns zeroed memory that starts at a cache line. Agrona's aligned buffers are slices, which cannot be freed. */
    public static UnsafeBuffer allocate(final int capacity) {
        JdkAccess.requireForAgrona();
        final ByteBuffer bytes = ByteBuffer.allocateDirect(capacity + BitUtil.CACHE_LINE_LENGTH);
        return new UnsafeBuffer(bytes, (int) -BufferUtil.address(bytes) & (BitUtil.CACHE_LINE_LENGTH - 1), capacity);
    }

    /** Frees a buffer and empties it, so that a late access fails its bounds check. Idempotent. */
    public static void free(final UnsafeBuffer buffer) {
        BufferUtil.free(buffer);
        buffer.wrap(0, 0);
    }
}
