package io.venation.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import java.util.Arrays;

/**
 * Records where the hole at the end of each slot of a segment starts. A new frame must overwrite all pages before it.
 * The slots of an existing file start as unknown, because even an unused one can contain bytes from a killed writer.
 *
 * <p>One thread, that of the store. Allocates nothing after construction.
 */
final class SlotPages {
    private static final int PAGE_LENGTH = StoreFileLayout.PAGE_LENGTH;
    private static final byte UNKNOWN = -1;

    private final byte[] pageCounts;

    SlotPages(final int slotCount) {
        pageCounts = new byte[slotCount];
        Arrays.fill(pageCounts, UNKNOWN);
    }

    /** Returns the length of the frame at an address without the zero pages at its end. */
    static int usedLength(final long frame) {
        int length = LatticeFrame.LENGTH;
        while (length > 0 && isZeroPage(frame + length - PAGE_LENGTH)) {
            length -= PAGE_LENGTH;
        }
        return length;
    }

    /** For most pages with data, the first word decides. */
    private static boolean isZeroPage(final long page) {
        return OffHeap.getU64(page) == 0 && OffHeap.isZero(page, PAGE_LENGTH);
    }

    boolean isKnown(final int slot) {
        return pageCounts[slot] != UNKNOWN;
    }

    /** Records that consecutive slots are holes. */
    void onReleased(final int slot, final int count) {
        Arrays.fill(pageCounts, slot, slot + count, (byte) 0);
    }

    /** Records a write of whole pages to a slot. Returns the length that the write needs to cover all old bytes too. */
    int cover(final int slot, final int usedLength) {
        final int length = isKnown(slot) ? Math.max(usedLength, pageCounts[slot] * PAGE_LENGTH) : LatticeFrame.LENGTH;
        pageCounts[slot] = (byte) (length / PAGE_LENGTH);
        return length;
    }
}
