package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The segments of a store, in order. Computes the segment and the position of each slot.
 *
 * <p>The owner's thread adds segments. {@link #force} may run on another one.
 */
final class Segments implements AutoCloseable {
    private static final long NO_RECEIPT =
            Arena.global().allocate(SegmentLayout.RECEIPT_LENGTH, Long.BYTES).address();

    private final Path directory;
    private final StoreHeader header;
    private final boolean isWritable;
    private final boolean allowsHoles;
    private final int slots;
    private final int shift;
    private final int largeSlots;
    private final int largeShift;
    private volatile Segment[] segments = new Segment[0];
    private volatile boolean isDirectoryDirty;

    /** Starts without segments. The header identifies the store. */
    Segments(final Path directory, final StoreHeader header, final boolean isWritable) {
        this.directory = directory;
        this.header = header;
        this.isWritable = isWritable;
        allowsHoles = isWritable && HoleProbe.allowsHoles(directory);
        slots = header.segmentSlots();
        shift = Integer.numberOfTrailingZeros(slots);
        largeSlots = slots * SegmentLayout.SMALL_SEGMENTS;
        largeShift = Integer.numberOfTrailingZeros(largeSlots);
    }

    /** Returns whether the writer may leave holes in stored frames. */
    boolean allowsHoles() {
        return allowsHoles;
    }

    int count() {
        return segments.length;
    }

    long slotCount() {
        return first(segments.length);
    }

    /** Returns the number of a slot's segment. All small segments together have as many slots as a large one. */
    int number(final long slot) {
        return (int) (slot < largeSlots ? slot >>> shift : (slot >>> largeShift) + SegmentLayout.SMALL_SEGMENTS - 1);
    }

    /** Returns the first slot of a segment, which need not exist. */
    long first(final int number) {
        return number < SegmentLayout.SMALL_SEGMENTS
                ? (long) number << shift
                : number - SegmentLayout.SMALL_SEGMENTS + 1L << largeShift;
    }

    private int slots(final int number) {
        return number < SegmentLayout.SMALL_SEGMENTS ? slots : largeSlots;
    }

    /** Returns the number of slots from this one to the end of its segment. */
    int left(final long slot) {
        return (slot < largeSlots ? slots : largeSlots) - within(slot);
    }

    /** Returns the segment of a slot. A reader maps it first if the writer has created it meanwhile. */
    Segment of(final long slot) {
        final int number = number(slot);
        final Segment[] all = segments;
        return number < all.length ? all[number] : openTo(number);
    }

