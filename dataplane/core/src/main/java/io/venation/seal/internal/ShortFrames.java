package io.venation.seal.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.internal.ReceiptLayout;

/** Defines the short form of a sealed frame, which ends after the payload. The receiver restores the zeroes before it verifies. */
public final class ShortFrames {
    private ShortFrames() {}

    /** Returns the bytes of the short form of a valid sealed frame. */
    public static int length(final long address) {
        return SealedFrameLayout.FRAME_OFFSET + (int) payloadLength(address);
    }

    /**
     * Appends the zeroes to a short form.
     *
     * @param address of space for a whole sealed frame.
     * @param length  bytes that have arrived there.
     * @return false if the length is not the one in the receipt. Nothing is written then.
     */
    public static boolean restore(final long address, final int length) {
        if (length < SealedFrameLayout.FRAME_OFFSET
                || length > SealedFrameLayout.LENGTH
                || payloadLength(address) != length - SealedFrameLayout.FRAME_OFFSET) {
            return false;
        }
        OffHeap.zero(address + length, SealedFrameLayout.LENGTH - length);
        return true;
    }

    private static long payloadLength(final long address) {
        return OffHeap.getU64(address + SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.PAYLOAD_LENGTH_OFFSET);
    }
}
