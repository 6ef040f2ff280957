package io.venation.message.internal;

import io.venation.internal.DirectMemory;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Holds direct memory that grows with the longest block or message. One thread at a time. */
final class MessageBuffer {
    private static final int LEAST_LENGTH = 4_096;

    final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);

    /** Makes room for a length. Only the first {@code keptLength} bytes survive that. */
    void reserve(final int length, final int keptLength) {
        if (length > bytes.capacity()) {
            final int capacity =
                    (int) Math.min(Integer.MAX_VALUE - 8, (long) length + Math.max(LEAST_LENGTH, length / 2));
            final ByteBuffer larger = ByteBuffer.allocateDirect(capacity);
            if (keptLength > 0) {
                larger.put(0, bytes.byteBuffer(), 0, keptLength);
            }
            free();
            bytes.wrap(larger);
        }
    }

    void free() {
        DirectMemory.free(bytes);
    }
}
