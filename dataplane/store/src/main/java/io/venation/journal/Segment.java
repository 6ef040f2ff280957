package io.venation.journal;

import io.venation.store.StoreException;
import io.venation.store.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads and writes whole sealed frames in the open file of a segment. Each subclass implements one format. All sequences must be
 * those of the segment.
 *
 * <p>One thread, but another one may call {@link #rewrite} and {@link #force}. Reads and appends allocate nothing.
 */
abstract sealed class Segment implements AutoCloseable permits PaddedSegment, PackedSegment {
    final Path path;
    final FileChannel channel;
    /** Sequence of the first frame. */
    final long first;
    /** Sequence of the first frame of the next segment. */
    final long limit;

    Segment(final Path path, final FileChannel channel, final long first, final SegmentHeader stream) {
        this.path = path;
        this.channel = channel;
        this.first = first;
        limit = first + stream.segmentFrames();
    }

    static Segment openToRead(final Path directory, final JournalControl control, final long first) throws IOException {
        return open(directory, control, first, StandardOpenOption.READ);
    }

    static Segment openToWrite(final Path directory, final JournalControl control, final long first)
            throws IOException {
        return open(directory, control, first, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Creates a durable segment without frames. Leaves no file if it fails. */
    static Segment create(
            final Path directory, final JournalControl control, final SegmentHeader header, final StoreFiles files)
            throws IOException {
        final Segment segment = open(
                directory,
                control,
                header.firstSequence(),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            StoreFiles.write(segment.channel, header.page(control.format()), 0);
            segment.force(files);
            files.forceDirectory(directory);
            return segment;
        } catch (final IOException e) {
            segment.close();
            Files.deleteIfExists(segment.path);
            control.onFilesReplaced(); // a reader can have opened the file for its header
            throw e;
        }
    }

    /** The control file determines the format, because the header of the segment can be damaged. */
    private static Segment open(
            final Path directory, final JournalControl control, final long first, final OpenOption... options)
            throws IOException {
        final Path path = SegmentFiles.path(directory, first);
        final FileChannel channel = StoreFiles.open(path, options);
        return control.format() == SegmentFormat.PADDED_BYTES
                ? new PaddedSegment(path, channel, first, control.header())
                : new PackedSegment(path, channel, first, control.header());
    }

    /** Returns the header, or null if it is damaged. */
    final SegmentHeader header() throws IOException {
        return SegmentHeader.read(path, channel);
    }

    /** Copies up to {@code count} frames, damaged ones too. Returns their number, which is 0 only if the first is missing. */
    abstract int read(long sequence, int count, LazyMemory target) throws IOException;

    /** Copies {@code count} receipts, damaged ones too. Returns false if one is missing. */
    abstract boolean readReceipts(long sequence, int count, LazyMemory target) throws IOException;

    /** Returns the sequence after the last frame that the file contains. Verifies nothing. */
    abstract long end() throws IOException;

    /** Removes all data from a frame on. Call this before the first {@link #append} to an existing file. */
    abstract void truncate(long sequence) throws IOException;

    /** Writes up to {@link JournalReader#BATCH_LIMIT} frames after the last one. */
    abstract void append(long sequence, long address, long stride, int count) throws IOException;

    /** Writes a range of frames again, so that the next force includes them. */
    abstract void rewrite(long from, long end) throws IOException;

    /** Returns whether the file still records the place of a frame. */
    abstract boolean isLocated(long sequence) throws IOException;

    /** Returns whether frames with so many bytes of payload can replace a range, and leave all other frames unchanged. */
    abstract boolean hasRoom(long from, long end, long payloadBytes) throws IOException;

    /** Replaces a frame for which the segment {@linkplain #hasRoom has room}. Replace a range in ascending order. */
    abstract void replace(long sequence, long address) throws IOException;

    final StoreException lost(final long sequence) {
        return new StoreException(
                path, "the disk has lost frame " + sequence + ". Check the disk, and start the command again");
    }

    final void force(final StoreFiles files) throws IOException {
        files.force(path, channel);
    }

    @Override
    public final void close() throws IOException {
        channel.close();
    }
}
