package io.venation.internal;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Direct memory that exists from its first use until {@link #trim}, or until this object is unreachable. A use after a trim allocates it again.
 * One thread at a time.
 */
public final class WorkMemory {
    private final int length;
    private UnsafeBuffer buffer;

    public WorkMemory(final int length) {
        this.length = length;
    }

    /** Returns the address, which starts a cache line. */
    public long address() {
        if (buffer == null) {
            buffer = DirectMemory.allocate(length);
        }
        return buffer.addressOffset();
    }

    public void trim() {
        if (buffer != null) {
            DirectMemory.free(buffer);
            buffer = null;
        }
    }
}
