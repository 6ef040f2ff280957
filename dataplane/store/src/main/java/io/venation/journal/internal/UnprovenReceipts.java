package io.venation.journal.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.control.ControlMap;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;

/**
 * Contains the progress of the repair of one journal. All its {@link JournalRepair}s share this object. So several sites can repair one
 * segment together, and a new connection continues where the last one has ended. One thread.
 *
 * <p>The frames of these receipts wait in a file without a name. In the segment, one with a wrong length would overwrite its neighbour.
 */
public final class UnprovenReceipts {
    /** The frame that the repair needs next. */
    long next = ControlMap.NOT_DAMAGED;

    /** By sequence: frames of other sites, which the receipt chain has not proven yet. */
    private final Long2ObjectHashMap<Slot> slots = new Long2ObjectHashMap<>();

    private final LongArrayList freeOffsets = new LongArrayList();
    /** Open only while frames wait. */
    private FileChannel file;

    private long generation;

    private record Slot(long offset, int payloadLength, boolean isTrusted, Digest chainHead) {}

    /** Creates an object without receipts. */
    public UnprovenReceipts() {}

    public boolean contains(final long sequence) {
        return slots.containsKey(sequence);
    }

    /** Returns whether a frame waits that only a proof can admit. */
    boolean isUntrusted(final long sequence) {
        return contains(sequence) && !slots.get(sequence).isTrusted();
    }

    /** Returns how many of {@code count} adjacent frames precede the first unproven one. */
    public int countBefore(final long sequence, final int count) {
        for (int i = 0; i < count && !slots.isEmpty(); i++) {
            if (contains(sequence + i)) {
                return i;
            }
        }
        return count;
    }

    /** Returns the last frame of a range whose site has named its chain head before that frame, or null. */
    ChainPosition lastIn(final long first, final long end) {
        for (long sequence = end - 1; sequence >= first; sequence--) {
            final Slot slot = slots.get(sequence);
            if (slot != null && !slot.chainHead().equals(SegmentHeader.NO_HEAD)) {
                return new ChainPosition(sequence, slot.chainHead());
            }
        }
        return null;
    }

    /** Adds a valid sealed frame, with its position at its site. The file is on the disk of the journal's directory. */
    void put(final Path directory, final ChainPosition position, final long address, final boolean isTrusted)
            throws IOException {
        final long sequence = position.sequence();
        remove(sequence);
        if (file == null) {
            file = StoreFiles.open(
                    Files.createTempFile(directory, "repair-", ""),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        if (freeOffsets.isEmpty()) {
            freeOffsets.addLong((long) slots.size() * SealedFrameLayout.LENGTH);
        }
        StoreFiles.write(
                file, OffHeap.buffer(address, SealedFrameLayout.LENGTH), freeOffsets.getLong(freeOffsets.size() - 1));
        slots.put(
                sequence,
                new Slot(freeOffsets.popLong(), FrameEntry.storedLength(address), isTrusted, position.chainHead()));
    }

    /** Fills a buffer with the bytes of a sealed frame from an offset on. */
    public void read(final long sequence, final int offset, final ByteBuffer target) throws IOException {
        StoreFiles.read(file, target, slots.get(sequence).offset() + offset);
    }

    /** Returns whether a segment has room for its unproven frames. */
    boolean fitInto(final JournalSegment segment) throws IOException {
        long from = segment.first;
        long payloadBytes = 0;
        for (long sequence = from; sequence <= segment.limit; sequence++) {
            if (sequence < segment.limit && contains(sequence)) {
                payloadBytes += slots.get(sequence).payloadLength();
            } else if (from < sequence && !segment.hasRoom(from, sequence, payloadBytes)) {
                return false;
            } else {
                from = sequence + 1;
                payloadBytes = 0;
            }
        }
        return true;
    }

    /** Moves the frames of a segment into it, after they were proven. */
    void moveInto(final JournalSegment segment) throws IOException {
        try (Scratch scratch = Scratch.borrow()) {
            for (long sequence = segment.first; sequence < segment.limit; sequence++) {
                if (contains(sequence)) {
                    read(sequence, 0, scratch.data.clear().limit(SealedFrameLayout.LENGTH));
                    segment.replace(sequence, scratch.dataAddress);
                    remove(sequence);
                }
            }
        }
    }

    /** Removes a frame. Returns whether it was there. */
    boolean remove(final long sequence) {
        final Slot slot = slots.remove(sequence);
        if (slots.isEmpty()) {
            clear();
        } else if (slot != null) {
            freeOffsets.addLong(slot.offset());
        }
        return slot != null;
    }

    /** Removes all frames if the journal was rewound since the last call. */
    void retainGeneration(final long current) {
        if (generation != current) {
            generation = current;
            clear();
        }
    }

    private void clear() {
        slots.clear();
        freeOffsets.clear();
        CloseHelper.quietClose(file);
        file = null;
    }
}
