package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.Relation;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.StoreFiles;

/**
 * Layout of a segment file with n slots, a power of two ≥ 64. In a store created with m slots per segment (default
 * 4,096), the first 16 files have m slots each, and all others 16m.
 *
 * <pre>
 *   0          k                k + 32n             k + 160n, rounded up to a multiple of 65,536
 *   +----------+----------------+-------------------+----+--------------------------------- … +
 *   |  header  |  digests, 32   |  receipts, 128    |    |  frames, 12,288 each               |
 *   +----------+----------------+-------------------+----+--------------------------------- … +
 *              dense: a lookup                             3 pages each
 *              reads one line
 *
 *   k is 2,097,152 if 32n is at least 2,097,152, otherwise 4,096
 * </pre>
 *
 * <p>{@link Segments} computes the segment of a slot. Digest and receipt of a free slot are zero. Header, digests and
 * receipts are allocated by writing zeroes, and then written through the mapping. Frames are written with {@code write}
 * and only read through the mapping. A full disk therefore causes an error of the write and never a SIGBUS. The zero
 * pages at the end of a frame stay holes if {@link HoleProbe} allows that.
 */
final class SegmentLayout {
    static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    static final int RECEIPT_LENGTH = ReceiptLayout.LENGTH;
    /** Linux keeps written data in larger units in the page cache if the data is aligned to their length. */
    static final int FRAMES_ALIGNMENT = 1 << 16;

    /**
     * The number of segments with the slot count from the header. All later segments have this many times as many
     * slots.
     */
    static final int SMALL_SEGMENTS = 16;

    static {
        Relation.holds(LatticeFrame.LENGTH % StoreFileLayout.PAGE_LENGTH == 0, "frames stand on pages");
    }

    private SegmentLayout() {}

    /** Digests that fill huge pages are aligned, so that a lookup needs no walk through page tables. */
    static long digestsOffset(final int slots) {
        return slots * DIGEST_LENGTH < StoreFiles.HUGE_PAGE_LENGTH
                ? StoreFileLayout.PAGE_LENGTH
                : StoreFiles.HUGE_PAGE_LENGTH;
    }

    static long receiptsOffset(final int slots) {
        return digestsOffset(slots) + (long) slots * DIGEST_LENGTH;
    }

    static long framesOffset(final int slots) {
        final long end = receiptsOffset(slots) + (long) slots * RECEIPT_LENGTH;
        return Math.ceilDiv(end, FRAMES_ALIGNMENT) * FRAMES_ALIGNMENT;
    }

    static long length(final int slots) {
        return framesOffset(slots) + (long) slots * LatticeFrame.LENGTH;
    }
}
