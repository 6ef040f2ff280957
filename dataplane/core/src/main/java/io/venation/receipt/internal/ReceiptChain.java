package io.venation.receipt.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.Digest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;

/**
 * Computes the hash chain over the receipts of a transfer, in the order of their sequences from 0: {@code c_k =
 * SHA3-256("HOLO-CHAIN-1" ‖ c_{k−1} ‖ k u64 ‖ receipt id_k)}, {@code c_0} = 32 zero bytes, k = sequence + 1.
 *
 * <p>Receipt ids are hashed in batches. The chain step is serial, one Keccak permutation per receipt. Both ends compute
 * the chain; frames do not carry it. One thread: the one that owns the kernels. Allocates nothing after its first call,
 * except in {@link #head()}.
 */
public final class ReceiptChain {
    private final FrameKernels kernels;
    private final ReceiptIds receiptIds;
    private final MemorySegment memory;
    private final long head;
    private long length;

    /**
     * Creates an empty chain.
     *
     * @param kernels compute SHA3-256; they belong to the caller's thread.
     */
    public ReceiptChain(final FrameKernels kernels) {
        this.kernels = kernels;
        receiptIds = new ReceiptIds(kernels);
        memory = Arena.ofAuto().allocate(ReceiptLayout.DIGEST_LENGTH, 64);
        head = memory.address();
    }

    /**
     * Continues another chain.
     *
     * @param length number of receipts that the head covers, ≥ 0.
     * @param head   head of that chain.
     */
    public void reset(final long length, final Digest head) {
        this.length = length;
        head.write(this.head);
        Reference.reachabilityFence(memory);
    }

    /**
     * Appends receipts in the order in which they lie in memory.
     *
     * @param firstReceiptAddress absolute address of the first receipt.
     * @param stride              bytes from the start of one receipt to the next.
     * @param count               number of receipts, ≥ 0.
     * @throws IllegalArgumentException if {@code count} is negative.
     */
    public void append(final long firstReceiptAddress, final long stride, final int count) {
        if (count < 0) {
            throw new IllegalArgumentException("count=" + count + " not ≥ 0");
        }
        for (int from = 0; from < count; from += ReceiptIds.MAX_COUNT) {
            final int batch = Math.min(ReceiptIds.MAX_COUNT, count - from);
            appendIds(receiptIds.compute(firstReceiptAddress + from * stride, stride, batch), batch);
        }
    }

    /**
     * Appends receipts whose ids are already known.
     *
     * @param ids   absolute address of the contiguous ids, 32 bytes each.
     * @param count number of ids, ≥ 0.
     */
    public void appendIds(final long ids, final int count) {
        kernels.receiptChain(ids, count, length + 1, head);
        length += count;
        Reference.reachabilityFence(memory);
    }

    /**
     * Returns the number of receipts that the head covers.
     *
     * @return k, ≥ 0. This is also the sequence of the next receipt.
     */
    public long length() {
        return length;
    }

    /**
     * Copies the chain head into an array.
     *
     * @param out    receives 32 bytes.
     * @param offset first index written, 0 ≤ offset ≤ out.length − 32.
     */
    public void head(final byte[] out, final int offset) {
        OffHeap.get(head, out, offset, ReceiptLayout.DIGEST_LENGTH);
        Reference.reachabilityFence(memory);
    }

    /**
     * Returns a copy of the chain head. Allocates an array.
     *
     * @return 32 bytes.
     */
    public byte[] head() {
        final byte[] out = new byte[ReceiptLayout.DIGEST_LENGTH];
        head(out, 0);
        return out;
    }

    /** Frees the direct memory for receipt ids now, instead of leaving it to the garbage collector. The chain stays usable. */
    public void trim() {
        receiptIds.trim();
    }
}
