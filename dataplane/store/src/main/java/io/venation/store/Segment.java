package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A mapped segment file; see {@link SegmentLayout}.
 *
 * <p>The writer's thread writes. {@link #forceIfDirty} may be called by another one.
 */
final class Segment implements AutoCloseable {
    private final Path path;
    private final Arena arena = Arena.ofShared();
    private final long address;
    private final long digestsOffset;
    private final long receiptsOffset;
    private final long framesOffset;
    private final long length;
    private final boolean isWritable;
    private final SlotPages pages;
    private volatile FileChannel channel;
    private volatile boolean isDirty;

    private Segment(final Path path, final FileChannel channel, final int slots, final boolean isWritable)
            throws IOException {
        this.path = path;
        this.isWritable = isWritable;
        digestsOffset = SegmentLayout.digestsOffset(slots);
        receiptsOffset = SegmentLayout.receiptsOffset(slots);
        framesOffset = SegmentLayout.framesOffset(slots);
        length = SegmentLayout.length(slots);
        pages = new SlotPages(isWritable ? slots : 0);
        address = channel.map(
                        isWritable ? FileChannel.MapMode.READ_WRITE : FileChannel.MapMode.READ_ONLY, 0, length, arena)
                .address();
    }

    /** Creates an empty segment. The file has a temporary name until it is complete. */
    static Segment create(final Path path, final StoreHeader header, final boolean hasHugePages) throws IOException {
        final Path temporary = StoreFiles.temporary(path);
        final FileChannel channel = StoreFiles.open(
                temporary,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            if (hasHugePages) {
                allocateTables(channel, slots(header));
            } else {
                StoreFiles.writeZeroes(channel, 0, SegmentLayout.framesOffset(slots(header)));
            }
            StoreFiles.write(channel, header.page(), 0);
            final Segment segment = new Segment(path, channel, slots(header), true);
            segment.channel = channel;
            segment.isDirty = true;
            segment.pages.onReleased(0, slots(header));
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
            return segment;
        } catch (final IOException e) {
            channel.close();
            Files.deleteIfExists(temporary);
            throw e;
        }
    }

    private static void allocateTables(final FileChannel channel, final int slots) throws IOException {
        final long digestsOffset = SegmentLayout.digestsOffset(slots);
        final long receiptsOffset = SegmentLayout.receiptsOffset(slots);
        StoreFiles.writeZeroes(channel, 0, digestsOffset);
        StoreFiles.writeHugeZeroes(channel, digestsOffset, receiptsOffset - digestsOffset);
        StoreFiles.writeZeroes(channel, receiptsOffset, SegmentLayout.framesOffset(slots) - receiptsOffset);
    }

    /**
     * Maps a segment.
     *
     * @throws DamagedHeaderException if its header is damaged or the file has a wrong length.
     * @throws StoreException         if the file has another store id, number or format.
     */
    static Segment open(final Path path, final StoreHeader expected, final boolean isWritable) throws IOException {
        try (FileChannel channel = StoreFiles.openExisting(path, isWritable)) {
            final StoreHeader header = StoreHeader.read(path, channel, 0, FileKind.SEGMENT);
            expected.checkSameStore(path, header);
            if (header.number() != expected.number()) {
                throw new StoreException(path, "contains segment " + header.number());
            }
            final long length = SegmentLayout.length(slots(expected));
            if (channel.size() < length) {
                throw new DamagedHeaderException(
                        path, "was truncated from " + length + " to " + channel.size() + " bytes");
            }
            if (isWritable && channel.size() > length) {
                throw new DamagedHeaderException(path, "was repaired, but not all of its frames were verified");
            }
            return new Segment(path, channel, slots(expected), isWritable);
        }
    }

    /**
     * Repairs and maps a segment with a damaged header or a wrong length. Writes a new header and extends the file. The
     * file gets one additional byte: until {@link #trust} removes it, every open verifies the segment's frames.
     */
    static Segment repair(final StoreFiles files, final Path path, final StoreHeader header) throws IOException {
        try (FileChannel channel =
                StoreFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final long framesOffset = SegmentLayout.framesOffset(slots(header));
            final long size = channel.size();
            if (size < framesOffset) {
                StoreFiles.writeZeroes(channel, size, framesOffset - size);
            }
            StoreFiles.writeZeroes(channel, SegmentLayout.length(slots(header)), 1);
            files.force(path, channel);
            StoreFiles.write(channel, header.page(), 0);
            return new Segment(path, channel, slots(header), true);
        }
    }

    /** Ends the repair of a segment. All its damaged frames must be quarantined, and the quarantine must be on disk. */
    void trust() throws IOException {
        channel().truncate(length);
    }

    private static int slots(final StoreHeader header) {
        return (int) header.parameter();
    }

    long digest(final int slot) {
        return address + digestsOffset + (long) slot * SegmentLayout.DIGEST_LENGTH;
    }

    long receipt(final int slot) {
        return address + receiptsOffset + (long) slot * SegmentLayout.RECEIPT_LENGTH;
    }

    long frame(final int slot) {
        return address + frameOffset(slot);
    }

