package io.venation.node.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.internal.FrameSealer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Contains the data of one frame, which travels with a message. Protocols pass it on and never read it. Each node computes
 * the receipt id itself, so it need not trust a sender. Immutable.
 */
public final class Payload {
    /** Longest data in bytes. */
    public static final int LENGTH_LIMIT = LatticeFrame.LENGTH;

    private final byte[] data;
    private final Digest receiptId;

    /** Seals the frames of all payloads. */
    private static final class Sealer {
        private static final FrameKernels KERNELS = Kernels.select();
        private static final FrameSealer SEALER = new FrameSealer(KERNELS, Suite.DEFAULT, false);
        private static final ReceiptIds RECEIPT_IDS = new ReceiptIds(KERNELS);
        private static final MemorySegment FRAME = Arena.global().allocate(SealedFrameLayout.LENGTH, 64);

        static synchronized Digest receiptId(final byte... data) {
            final long frame = FRAME.address();
            OffHeap.put(frame + SealedFrameLayout.FRAME_OFFSET, data, 0, data.length);
            SEALER.seal(frame, SealedFrameLayout.LENGTH, 1, 0, new int[] {data.length});
            return Digest.read(RECEIPT_IDS.compute(frame + SealedFrameLayout.RECEIPT_OFFSET, ReceiptLayout.LENGTH, 1));
        }
    }

    private Payload(final byte[] data) {
        this.data = data;
        receiptId = Sealer.receiptId(data);
    }

    /**
     * Creates a payload.
     *
     * @param data up to {@link #LENGTH_LIMIT} bytes.
     * @return the payload.
     * @throws IllegalArgumentException if the data is too long.
     */
    public static Payload of(final byte... data) {
        if (data.length > LENGTH_LIMIT) {
            throw new IllegalArgumentException("data.length=" + data.length + ": must be at most " + LENGTH_LIMIT);
        }
        return new Payload(data.clone());
    }

    /** Returns a copy of the data. */
    public byte[] data() {
        return data.clone();
    }

    /** Returns the id of the frame's receipt, which covers the data and its length. */
    public Digest receiptId() {
        return receiptId;
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final Payload payload && receiptId.equals(payload.receiptId);
    }

    @Override
    public int hashCode() {
        return receiptId.hashCode();
    }

    @Override
    public String toString() {
        return data.length + " bytes, receipt " + receiptId;
    }
}
