package io.venation.journal.internal;

import io.venation.frame.internal.OffHeap;
import java.nio.ByteBuffer;
import org.agrona.UnsafeApi;

/** Allocates native memory at its first use. It does not clear the memory, so only the pages in use become resident. One thread. */
public final class LazyMemory {
    private static final int ALIGNMENT = 64;

    private final int length;
    private long allocation;
    private long address;
    private ByteBuffer bytes;

    public LazyMemory(final int length) {
        this.length = length;
    }

    /** Returns the address, which stays the same until {@link #free}. */
    public long address() {
        allocate();
        return address;
    }

    /** Returns a buffer over the memory, with position 0 and a limit. */
    public ByteBuffer bytes(final int limit) {
        allocate();
        return bytes.clear().limit(limit);
    }

    private void allocate() {
        if (bytes == null) {
            allocation = UnsafeApi.allocateMemory((long) length + ALIGNMENT);
            address = (allocation + ALIGNMENT - 1) & -ALIGNMENT;
            bytes = OffHeap.buffer(address, length);
        }
    }

    public void free() {
        if (bytes != null) {
            bytes = null;
            UnsafeApi.freeMemory(allocation);
        }
    }
}
