package io.venation.store;

import io.venation.frame.internal.OffHeap;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.Digests;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The segments of a store during its recovery, and the use of each slot. Repairs segment files with a damaged header or
 * a wrong length.
 *
 * <p>One thread. For a reader, it changes no file.
 */
final class RecoveredSlots {
    private final Path directory;
    private final StoreFiles files;
    private final StoreListener listener;
    private final boolean isWritable;
    private final Segments segments;
    private final List<Integer> repairedSegments = new ArrayList<>();
    private final BitSet live = new BitSet();
    private final BitSet quarantined = new BitSet();

    RecoveredSlots(
            final Path directory,
            final StoreHeader header,
            final StoreFiles files,
            final StoreListener listener,
            final boolean isWritable) {
        this.directory = directory;
        this.files = files;
        this.listener = listener;
        this.isWritable = isWritable;
        segments = new Segments(directory, header, isWritable);
    }

    Segments segments() {
        return segments;
    }

    /** Returns the numbers of the segments whose files were repaired. */
    List<Integer> repairedSegments() {
        return repairedSegments;
    }

    /** Opens all segments. */
    void open() throws IOException {
        final long last = lastSegment();
        while (segments.count() <= last) {
            openNext();
        }
    }

    /**
     * Returns the highest number of a segment, or −1. If a number is higher than the count of segment files, the file's
     * header must contain it too. The reason is that recovery creates all missing segments below it, and a stray file
     * must not cause millions of them.
     */
    private long lastSegment() throws IOException {
        final List<Path> paths = StoreDirectory.list(directory).stream()
                .filter(path -> FileKind.SEGMENT.number(path) >= 0)
                .toList();
        long last = -1;
        for (final Path path : paths) {
            final long number = FileKind.SEGMENT.number(path);
            if (number <= paths.size() || isNumbered(path, number)) {
                last = Math.max(last, number);
            }
        }
        return last;
    }

    private static boolean isNumbered(final Path path, final long number) throws IOException {
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.READ)) {
            return StoreHeader.read(path, channel, 0, FileKind.SEGMENT).number() == number;
        } catch (final DamagedHeaderException _) {
            return false;
        }
    }

    private void openNext() throws IOException {
        final int number = segments.count();
        try {
            segments.open();
        } catch (final DamagedHeaderException | NoSuchFileException e) {
            if (!isWritable) {
                throw StoreException.unrecovered(directory, e.getMessage());
            }
            listener.onRecovered("every frame of segment " + number + " is verified: " + e.getMessage());
            repairedSegments.add(number);
            segments.repair(files);
        }
    }

    // ---- use of the slots

    /** Marks all slots as free. */
    void reset() {
        live.clear();
        quarantined.clear();
    }

    boolean isLive(final long slot) {
        return live.get((int) slot);
    }

    /** Returns the slots with a frame. The caller must not change the set. */
    BitSet live() {
        return live;
    }

    /** Puts a frame into a slot. Writes its digest and receipt to the segment if they differ. */
    void put(final long slot, final long receipt, final StoreState state) throws IOException {
        while (segments.slotCount() <= slot) {
            openNext();
        }
        remove(slot, state);
        if (isWritable && !isDescribed(slot, receipt)) {
            segments.describe(slot, receipt);
        }
        live.set(Math.toIntExact(slot));
        state.added(OffHeap.getU64(receipt + ReceiptLayout.PAYLOAD_LENGTH_OFFSET));
    }

    private boolean isDescribed(final long slot, final long receipt) {
        return Digests.same(receipt + ReceiptLayout.DIGEST_OFFSET, segments.digest(slot))
                && OffHeap.isSame(receipt, segments.receipt(slot), SegmentLayout.RECEIPT_LENGTH);
    }

    void remove(final long slot, final StoreState state) {
        if (live.get(Math.toIntExact(slot))) {
            live.clear((int) slot);
            state.removed(segments.payloadLength(slot));
        }
    }

    void quarantine(final long slot, final StoreState state) {
        remove(slot, state);
        quarantined.set(Math.toIntExact(slot));
    }

    /** Clears the digests and receipts of empty slots, and collects the free slots. */
    void clearUnused(final StoreState state) {
        for (long slot = 0; slot < segments.slotCount(); slot++) {
            if (!isLive(slot)) {
                clear(slot);
                if (slot < state.slotCount && !quarantined.get((int) slot)) {
                    state.free.push(slot);
                }
            }
        }
    }

    /** Clears a slot. A put without a journal record may have left its digest and receipt there. */
    void clear(final long slot) {
        if (isWritable && !segments.isClear(slot)) {
            segments.clear(slot);
        }
    }

    /** Verifies all frames of the repaired segments. Returns the slots of the damaged ones. */
    List<Long> damagedSlots(final FrameChecker checker) throws IOException {
        final List<Long> damaged = new ArrayList<>();
        for (final int number : repairedSegments) {
            for (long slot = segments.first(number); slot < segments.first(number + 1); slot++) {
                if (isLive(slot)
                        && (checker.hash(segments.of(slot), segments.within(slot), 1) == 0
                                || !Digests.same(checker.digest(0), segments.digest(slot)))) {
                    damaged.add(slot);
                }
            }
        }
        return damaged;
    }
}
