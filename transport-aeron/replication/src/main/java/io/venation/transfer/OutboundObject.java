package io.venation.transfer;

import io.venation.aeron.FrameBatch;
import io.venation.codec.session.FailureCode;
import io.venation.codec.transfer.ObjectEndEncoder;
import io.venation.codec.transfer.OfferEncoder;
import io.venation.codec.transfer.OfferReplyDecoder;
import io.venation.frame.LatticeFrame;
import io.venation.frame.OffHeap;
import io.venation.frame.SealedFrameLayout;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.ObjectLayout;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.session.ControlText;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.store.FrameSource;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Sends an object to a receiver with a store. It offers the frames of the object and sends those that the receiver
 * requests. It waits for replies only when the window is full.
 *
 * <pre>
 * source ─step─► window ─Offer─► receiver
 *     │   ◄─OfferReply─
 *     └─fill─► frame stream
 * </pre>
 *
 * <p>One thread: the sending agent.
 */
final class OutboundObject implements OutboundContent {
    private final Session session;
    private final FrameOutput frames;
    private final OfferWindow window;
    private final ObjectSource source;
    /** Whether the window holds the frames themselves, which were hashed when they were added. */
    private final boolean isHashed;

    private final OfferEncoder offer = new OfferEncoder();
    private final byte[] digests = new byte[TransferProtocol.OFFER_LIMIT * OfferWindow.DIGEST_LENGTH];
    private final byte[] wanted = new byte[TransferProtocol.OFFER_LIMIT / 8];
    private final long[] positions = new long[FrameBatch.LIMIT];
    private volatile long byteCount;
    private boolean hasAll;
    /** Null until all frames are sent. */
    private Digest root;

    private long fileCount;

    OutboundObject(
            final Session session,
            final FrameOutput frames,
            final TransferSource content,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final Consumer<String> onWarning) {
        this.session = session;
        this.frames = frames;
        isHashed = content instanceof TransferSource.Files;
        final int highestVersion = session.version() >= TransferProtocol.MODES_VERSION
                ? ObjectLayout.EXTENDED_VERSION
                : ObjectLayout.VERSION;
        switch (content) {
            case final TransferSource.Files files -> {
                window = new OfferWindow(kernels, digestAlgorithm, digest -> FrameSource.NOT_FOUND);
                source =
                        new FileTreeSource(window, files.path(), bytes -> byteCount = bytes, highestVersion, onWarning);
            }
            case final TransferSource.StoredObject object -> {
                window = new OfferWindow(kernels, digestAlgorithm, object.frames());
                source = new StoredSource(
                        window,
                        object.frames(),
                        object.root(),
                        kernels,
                        digestAlgorithm,
                        bytes -> byteCount = bytes,
                        highestVersion);
            }
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>Sends requested frames even if the control stream is back-pressured, because the receiver frees its space only
     * when frames arrive.
     */
    @Override
    public int doWork() {
        final int sent = sendWanted();
        if (session.flush() == 0) {
            return sent;
        }
        if (!hasAll || !window.isEmpty() || !frames.flush()) {
            return sent + offer();
        }
        end();
        return 1;
    }

    private int sendWanted() {
        final int count = window.wanted(positions);
        final FrameBatch batch = count == 0 ? null : frames.claim(count);
        if (batch == null) {
            return 0;
        }
        try {
            fill(batch);
            if (isHashed) {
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
            if (isHashed) {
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

    /** Offers frames or adds more to the window. Returns the work done. */
    private int offer() {
        final boolean steps = !hasAll && !window.hasWanted() && window.hasRoom(ObjectSource.STEP_COUNT);
        final int unannounced = window.unannouncedCount();
        if (unannounced >= TransferProtocol.OFFER_LIMIT || unannounced > 0 && !steps) {
            final int count = Math.min(unannounced, TransferProtocol.OFFER_LIMIT);
            window.announce(count, digests);
            session.out().begin(offer).putDigests(digests, 0, count * OfferWindow.DIGEST_LENGTH);
            session.out().end();
            return 1;
        }
        if (steps) {
            hasAll = !source.step();
            return 1;
        }
        return 0;
    }

    @Override
    public void onOfferReply(final OfferReplyDecoder message) {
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

    @Override
    public void onFileCheckReply(final boolean isInPlace) {
        throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the receiver answers a question about a file");
    }

    @Override
    public boolean hasProgressed() {
        return frames.count() > 0;
    }

    private void end() {
        root = source.root();
        final byte[] rootBytes = new byte[OfferWindow.DIGEST_LENGTH];
        root.write(rootBytes, 0);
        final byte[] head = frames.chainHead();
        byteCount = source.byteCount();
        fileCount = source.fileCount();
        session.out()
                .begin(new ObjectEndEncoder())
                .putRoot(rootBytes, 0, rootBytes.length)
                .offeredCount(window.offeredCount())
                .frameCount(frames.count())
                .fileCount(fileCount)
                .byteCount(byteCount)
                .putChainHead(head, 0, head.length);
        session.out().end();
    }

    @Override
    public boolean isSent() {
        return root != null;
    }

    @Override
    public String file() {
        return null;
    }

    @Override
    public long byteCount() {
        return byteCount;
    }

    @Override
    public long sentBytes() {
        return byteCount;
    }

    @Override
    public long fileCount() {
        return fileCount;
    }

    @Override
    public long sharedCount() {
        return window.sharedCount();
    }

    @Override
    public Digest root() {
        return root;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(source, window);
    }
}
