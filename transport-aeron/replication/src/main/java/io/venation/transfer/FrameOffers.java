package io.venation.transfer;

import io.venation.aeron.FrameBatch;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.transfer.OfferEncoder;
import io.venation.internal.codec.transfer.OfferReplyDecoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.store.FrameSource;

/** Offers the frames of an {@link OfferWindow}, and sends those that the receiver requests. One thread: the sending agent. */
final class FrameOffers {
    /** The kind of frames in the window. */
    enum Content {
        /** Frames of a store. They are hashed again, because they may be damaged. */
        STORED_FRAMES,
        /** Copies of frames, which were hashed when they were added. */
        HASHED_FRAMES,
        /** Hashed copies of the chunks of a file. Their offers include the lengths. */
        CHUNKS
    }

    private final Session session;
    private final FrameOutput frames;
    private final OfferWindow window;
    private final Content content;
    private final OfferEncoder offer = new OfferEncoder();
    private final byte[] digests = new byte[TransferProtocol.OFFER_LIMIT * OfferWindow.DIGEST_LENGTH];
    private final byte[] lengths = new byte[TransferProtocol.OFFER_LIMIT * Short.BYTES];
    private final byte[] wanted = new byte[TransferProtocol.OFFER_LIMIT / 8];
    private final long[] positions = new long[FrameBatch.LIMIT];

    FrameOffers(final Session session, final FrameOutput frames, final OfferWindow window, final Content content) {
        this.session = session;
        this.frames = frames;
        this.window = window;
        this.content = content;
    }

    /** Writes an offer if it is full, or if no more frames follow at once. Returns whether it has written one. */
    boolean offer(final boolean expectsMore) {
        final int count = Math.min(window.unannouncedCount(), TransferProtocol.OFFER_LIMIT);
        if (count == 0 || (expectsMore && count < TransferProtocol.OFFER_LIMIT)) {
            return false;
        }
        final int lengthCount = content == Content.CHUNKS ? count : 0;
        window.chunkLengths(lengthCount, lengths);
        window.announce(count, digests);
        session.out()
                .begin(offer)
                .putDigests(digests, 0, count * OfferWindow.DIGEST_LENGTH)
                .putLengths(lengths, 0, lengthCount * Short.BYTES);
        session.out().end();
        return true;
    }

    void onReply(final OfferReplyDecoder message) {
        final int length = message.framesLength();
        ControlText.requireLength(length, wanted.length);
        final int count = message.count();
        message.getFrames(wanted, 0, length);
        if (length != (count + 7) / 8) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "the receiver's reply to " + count + " frames has " + length + " bytes");
        }
        window.answer(count, wanted);
    }

    /** Sends a batch of requested frames. Returns their number. */
    int sendWanted() {
        final int count = window.wanted(positions);
        final FrameBatch batch = count == 0 ? null : frames.claim(count);
        if (batch == null) {
            return 0;
        }
        try {
            fill(batch);
            if (content != Content.STORED_FRAMES) {
                batch.sealHashed();
            } else {
                batch.seal();
                requireOffered(batch);
            }
        } catch (final RuntimeException e) {
            batch.abort();
            throw e;
        }
        window.sent(positions, batch.count());
        return frames.commit();
    }

    private void fill(final FrameBatch batch) {
        for (int i = 0; i < batch.count(); i++) {
            final long frame = window.frame(positions[i]);
            if (frame == FrameSource.NOT_FOUND) {
                throw StoredSource.missing(Digest.read(window.digest(positions[i])));
            }
            OffHeap.copy(frame, batch.frame(i).address(), LatticeFrame.LENGTH);
            if (content != Content.STORED_FRAMES) {
                OffHeap.copy(
                        window.digest(positions[i]),
                        frames.receipts() + ReceiptLayout.DIGEST_OFFSET + (long) i * SealedFrameLayout.STRIDE,
                        OfferWindow.DIGEST_LENGTH);
            }
        }
    }

    private void requireOffered(final FrameBatch batch) {
        final long sealed = frames.receipts() + ReceiptLayout.DIGEST_OFFSET;
        for (int i = 0; i < batch.count(); i++) {
            final long digest = window.digest(positions[i]);
            if (!OffHeap.isSame(sealed + (long) i * SealedFrameLayout.STRIDE, digest, OfferWindow.DIGEST_LENGTH)) {
                throw StoredSource.damaged(Digest.read(digest));
            }
        }
    }
}
