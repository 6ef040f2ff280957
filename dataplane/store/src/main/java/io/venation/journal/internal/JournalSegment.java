package io.venation.journal.internal;

import io.venation.journal.internal.control.ControlMap;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Reads and writes whole sealed frames in the open file of a segment. Each subclass implements one format. All sequences must be
 * those of the segment.
 *
 * <p>One thread, but another one may call {@link #rewrite}, {@link #force} and {@link #publish}. Reads and appends allocate nothing.
 */
public abstract class JournalSegment implements AutoCloseable {
    final FileChannel channel;
    /** Sequence of the first frame. */
    public final long first;
    /** Sequence of the first frame of the next segment. */
    public final long limit;

    private volatile Path path;

    /** Learns of each failed force. */
    private ControlMap hints;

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

    /** Finishes the opening. Only a segment that is written must know its file. */
    final void attach(final ControlMap cache, final boolean isWritable) throws IOException {
        hints = cache;
        key = isWritable ? StoreFiles.fileKey(path) : null;
    }

    final void delete() throws IOException {
        close();
        Files.deleteIfExists(path);
        hints.onFilesReplaced(); // a reader can have opened the file for its header
    }

    public final void writeHeader(final SegmentHeader header, final SegmentFormat format) throws IOException {
        StoreFiles.write(channel, header.page(format), 0);
    }

    /** Gives a pending or a repaired segment its final name durably. Its header and all earlier frames must be durable. Idempotent. */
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

    /** Writes up to {@link MemoryRanges#LIMIT} frames after the last one. */
    public abstract void append(long sequence, long address, long stride, int count) throws IOException;

    /** Writes a range of frames again, so that the next force includes them. */
    public abstract void rewrite(long from, long end) throws IOException;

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
        try {
            files.force(path, channel);
        } catch (final IOException e) {
            hints.hasFailedForce(true);
            throw e;
        }
    }

    @Override
    public final void close() throws IOException {
        channel.close();
    }
}
