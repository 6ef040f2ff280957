package io.venation.file.internal.source;

import io.venation.file.internal.SourceCalls;
import io.venation.store.internal.LibC;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;

/**
 * Starts to write the dirty pages of a source file. A write through a mapping changes the times of the file only if its page is clean.
 * So after this, equal times mean equal contents. One thread.
 */
public final class Writeback {
    /** The kernel would skip a page that became dirty again during an earlier write. */
    private static final int WAIT_BEFORE = 1;

    private static final int WRITE = 2;
    private static final long STEP_LENGTH = 64 << 20;

    private long position;
    private boolean hasFailed;

    public void reset() {
        position = 0;
        hasFailed = false;
    }

    /** Does a part of the work, and returns whether all is done. Descriptor and channel belong to the same file. */
    public boolean step(final int descriptor, final FileChannel channel, final long length) {
        if (position < length && !tryStart(descriptor)) {
            position = length;
            try {
                channel.force(false);
            } catch (final IOException _) {
                hasFailed = true;
            }
        }
        position += Math.min(STEP_LENGTH, length - position);
        return position == length;
    }

    private boolean tryStart(final int descriptor) {
        final byte[] place = SourceCalls.place(descriptor).getBytes(StandardCharsets.US_ASCII);
        final int file = LibC.call("open", place, LibC.O_CLOEXEC);
        if (file < 0) {
            return false;
        }
        final int result = LibC.call("sync_file_range", file, position, STEP_LENGTH, WAIT_BEFORE | WRITE);
        LibC.call("close", file);
        return result == 0;
    }

    /** Returns whether pages can still be dirty. */
    public boolean hasFailed() {
        return hasFailed;
    }
}
