package io.venation.transfer;

import io.venation.aeron.FrameBlock;
import io.venation.aeron.FrameBlockHandler;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.file.internal.target.FileCommitter;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.seal.RejectReason;
import io.venation.session.SessionException;
import java.io.IOException;
import java.util.Arrays;
import org.agrona.CloseHelper;

/**
 * Receives the verified frames of a transfer, and computes the head of their receipt chain. One thread: the receiving
 * agent. Allocates nothing per frame.
 */
final class FrameInput implements FrameBlockHandler, AutoCloseable {
    private final FrameImage image;
    private final ReceiptChain chain;
    /** Null if the receipts are not kept. */
    private final ReceiptFile receipts;

    private InboundContent content;
    private long count;
    private RuntimeException failure;

    FrameInput(final FrameImage image, final FrameKernels kernels, final ReceiptFile receipts) {
        this.image = image;
        this.receipts = receipts;
        chain = new ReceiptChain(kernels);
    }

    /**
     * Passes the expected frames on.
     *
     * @return the number of frames.
     * @throws SessionException if a frame does not verify or the content rejects it.
     */
    int poll(final InboundContent target) {
        content = target;
        final int expected = target.expectedFrames();
        final int polled = expected == 0 ? 0 : image.blockPoll(this, expected);
        if (failure != null) {
            throw failure;
        }
        return polled;
    }

    @Override
    public void onBlock(final FrameBlock block) {
        if (failure != null) {
            return;
        }
        try {
            final String refusal = content.put(block);
            if (refusal != null) {
                reject(block.position(), refusal);
                return;
            }
        } catch (final IOException e) {
            failure = new SessionException(content.describe(e), e);
            return;
        } catch (final RuntimeException e) {
            failure = e;
            return;
        }
        chain.append(block.receipts(), block.receiptStride(), block.count());
        count += block.count();
        try {
            if (receipts != null) {
                receipts.append(block.receipts(), block.count() * block.receiptStride());
            }
        } catch (final IOException e) {
            failure = new SessionException("receipts: " + FileCommitter.reason(e), e);
        }
    }

    @Override
    public void onRejected(final long position, final RejectReason reason) {
        if (failure == null) {
            reject(position, reason.sentence());
        }
    }

    private void reject(final long position, final String reason) {
        failure = new SessionException(
                FailureCode.FRAME_REJECTED,
                "frame at sequence " + count + " (stream position " + position + ") does not verify: " + reason + "; "
                        + content.afterRejection());
    }

    /** Returns the number of received frames, which is also the sequence of the next one. */
    long count() {
        return count;
    }

    byte[] chainHead() {
        return chain.head();
    }

    /** Compares the head of the receipt chain with the sender's. */
    void requireChainHead(final byte[] expected) {
        if (!Arrays.equals(chain.head(), expected)) {
            throw new SessionException("the head of the receipt chain differs from the sender's");
        }
    }

    boolean isClosed() {
        return image.isClosed();
    }

    /** Gives the file of receipts its name. */
    void commit() throws IOException {
        if (receipts != null) {
            receipts.commit();
        }
    }

    @Override
    public void close() {
        image.close();
        CloseHelper.quietClose(receipts);
    }
}
