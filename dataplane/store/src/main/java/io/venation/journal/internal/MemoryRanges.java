package io.venation.journal.internal;

import io.venation.frame.internal.SealedFrameLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.agrona.BufferUtil;
import org.agrona.UnsafeApi;

/**
 * Moves adjacent bytes of a file to or from several ranges of native memory, with one system call and without a copy.
 *
 * <p>A channel takes only buffers, and the JDK cannot wrap an address without an allocation. So this class changes the addresses of its
 * own buffers. One thread at a time. Allocates nothing after construction.
 */
public final class MemoryRanges {
    public static final int LIMIT = 16;

    private final ByteBuffer[] buffers = new ByteBuffer[LIMIT];
    private int count;
    private int length;

    /** Takes a direct buffer with room for a sealed frame. Its memory stays unused: its slices own none, so they may point elsewhere. */
    MemoryRanges(final ByteBuffer template) {
        for (int i = 0; i < buffers.length; i++) {
            buffers[i] = template.slice(0, SealedFrameLayout.LENGTH);
        }
    }

    MemoryRanges clear() {
        count = 0;
        length = 0;
        return this;
    }

    /** Adds one of up to {@link #LIMIT} ranges. Each has at most the length of a sealed frame. */
    void add(final long address, final int rangeLength) {
        final ByteBuffer buffer = buffers[count++].clear().limit(rangeLength);
        UnsafeApi.putLong(buffer, BufferUtil.BYTE_BUFFER_ADDRESS_FIELD_OFFSET, address);
        length += rangeLength;
    }

    /** Returns the bytes of all ranges. */
    int length() {
        return length;
    }

    /** Returns the only range, or null if there are several. */
    ByteBuffer sole() {
        return count == 1 ? buffers[0] : null;
    }

    /** Fills the ranges from the position of a channel. Returns the bytes, which are fewer if the file ends. */
    int read(final FileChannel channel) throws IOException {
        long done = 0;
        while (done < length) {
            final long part = channel.read(buffers, 0, count);
            if (part < 0) {
                break;
            }
            done += part;
        }
        return (int) done;
    }

    /** Writes all ranges at the position of a channel. */
    void write(final FileChannel channel) throws IOException {
        for (long done = 0; done < length; ) {
            done += channel.write(buffers, 0, count);
        }
    }
}
