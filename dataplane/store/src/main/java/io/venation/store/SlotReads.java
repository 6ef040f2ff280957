package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.agrona.CloseHelper;

/**
 * Reads frames from the segment files with {@code read}. Unlike a copy from the mapping, this causes no page faults, and the frames do not
 * become resident memory of the process.
 *
 * <p>One thread. The JDK's scattering read allocates about 48 bytes for each frame.
 */
final class SlotReads implements AutoCloseable {
    /** Limits the open files, however large the store is. */
    private static final int CHANNEL_COUNT = 32;

    private final Segments segments;
    private final FileChannel[] channels = new FileChannel[CHANNEL_COUNT];
    private final int[] numbers = new int[CHANNEL_COUNT];

    SlotReads(final Segments segments) {
        this.segments = segments;
    }

    /** Implements {@link StoreReader#read}. */
    void read(final long[] slots, final int count, final ByteBuffer[] targets) throws IOException {
        for (int from = 0, to; from < count; from = to) {
            to = from + 1;
            while (to < count && slots[to] == slots[to - 1] + 1 && segments.within(slots[to]) != 0) {
                to++;
            }
            final int number = segments.number(slots[from]);
            final FileChannel channel = channel(number);
            channel.position(segments.get(number).frameOffset(segments.within(slots[from])));
            while (targets[to - 1].hasRemaining()) {
                if (channel.read(targets, from, to - from) < 0) {
                    throw segments.truncated(number);
                }
            }
        }
    }

    private FileChannel channel(final int number) throws IOException {
        final int place = number % CHANNEL_COUNT;
        if (channels[place] == null || numbers[place] != number) {
            CloseHelper.quietClose(channels[place]);
            channels[place] = null;
            channels[place] = open(number);
            numbers[place] = number;
        }
        return channels[place];
    }

    /** Checks the header, because another store may have replaced the directory. */
    private FileChannel open(final int number) throws IOException {
        final Path path = segments.path(number);
        final FileChannel channel = StoreFiles.openExisting(path, false);
        try {
            segments.header(number).checkSameStore(path, StoreHeader.read(path, channel, 0, FileKind.SEGMENT));
            return channel;
        } catch (final IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(channels);
    }
}
