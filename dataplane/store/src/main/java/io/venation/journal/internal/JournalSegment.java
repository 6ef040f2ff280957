package io.venation.journal.internal;

import io.venation.journal.JournalReader;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Reads and writes whole sealed frames in the open file of a segment. Each subclass implements one format. All sequences must be
 * those of the segment.
 *
 * <p>One thread, but another one may call {@link #rewrite}, {@link #force} and {@link #publish}. Reads and appends allocate nothing.
 */
public abstract sealed class JournalSegment implements AutoCloseable permits PaddedSegment, PackedSegment {
    final FileChannel channel;
    /** Sequence of the first frame. */
    public final long first;
    /** Sequence of the first frame of the next segment. */
    public final long limit;

    private volatile Path path;

    /** Identifies the file. Null if it is only read. */
    private Object key;
    /** The path for {@link #requireInPlace}, or null. */
    private NamedFile file;
    /** Position of the channel, or -1 if it is unknown. Adjacent batches then need no seek. */
    private long channelOffset;

    JournalSegment(final Path path, final FileChannel channel, final long first, final SegmentHeader stream) {
        this.path = path;
        this.channel = channel;
        this.first = first;
        limit = first + stream.segmentFrames();
    }

    /** Opens a segment under either of its names. */
    public static JournalSegment openToRead(final Path directory, final ControlFile control, final long first)
            throws IOException {
        final Path path = SegmentFiles.path(directory, first);
        try {
            return open(path, control, first, StandardOpenOption.READ);
        } catch (final NoSuchFileException _) {
            try {
                return open(SegmentFiles.pendingPath(directory, first), control, first, StandardOpenOption.READ);
            } catch (final NoSuchFileException _) { // the writer can have published it meanwhile
                return open(path, control, first, StandardOpenOption.READ);
            }
        }
    }

    public static JournalSegment openToWrite(final Path directory, final ControlFile control, final long first)
            throws IOException {
        return openToWrite(SegmentFiles.path(directory, first), first, control);
    }

    public static JournalSegment openPending(final Path directory, final ControlFile control, final long first)
            throws IOException {
        return openToWrite(SegmentFiles.pendingPath(directory, first), first, control);
    }

    private static JournalSegment openToWrite(final Path path, final long first, final ControlFile control)
            throws IOException {
        return open(path, control, first, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Creates a durable segment without frames. Leaves no file if it fails. */
    public static JournalSegment create(
            final Path directory, final ControlFile control, final SegmentHeader header, final StoreFiles files)
            throws IOException {
        final JournalSegment segment =
                createFile(SegmentFiles.path(directory, header.firstSequence()), control, header);
        try {
            segment.force(files);
            files.forceDirectory(directory);
            return segment;
        } catch (final IOException e) {
            segment.delete(control);
            throw e;
        }
    }

    /** Creates a segment without frames under its pending name, and forces nothing. Leaves no file if it fails. */
    public static JournalSegment createPending(
            final Path directory, final ControlFile control, final SegmentHeader header) throws IOException {
        return createFile(SegmentFiles.pendingPath(directory, header.firstSequence()), control, header);
    }

    private static JournalSegment createFile(final Path path, final ControlFile control, final SegmentHeader header)
            throws IOException {
        final JournalSegment segment = open(
                path,
                control,
                header.firstSequence(),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            segment.writeHeader(header, control.format());
            return segment;
        } catch (final IOException e) {
            segment.delete(control);
            throw e;
        }
    }

    private void delete(final ControlFile control) throws IOException {
        close();
        Files.deleteIfExists(path);
        control.hints.onFilesReplaced(); // a reader can have opened the file for its header
    }

    /** Deletes all pending segments. Force the directory before the next append. */
    public static void deletePending(final Path directory, final ControlFile control) throws IOException {
        for (final long first : SegmentFiles.list(directory, SegmentFiles.PENDING_PREFIX)) {
            Files.deleteIfExists(SegmentFiles.pendingPath(directory, first));
            control.hints.onFilesReplaced();
        }
    }

    /** The control file determines the format, because the header of the segment can be damaged. */
    private static JournalSegment open(
            final Path path, final ControlFile control, final long first, final OpenOption... options)
            throws IOException {
        final FileChannel channel = StoreFiles.open(path, options);
        final JournalSegment segment = control.format() == SegmentFormat.PADDED_BYTES
                ? new PaddedSegment(path, channel, first, control.header)
                : new PackedSegment(path, channel, first, control.header);
        try {
            segment.key = List.of(options).contains(StandardOpenOption.WRITE) ? StoreFiles.fileKey(path) : null;
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
        return segment;
    }

    public final void writeHeader(final SegmentHeader header, final SegmentFormat format) throws IOException {
        StoreFiles.write(channel, header.page(format), 0);
    }

    /** Gives a pending segment its final name durably. Its header and all earlier frames must be durable. Idempotent. */
    public final void publish(final Path directory, final StoreFiles files) throws IOException {
        final Path target = SegmentFiles.path(directory, first);
        if (!path.equals(target)) {
            path = Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
            file = null;
        }
        files.forceDirectory(directory);
    }

    /** Returns the header, or null if it is damaged. */
    public final SegmentHeader header() throws IOException {
        return SegmentHeader.read(path, channel);
    }

    /** Copies up to {@code count} frames, damaged ones too. Returns their number, which is 0 only if the first is missing. */
    public abstract int read(long sequence, int count, long address, long stride) throws IOException;

    /** Copies {@code count} receipts, damaged ones too. Returns false if one is missing. */
    public abstract boolean readReceipts(long sequence, int count, LazyMemory target) throws IOException;

    /** Returns the sequence after the last frame that the file contains. Verifies nothing. */
    public abstract long end() throws IOException;

    /** Removes all data from a frame on. Call this before the first {@link #append} to an existing file. */
    public abstract void truncate(long sequence) throws IOException;

    /** Writes up to {@link JournalReader#BATCH_LIMIT} frames after the last one. */
    public abstract void append(long sequence, long address, long stride, int count) throws IOException;

    /** Writes a range of frames again, so that the next force includes them. */
    public abstract void rewrite(long from, long end) throws IOException;

    /** Returns whether the file still records the place of a frame. */
    abstract boolean isLocated(long sequence) throws IOException;

    /** Returns whether frames with so many bytes of payload can replace a range, and leave all other frames unchanged. */
    abstract boolean hasRoom(long from, long end, long payloadBytes) throws IOException;

    /** Replaces a frame for which the segment {@linkplain #hasRoom has room}. Replace a range in ascending order. */
    abstract void replace(long sequence, long address) throws IOException;

    /** Fills ranges from an offset of the file. Returns the bytes, which are fewer if the file ends. */
    final int scatter(final MemoryRanges ranges, final long offset) throws IOException {
        if (offset != channelOffset && ranges.sole() != null) { // saves the seek
            return StoreFiles.read(channel, ranges.sole(), offset);
        }
        seek(offset);
        final int length = ranges.read(channel);
        channelOffset = offset + length;
        return length;
    }

    /** Writes ranges at an offset of the file. */
    final void gather(final MemoryRanges ranges, final long offset) throws IOException {
        if (offset != channelOffset && ranges.sole() != null) {
            StoreFiles.write(channel, ranges.sole(), offset);
            return;
        }
        seek(offset);
        ranges.write(channel);
        channelOffset = offset + ranges.length();
    }

    private void seek(final long offset) throws IOException {
        final boolean isThere = channelOffset == offset;
        channelOffset = -1; // until the read or write has succeeded
        if (!isThere) {
            channel.position(offset);
        }
    }

    public final StoreException lost(final long sequence) {
        return new StoreException(
                path, "the disk has lost frame " + sequence + ". Check the disk, and start the command again");
    }

    /** Returns the bytes that the file must have after the appends so far. Any thread. */
    abstract long appendedLength();

    /** Returns the bytes of all payloads so far. Any thread. */
    public long payloadBytes() {
        return 0;
    }

    /** Writes zeroes after the last frame if that is due, and returns whether it has. Another thread may append meanwhile. */
    public boolean zeroAhead(final ZeroedSpace space) throws IOException {
        return false;
    }

    /** Removes the zeroes after the last frame. Returns whether there were any. */
    public boolean trim() throws IOException {
        return false;
    }

    /** Returns false if an older copy has overwritten frames of a range, which the length of the file would not show. */
    boolean hasEntries(final long from, final long end) throws IOException {
        return true;
    }

    /** Throws if the file was deleted, truncated, replaced or overwritten. Its last frames are those of a range. */
    public final void requireInPlace(final long from, final long end) throws IOException {
        if (file == null) {
            file = new NamedFile(path, key);
        }
        if (!hasOwnLength()) {
            synchronized (this) { // the appending thread can have trimmed the file meanwhile
                if (!hasOwnLength()) {
                    throw displacement();
                }
            }
        }
        if (!hasEntries(from, end)) {
            throw displacement();
        }
    }

    /** The appending thread can have extended the file meanwhile. */
    private boolean hasOwnLength() throws IOException {
        final long appended = appendedLength();
        final long named = file.length();
        return named == appended || (named > appended && named <= channel.size());
    }

    public final StoreException displacement() {
        return new StoreException(
                path,
                "was deleted, replaced or changed while this process wrote to it. Check the journal: venation link verify "
                        + path.getParent());
    }

    public final void force(final StoreFiles files) throws IOException {
        files.force(path, channel);
    }

    @Override
    public final void close() throws IOException {
        channel.close();
    }
}
