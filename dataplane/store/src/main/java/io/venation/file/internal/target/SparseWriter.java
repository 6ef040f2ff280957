package io.venation.file.internal.target;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes buffers to a new file with few system calls. Pages of zeros become holes. One thread at a time; allocates nothing. */
public final class SparseWriter {
    private static final int PAGE_LENGTH = 4_096;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(PAGE_LENGTH).asReadOnlyBuffer();

    private final FileChannel channel;
    private final ByteBuffer zeros = ZEROS.duplicate();
    private final ByteBuffer[] run = new ByteBuffer[64];
    private int runCount;
    private long runPosition;
    private long channelPosition;
    private long fileLength;

    public SparseWriter(final FileChannel channel) {
        this.channel = channel;
    }

    /** Adds the remaining bytes of a buffer. Up to 64 buffers with adjacent positions can wait for one {@link #flush}. */
    public void add(final ByteBuffer bytes, final long position) throws IOException {
        final int start = bytes.position();
        final int end = bytes.limit();
        int dataStart = start;
        for (int from = start; from < end; ) {
            final int to = Math.min(end, from + PAGE_LENGTH - (int) ((position + from - start) % PAGE_LENGTH));
            if (bytes.limit(to).position(from).mismatch(zeros.limit(to - from).position(0)) < 0) {
                append(bytes.limit(from).position(dataStart), position + dataStart - start);
                flush();
                dataStart = to;
            }
            from = to;
        }
        append(bytes.limit(end).position(dataStart), position + dataStart - start);
    }

    private void append(final ByteBuffer data, final long position) {
        if (data.hasRemaining()) {
            if (runCount == 0) {
                runPosition = position;
            }
            run[runCount++] = data;
        }
    }

    public void flush() throws IOException {
        if (runCount == 0) {
            return;
        }
        if (channelPosition != runPosition) {
            channel.position(runPosition);
            channelPosition = runPosition;
        }
        final ByteBuffer last = run[runCount - 1];
        while (last.hasRemaining()) {
            channelPosition += channel.write(run, 0, runCount);
        }
        runCount = 0;
        fileLength = Math.max(fileLength, channelPosition);
    }

    /** Gives the file its length. */
    public void end(final long length) throws IOException {
        if (fileLength < length) {
            // The file ends with a hole. Writing a byte after the end and truncating sets the size without
            // allocating a block.
            final long past = (length + PAGE_LENGTH) / PAGE_LENGTH * PAGE_LENGTH;
            zeros.limit(1).position(0);
            channel.write(zeros, past);
            channel.truncate(length);
        }
    }
}
