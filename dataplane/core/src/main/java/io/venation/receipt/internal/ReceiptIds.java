package io.venation.receipt.internal;

import io.venation.hashing.FrameKernels;
import io.venation.internal.WorkMemory;
import java.lang.ref.Reference;
import java.util.Objects;

/**
 * Computes receipt ids in batches, with one kernel call per batch: {@code SHA3-256("HOLO-RECEIPT-1" ‖ the 128 bytes)}.
 *
 * <p>One thread: the one that owns the kernels. Allocates only at its first use.
 */
public final class ReceiptIds {
    /** The largest number of receipts in one call. */
    public static final int MAX_COUNT = 64;

    private final FrameKernels kernels;
    private final WorkMemory memory = new WorkMemory(MAX_COUNT * ReceiptLayout.DIGEST_LENGTH);

    /**
     * Creates an object that uses the kernels of the caller's thread.
     *
     * @param kernels compute SHA3-256.
     */
    public ReceiptIds(final FrameKernels kernels) {
        this.kernels = Objects.requireNonNull(kernels, "kernels");
    }

    /**
     * Computes the ids of receipts.
     *
     * @param firstReceiptAddress absolute address of the first receipt.
     * @param stride              bytes from the start of one receipt to the next.
     * @param count               number of receipts, 0..{@link #MAX_COUNT}.
     * @return absolute address of the contiguous ids, 32 bytes each. They are valid until the next call, and while this
     *     object is reachable.
     * @throws IllegalArgumentException if {@code count} is out of range.
     */
    public long compute(final long firstReceiptAddress, final long stride, final int count) {
        if (count < 0 || count > MAX_COUNT) {
            throw new IllegalArgumentException("count=" + count + " not in 0.." + MAX_COUNT);
        }
        final long ids = memory.address();
        kernels.receiptIds(firstReceiptAddress, stride, count, ids);
        Reference.reachabilityFence(memory);
        return ids;
    }

    void trim() {
        memory.trim();
    }
}