    /**
     * Copies a digest and a receipt to a slot, and marks the segment for the next force.
     *
     * <p>Linux can cache the end of the tables and the first frames as one unit. A write through the mapping then needs
     * space for all holes in that unit, and fails on a full disk. A {@code write} needs only its own, allocated page.
     */
    void describe(final int slot, final long digest, final long receipt) {
        try {
            OffHeap.copy(digest, digest(slot), SegmentLayout.DIGEST_LENGTH);
            OffHeap.copyMapped(receipt, receipt(slot), SegmentLayout.RECEIPT_LENGTH); // throws for both copies
        } catch (final InternalError fault) {
            describeWithWrite(slot, digest, receipt, fault);
        }
        markDirty();
    }

    private void describeWithWrite(final int slot, final long digest, final long receipt, final InternalError fault) {
        try {
            if (channel().size() < length) {
                throw fault; // a write would hide that the file was truncated
            }
            StoreFiles.write(channel(), OffHeap.buffer(digest, SegmentLayout.DIGEST_LENGTH), digest(slot) - address);
            StoreFiles.write(channel(), OffHeap.buffer(receipt, SegmentLayout.RECEIPT_LENGTH), receipt(slot) - address);
        } catch (final IOException e) {
            fault.addSuppressed(e); // callers take an IOException to mean that nothing has changed
            throw fault;
        }
    }

    /** Returns the offset of a frame in the file. */
    long frameOffset(final int slot) {
        return framesOffset + (long) slot * LatticeFrame.LENGTH;
    }

    /**
     * Writes frames of a put to consecutive slots.
     *
     * @param freeCount   number of consecutive free slots that start at {@code slot}, at least one for each frame.
     * @param allowsHoles whether the zero pages at the end of a frame may be omitted.
     */
    void writeFrames(
            final int slot,
            final int freeCount,
            final PutBatch frames,
            final int from,
            final int to,
            final boolean allowsHoles)
            throws IOException {
        // In a truncated file, omitted pages would lie beyond the end, and could not be read.
        final boolean hasHoles =
                allowsHoles && frames.gainsFromHoles(from, to) && channel().size() >= length;
        boolean canRelease = true;
        for (int i = from, first = from; i < to; i++) {
            final int target = slot + i - from;
            final int usedLength = hasHoles ? frames.usedLength(i) : LatticeFrame.LENGTH;
            if (usedLength < LatticeFrame.LENGTH && canRelease && !pages.isKnown(target)) {
                canRelease = release(target, slot + freeCount - target);
            }
            final int writeLength = pages.cover(target, usedLength);
            if (writeLength < LatticeFrame.LENGTH || i == to - 1) {
                frames.write(channel(), frameOffset(slot + first - from), first, i + 1, writeLength);
                first = i + 1;
            }
        }
    }

    /**
     * Reads the frames of consecutive slots with {@code read}. A truncated file then causes a short result and not a
     * fault.
     */
    int readFrames(final int slot, final ByteBuffer frames) throws IOException {
        return StoreFiles.read(channel(), frames, framesOffset + (long) slot * LatticeFrame.LENGTH);
    }

    /** Frees the disk space of the frames in consecutive slots. They then read as zeroes. Returns false if the file system cannot do that. */
    boolean release(final int slot, final int count) {
        final boolean isReleased = FileHole.punch(path, frameOffset(slot), (long) count * LatticeFrame.LENGTH);
        if (isReleased) {
            pages.onReleased(slot, count);
        }
        return isReleased;
    }

    /** Marks the segment for the next force. Call this after every write and before the position is published. */
    void markDirty() {
        if (!isDirty) {
            isDirty = true;
        }
    }

    /** Forces all data that was written before the call. */
    void forceIfDirty(final StoreFiles files) throws IOException {
        if (isDirty) {
            isDirty = false;
            files.force(path, channel());
        }
    }

    private FileChannel channel() throws IOException {
        FileChannel open = channel;
        if (open == null) {
            synchronized (this) {
                open = channel;
                if (open == null) {
                    open = StoreFiles.openExisting(path, isWritable);
                    channel = open;
                }
            }
        }
        return open;
    }

    /** Writes the same bytes before the frames again. */
    void rewriteTables() throws IOException {
        StoreFiles.rewrite(channel(), 0, framesOffset);
    }

    /** Writes a frame again. Its zero pages become a hole, which needs no space and replaces any old bytes on the disk. */
    void rewriteFrame(final int slot, final boolean allowsHoles) throws IOException {
        final int usedLength = allowsHoles ? SlotPages.usedLength(frame(slot)) : LatticeFrame.LENGTH;
        final boolean hasHole = usedLength < LatticeFrame.LENGTH
                && FileHole.punch(path, frameOffset(slot) + usedLength, LatticeFrame.LENGTH - usedLength);
        StoreFiles.rewrite(channel(), frameOffset(slot), hasHole ? usedLength : LatticeFrame.LENGTH);
    }

    @Override
    public void close() {
        arena.close();
        closeFile();
    }

    /** Keeps the mapping. */
    void closeFile() {
        if (channel != null) {
            try {
                channel.close();
            } catch (final IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }
    }
}
