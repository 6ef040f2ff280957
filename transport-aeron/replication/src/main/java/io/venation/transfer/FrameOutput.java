package io.venation.transfer;

import io.aeron.Publication;
import io.venation.aeron.FrameBatch;
import io.venation.aeron.FramePublication;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.session.Session;

/**
 * Sends the frames of a transfer in batches, and computes the head of their receipt chain. One thread: the sending
 * agent. Allocates nothing per frame.
 */
final class FrameOutput implements AutoCloseable {
    private final Session session;
    private final FramePublication publication;
    private final ReceiptChain chain;
    private final FrameBatch batch = new FrameBatch();
    private long count;

    FrameOutput(final Session session, final FramePublication publication, final FrameKernels kernels) {
        this.session = session;
        this.publication = publication;
        chain = new ReceiptChain(kernels);
    }

    /** Claims frames to fill. Returns null if the receiver must read first. */
    FrameBatch claim(final int wanted) {
        return flush() && isSent(publication.tryClaim(batch, wanted)) ? batch : null;
    }

    /** Returns the absolute address of the first receipt of the sealed batch. */
    long receipts() {
        return batch.frame(0).sealedAddress() + SealedFrameLayout.RECEIPT_OFFSET;
    }

    /** Sends the sealed batch. Returns its number of frames. */
    int commit() {
        final int sealed = batch.count();
        chain.append(receipts(), SealedFrameLayout.STRIDE, sealed);
        count += sealed;
        isSent(batch.commit());
        return sealed;
    }

    /** Sends the rest of the last batch. Returns false if the receiver must read first. */
    boolean flush() {
        return batch.count() == 0 || isSent(batch.commit());
    }

    private boolean isSent(final long result) {
        if (result >= 0) {
            return true;
        }
        if (result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION) {
            return false;
        }
        throw session.gone();
    }

    /** Returns the number of sent frames, which is also the sequence of the next one. */
    long count() {
        return count;
    }

    byte[] chainHead() {
        return chain.head();
    }

    @Override
    public void close() {
        publication.close();
    }
}
