package io.venation.file.internal.source;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Computes 64 bits over the first bytes of a file, to compare two reads of it. Two CRCs with different polynomials are
 * enough, because a writer that could forge them already decides the contents of the copy. One thread.
 */
public final class PrefixChecksum {
    private static final ThreadLocal<ByteBuffer> BUFFERS =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(256 * 1024));

    private final CRC32 high = new CRC32();
    private final CRC32C low = new CRC32C();
    private long position;

    /** Adds and consumes the remaining bytes of a buffer. */
    public void add(final ByteBuffer bytes) {
        final int start = bytes.position();
        position += bytes.remaining();
        high.update(bytes);
        low.update(bytes.position(start));
    }

    /** Adds the next part of a file, and returns whether the checksum now covers {@code length} bytes. */
    public boolean readSome(final FileChannel file, final long length) throws IOException {
        final ByteBuffer buffer = BUFFERS.get();
        buffer.clear().limit((int) Math.min(buffer.capacity(), length - position));
        if (file.read(buffer, position) < 0) {
            throw new FileChanged();
        }
        add(buffer.flip());
        return position == length;
    }

    /** Returns the checksum, and starts a new one. */
    public long reset() {
        final long value = (high.getValue() << Integer.SIZE) | low.getValue();
        high.reset();
        low.reset();
        position = 0;
        return value;
    }
}
