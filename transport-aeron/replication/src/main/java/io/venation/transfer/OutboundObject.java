package io.venation.transfer;

import io.venation.file.OmittedEntries;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.transfer.ObjectEndEncoder;
import io.venation.internal.codec.transfer.OfferReplyDecoder;
import io.venation.receipt.Digest;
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
    private final OmittedEntries omitted;
    private final FrameOffers offers;
    private volatile long byteCount;
    private boolean hasAll;
    /** Null until all frames are sent. */
    private Digest root;

    private long fileCount;

    OutboundObject(
            final Session session,
            final FrameOutput frames,
            final TransferSource content,
            final SendOptions options,
            final FrameKernels kernels,
            final DigestAlgorithm digestAlgorithm,
            final Consumer<String> onWarning) {
        this.session = session;
        this.frames = frames;
        omitted = options.omitted();
        switch (content) {
            case final TransferSource.Files files -> {
                window = new OfferWindow(kernels, digestAlgorithm, digest -> FrameSource.NOT_FOUND);
                source = new FileTreeSource(window, files.path(), options, bytes -> byteCount = bytes, onWarning);
            }
            case final TransferSource.StoredObject object -> {
                window = new OfferWindow(kernels, digestAlgorithm, object.frames());
                source = new StoredSource(
                        window, object.frames(), object.root(), kernels, digestAlgorithm, bytes -> byteCount = bytes);
            }
        }
        offers = new FrameOffers(
                session,
                frames,
                window,
                content instanceof TransferSource.Files
                        ? FrameOffers.Content.HASHED_FRAMES
                        : FrameOffers.Content.STORED_FRAMES);
    }

    /**
     * {@inheritDoc}
     *
     * <p>Sends requested frames even if the control stream is back-pressured, because the receiver frees its space only
     * when frames arrive.
     */
    @Override
    public int doWork() {
        final int sent = offers.sendWanted();
        if (session.flush() == 0) {
            return sent;
        }
        if (!hasAll || !window.isEmpty() || !frames.flush()) {
            return sent + offer();
        }
        end();
        return 1;
    }

    /** Offers frames or adds more to the window. Returns the work done. */
    private int offer() {
        final boolean steps = !hasAll && !window.hasWanted() && window.hasRoom(ObjectSource.STEP_COUNT);
        if (offers.offer(steps)) {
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
        offers.onReply(message);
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
                .unreadCount(omitted.failedCount())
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
