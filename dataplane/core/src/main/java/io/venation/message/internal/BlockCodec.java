package io.venation.message.internal;

import java.nio.ByteBuffer;

/** Compresses the entries of blocks with Zstandard. The buffers are direct, and the offsets ignore their positions. One thread at a time. */
public interface BlockCodec {
    /** Returns the capacity that {@link #compress} needs for so many bytes. */
    int bound(int length);

    /** Returns the length of the result. */
    int compress(ByteBuffer from, int fromOffset, int length, ByteBuffer to, int toOffset, int level);

    /** Writes at most {@code capacity} bytes from index 0 on. Returns their number; or -1 if the input is malformed, or needs more. */
    int decompress(ByteBuffer from, int fromOffset, int length, ByteBuffer to, int capacity);

    /** Frees the memory. Idempotent. */
    void close();
}