    private Segment openTo(final int number) {
        if (isWritable) {
            throw new IllegalStateException(
                    "segment=" + number + ": the store has only " + segments.length + " segments");
        }
        try {
            while (segments.length <= number) {
                open();
            }
        } catch (final NoSuchFileException e) {
            throw new UncheckedIOException(StoreException.unrecovered(
                    directory, "segment " + number + " is missing, or the index is damaged"));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return segments[number];
    }

    Segment get(final int number) {
        return segments[number];
    }

    int within(final long slot) {
        return (int) slot & (slot < largeSlots ? slots : largeSlots) - 1;
    }

    long digest(final long slot) {
        return of(slot).digest(within(slot));
    }

    long receipt(final long slot) {
        return of(slot).receipt(within(slot));
    }

    long frame(final long slot) {
        return of(slot).frame(within(slot));
    }

    /** Returns whether a slot has a digest. A free or quarantined slot has none. */
    boolean isLive(final long slot) {
        return !OffHeap.isZero(digest(slot), Digests.LENGTH);
    }

    /** Returns whether both the digest and the receipt of a slot are zero. */
    boolean isClear(final long slot) {
        return !isLive(slot) && OffHeap.isZero(receipt(slot), SegmentLayout.RECEIPT_LENGTH);
    }

    /** Returns the number of payload bytes in a stored frame. */
    long payloadLength(final long slot) {
        return OffHeap.getU64(receipt(slot) + ReceiptLayout.PAYLOAD_LENGTH_OFFSET);
    }

    /** Writes the receipt of a frame, and the digest that it contains, to the frame's slot. */
    void describe(final long slot, final long receipt) {
        of(slot).describe(within(slot), receipt + ReceiptLayout.DIGEST_OFFSET, receipt);
    }

    /** Removes the digest and the receipt of a slot. */
    void clear(final long slot) {
        describe(slot, NO_RECEIPT);
    }

    /**
     * Copies the frames of consecutive slots in one segment.
     *
     * @throws UncheckedIOException if another process has truncated the file.
     */
    void copyFrames(final long slot, final int count, final long target) {
        try {
            OffHeap.copyMapped(frame(slot), target, (long) count * LatticeFrame.LENGTH);
        } catch (final InternalError e) {
            throw new UncheckedIOException(truncated(number(slot)));
        }
    }

    /** Returns the error for a segment file that has become too short. */
    StoreException truncated(final int number) {
        return new StoreException(
                path(number),
                "was truncated while the store was open. Check the store: venation store verify --store " + directory);
    }

    /** Returns the path of a segment, which need not exist. */
    Path path(final int number) {
        return FileKind.SEGMENT.path(directory, number);
    }

    /** Returns the header that a segment must have. */
    StoreHeader header(final int number) {
        return header.of(FileKind.SEGMENT, number, slots(number));
    }

    /** Returns the total length of the files for this many slots. */
    long bytes(final long slotCount) {
        long bytes = 0;
        for (int number = 0; first(number) < slotCount; number++) {
            bytes += SegmentLayout.length(slots(number));
        }
        return bytes;
    }

    /** Creates the next segment. */
    void create(final boolean hasHugePages) throws IOException {
        append(Segment.create(path(segments.length), header(segments.length), hasHugePages));
        isDirectoryDirty = true;
    }

    /** Maps the next existing segment. */
    void open() throws IOException {
        append(Segment.open(path(segments.length), header(segments.length), isWritable));
    }

    /** Repairs and maps the next segment, and marks it and the directory for the next force. */
    void repair(final StoreFiles files) throws IOException {
        append(Segment.repair(files, path(segments.length), header(segments.length)));
        segments[segments.length - 1].markDirty();
        isDirectoryDirty = true;
    }

    private void append(final Segment segment) {
        final Segment[] grown = Arrays.copyOf(segments, segments.length + 1);
        grown[segments.length] = segment;
        segments = grown;
    }

    /** Frees the disk space of free slots. No reader may need their frames any more. Returns false if the file system cannot. */
    boolean release(final SlotStack free) {
        boolean isReleased = true;
        final long[] slots = free.sorted();
        for (int from = 0, to; from < slots.length; from = to) {
            to = from + 1;
            while (to < slots.length && slots[to] == slots[to - 1] + 1 && within(slots[to]) != 0) {
                to++;
            }
            isReleased &= of(slots[from]).release(within(slots[from]), to - from);
        }
        return isReleased;
    }

    /** Marks all segments and the directory for the next force. */
    void markDirty() {
        for (final Segment segment : segments) {
            segment.markDirty();
        }
        markDirectoryDirty();
    }

    /** Marks the directory for the next force. */
    void markDirectoryDirty() {
        isDirectoryDirty = true;
    }

    /** Forces the directory if it has new segments, and every segment that was written to. */
    void force(final StoreFiles files) throws IOException {
        final boolean isNamed = isDirectoryDirty;
        isDirectoryDirty = false;
        for (final Segment segment : segments) {
            segment.forceIfDirty(files);
        }
        if (isNamed) {
            files.forceDirectory(directory);
        }
    }

    /** Keeps the mappings. */
    void closeFiles() {
        for (final Segment segment : segments) {
            segment.closeFile();
        }
    }

    @Override
    public void close() {
        for (final Segment segment : segments) {
            segment.close();
        }
    }
}
