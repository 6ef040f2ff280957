package io.venation.link;

import io.venation.frame.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalGap;
import io.venation.journal.JournalReader;
import io.venation.journal.SegmentHeader;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptChain;
import io.venation.receipt.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.seal.RejectReason;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a stream from its journal, at any site, and verifies each frame. The writer can be another process.
 *
 * <p>Only the receipt chain covers the length of a payload. At the end of each segment and of the journal, the reader
 * compares the head of this chain with the recorded one.
 *
 * <p>The reader returns only frames that never change, see {@link JournalControl#readable()}. One thread. Allocates
 * nothing between segments of the journal.
 */
public final class LinkReader implements AutoCloseable {
    /**
     * The next frame is no longer in the journal, or has never been there ({@link JournalGap}). Call {@link #skip()} to
     * continue with the next one.
     */
    public static final int NOT_KEPT = JournalReader.NOT_KEPT;
    /**
     * The next frame is damaged. A source or sink on the same journal fetches it from the other site: poll again later, or
     * call {@link #skip()}.
     */
    public static final int DAMAGED = -2;

    /** Receives verified frames. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Receives the payload of a frame.
         *
         * @param sequence of the frame.
         * @param buffer   contains the payload, valid until the method returns.
         * @param offset   of the first byte.
         * @param length   bytes, 0..12,288.
         */
        void onFrame(long sequence, DirectBuffer buffer, int offset, int length);
    }

    private final Path directory;
    private final JournalControl control;
    private final JournalReader journal;
    private final FrameVerifier verifier;
    /** Contains the receipts of the delivered frames if its length is {@link #next}. */
    private final ReceiptChain chain;

    private final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final byte[] endHead = new byte[ReceiptLayout.DIGEST_LENGTH];
    /** A recorded position. {@link #endHead} is the head of the receipt chain there. */
    private long end;
    /** Sequence of the last recorded head with which the receipts were compared. */
    private long compared;

    private final UnsafeBuffer frames = new UnsafeBuffer(0, 0);
    private long next;
    private boolean isClosed;
    /** Whether a handler can be using {@link #frames}. */
    private boolean isDelivering;

    private RejectReason damage = RejectReason.NONE;

    /**
     * Opens a journal.
     *
     * @param directory of the journal.
     * @param from      sequence of the first frame to read.
     * @param kernels   of the calling thread.
     * @throws IOException if the directory contains no journal.
     */
    public LinkReader(final Path directory, final long from, final FrameKernels kernels) throws IOException {
        this.directory = directory;
        control = JournalControl.open(directory);
        journal = new JournalReader(directory, control, kernels);
        verifier = new FrameVerifier(kernels, control.header().suite());
        chain = new ReceiptChain(kernels);
        frames.wrap(journal.address(), JournalReader.BATCH_LIMIT * SealedFrameLayout.LENGTH);
        next = from;
    }

    /**
     * Delivers the next frames in order.
     *
     * @param handler receives the frames. If it throws, the next call continues after that frame.
     * @return the number of frames, 0 if there are no new ones, {@link #NOT_KEPT} or {@link #DAMAGED}.
     * @throws StoreException if the length of a delivered payload is not the original one.
     * @throws IOException    if the disk fails.
     */
    public int poll(final Handler handler) throws IOException {
        if (next >= end) {
            end = control.copyReadable(endHead);
        }
        final long readable = control.readable();
        final int count = journal.read(next, end > next ? Math.min(end, readable) : readable);
        if (count <= 0) {
            if (count == NOT_KEPT && next >= control.first()) {
                onMissing();
            }
            return count;
        }
        if (next % control.header().segmentFrames() == 0) {
            final SegmentHeader segment = journal.segmentHeader(next);
            if (segment == null) {
                control.damaged(next);
            } else {
                requireLengths(segment.chainHead());
            }
        }
        final long good = verifier.verify(journal.address(), SealedFrameLayout.LENGTH, count, next, true);
        final int goodCount = Long.numberOfTrailingZeros(~good);
        if (goodCount == 0) {
            damage = verifier.reason(0);
            control.damaged(next);
            return DAMAGED;
        }
        if (chain.length() == next) {
            chain.append(journal.address() + SealedFrameLayout.RECEIPT_OFFSET, SealedFrameLayout.LENGTH, goodCount);
        }
        isDelivering = true;
        try {
            return deliver(handler, goodCount);
        } finally {
            isDelivering = false;
            if (isClosed) {
                close();
            }
        }
    }

    private int deliver(final Handler handler, final int goodCount) throws StoreException {
        for (int i = 0; i < goodCount; i++) {
            final long sequence = next++;
            handler.onFrame(
                    sequence,
                    frames,
                    i * SealedFrameLayout.LENGTH + SealedFrameLayout.FRAME_OFFSET,
                    verifier.payloadLength(i));
            if (isClosed || next != sequence + 1) { // the handler has closed or moved this reader
                return i + 1;
            }
        }
        if (next == end) {
            requireLengths(endHead);
        }
        return goodCount;
    }

    /** Reports a missing or truncated file, unless the journal has never received the frame. */
    private void onMissing() throws IOException {
        final JournalGap gap = journal.nextGap(next);
        if (gap == null || !gap.contains(next)) {
            control.damaged(next);
        } else if (gap.first() == next && gap.chainHead() != null) {
            requireLengths(gap.chainHead());
        }
    }

    private void requireLengths(final Digest recordedHead) throws StoreException {
        final byte[] bytes = new byte[ReceiptLayout.DIGEST_LENGTH];
        recordedHead.write(bytes, 0);
        requireLengths(bytes);
    }

    /** Compares the receipts of the delivered frames with a recorded head. After a gap, the chain continues there. */
    private void requireLengths(final byte[] recordedHead) throws StoreException {
        chain.head(head, 0);
        final boolean isContinuous = chain.length() == next;
        final boolean isRecorded = Arrays.equals(head, recordedHead);
        if (!isContinuous || !isRecorded) {
            chain.reset(next, Digest.read(recordedHead, 0));
        }
        final long first = compared;
        compared = next;
        if (isContinuous && !isRecorded) {
            control.damaged(first);
            throw new StoreException(
                    directory,
                    "a payload in the frames from " + first + " to " + (next - 1)
                            + " does not have its original length. A running `venation link source` or `venation link sink`"
                            + " repairs it from the other site. Then read these frames again: --from " + first);
        }
    }

    /**
     * Returns why the next frame is damaged.
     *
     * @return the reason of the last {@link #DAMAGED}.
     */
    public RejectReason damage() {
        return damage;
    }

    /**
     * Continues after a missing or damaged frame. Frames that are missing together are skipped together.
     *
     * @return the sequence of the next frame.
     * @throws IOException if the directory cannot be read.
     */
    public long skip() throws IOException {
        final int count = journal.read(next, control.readable());
        next = count == NOT_KEPT ? journal.nextKept(next) : next + 1;
        return next;
    }

    /**
     * Continues at another frame.
     *
     * @param sequence of the next frame to read, ≥ 0.
     */
    public void seek(final long sequence) {
        next = sequence;
    }

    /**
     * Returns the sequence of the next frame.
     *
     * @return ≥ 0.
     */
    public long next() {
        return next;
    }

    /**
     * Returns the positions of the journal.
     *
     * @return the control file, open as long as this reader.
     */
    public JournalControl control() {
        return control;
    }

    /** Closes the files. If a handler calls this method, they stay open until it returns. */
    @Override
    public void close() {
        isClosed = true;
        if (!isDelivering) {
            CloseHelper.quietCloseAll(journal, control);
        }
    }
}
