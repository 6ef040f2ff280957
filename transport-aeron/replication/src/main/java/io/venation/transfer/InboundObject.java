package io.venation.transfer;

import io.venation.aeron.FrameBlock;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.file.internal.target.FileCommitter;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.transfer.ObjectEndDecoder;
import io.venation.internal.codec.transfer.OfferDecoder;
import io.venation.internal.codec.transfer.OfferReplyEncoder;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.replica.FetchListener;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.agrona.DirectBuffer;

/**
 * Receives an object into a store. It requests the offered frames that the store lacks. They must arrive in the
 * requested order. After the last frame, it checks that all frames reachable from the root are present, calls fsync,
 * pins the root and calls fsync again. If a transfer ends early, its frames stay in the store without a pin, so the
 * next transfer does not send them again.
 *
 * <p>One thread: the receiving agent, which is also the writer of the store. Each fsync runs on its own thread.
 */
final class InboundObject implements InboundContent {
    /** The largest number of requested frames that have not arrived. */
    private static final int PENDING_LIMIT = OfferWindow.LIMIT;

    private static final int DIGEST_LENGTH = OfferWindow.DIGEST_LENGTH;
    /** Nodes that one turn checks, so that other transfers do not wait for longer. */
    private static final int NODES_PER_TURN = 4;
    /** Number of frames between two background fsyncs: 64 MiB. */
    private static final int FORCE_INTERVAL = (64 << 20) / LatticeFrame.LENGTH;

    private enum State {
        RECEIVE,
        FOLLOW,
        FORCE,
        FORCE_PIN,
        DONE
    }

    private final Session session;
    private final InboundRequest request;
    private final FrameInput frames;
    private final RootedStore store;
    private final StoreSpace space;
    private final FrameKernels kernels;
    private final Suite suite;
    private final boolean keepsReceipts;
    private final MemorySegment memory =
            Arena.ofAuto().allocate((PENDING_LIMIT + FrameImage.BATCH_LIMIT + 1L) * DIGEST_LENGTH, Long.BYTES);
    private final long pending = memory.address();
    private final long blockDigests = pending + (long) PENDING_LIMIT * DIGEST_LENGTH;
    private final long rootDigest = blockDigests + (long) FrameImage.BATCH_LIMIT * DIGEST_LENGTH;
    private final OfferDecoder offer = new OfferDecoder();
    private final OfferReplyEncoder reply = new OfferReplyEncoder();
    private final byte[] digests = new byte[TransferProtocol.OFFER_LIMIT * DIGEST_LENGTH];
    private final byte[] wanted = new byte[TransferProtocol.OFFER_LIMIT / 8];

    private State state = State.RECEIVE;
    private long offeredCount;
    private long wantedCount;
    private long arrivedCount;
    private long forcedCount;
    private long fileCount;
    private long byteCount;
    /** Null until the last message. */
    private Digest root;

    private ReplicaFetch fetch;
    private String fault;
    private CompletableFuture<Void> forcing;

    /**
     * Creates the receiver of one object.
     *
     * @param session with the sender.
     * @param frames  counts the frames.
     * @param target  the store.
     * @param suite   of the sender; its address hash must be the store's.
     * @param kernels of the receiving thread.
     * @param space   of the store.
     */
    InboundObject(
            final Session session,
            final InboundRequest request,
            final FrameInput frames,
            final ReceiveOptions.Store target,
            final Suite suite,
            final FrameKernels kernels,
            final StoreSpace space) {
        this.session = session;
        this.request = request;
        this.frames = frames;
        this.store = target.frames();
        this.suite = suite;
        this.kernels = kernels;
        this.space = space;
        keepsReceipts = suite.equals(target.suite());
        space.enter();
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        final long pendingCount = wantedCount - arrivedCount;
        return templateId == OfferDecoder.TEMPLATE_ID
                ? pendingCount <= PENDING_LIMIT - TransferProtocol.OFFER_LIMIT && session.flush() == 1
                : pendingCount == 0;
    }

    @Override
    public boolean isWaitingForDisk() {
        return false; // an fsync in progress does not delay the next message
    }

    @Override
    public int expectedFrames() {
        return (int) Math.min(FrameImage.BATCH_LIMIT, wantedCount - arrivedCount);
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        final int blockLength = header.blockLength();
        final int version = header.version();
        switch (header.templateId()) {
            case OfferDecoder.TEMPLATE_ID -> onOffer(offer.wrap(buffer, offset, blockLength, version));
            case ObjectEndDecoder.TEMPLATE_ID ->
                onEnd(new ObjectEndDecoder().wrap(buffer, offset, blockLength, version));
            default -> throw InboundTransfer.unexpected(header);
        }
    }

    /** Replies with one bit per frame, set if the frame is requested. */
    private void onOffer(final OfferDecoder message) {
        final int length = message.digestsLength();
        ControlText.requireLength(length, digests.length);
        if (length == 0 || length % DIGEST_LENGTH != 0) {
            throw new SessionException(
                    FailureCode.PROTOCOL_VIOLATION,
                    "offer of " + length + " bytes: must be a multiple of " + DIGEST_LENGTH);
        }
        message.getDigests(digests, 0, length);
        final int count = length / DIGEST_LENGTH;
        Arrays.fill(wanted, (byte) 0);
        for (int i = 0; i < count; i++) {
            final long digest = pendingDigest(wantedCount);
            OffHeap.put(digest, digests, i * DIGEST_LENGTH, DIGEST_LENGTH);
            if (!store.contains(digest)) {
                wanted[i / 8] |= (byte) (1 << i % 8);
                wantedCount++;
            }
        }
        offeredCount += count;
        session.out().begin(reply).count(count).putFrames(wanted, 0, (count + 7) / 8);
        session.out().end();
        session.flush();
        Reference.reachabilityFence(this);
    }

    @Override
    public String put(final FrameBlock block) {
        final int count = block.count();
        for (int i = 0; i < count; i++) {
            final long digest = block.receipts() + (long) i * block.receiptStride() + ReceiptLayout.DIGEST_OFFSET;
            final long expected = pendingDigest(arrivedCount + i);
            if (!OffHeap.isSame(digest, expected, DIGEST_LENGTH)) {
                return "its digest is " + Digest.read(digest) + ", expected " + Digest.read(expected);
            }
            if (block.payloadLength(i) != LatticeFrame.LENGTH) {
                return "payload length " + block.payloadLength(i) + ", expected " + LatticeFrame.LENGTH;
            }
            OffHeap.copy(digest, blockDigests + (long) i * DIGEST_LENGTH, DIGEST_LENGTH);
        }
        try {
            store.putVerified(
                    block.frame(0).address(),
                    SealedFrameLayout.STRIDE,
                    count,
                    -1L,
                    blockDigests,
                    keepsReceipts ? block.receipts() : 0);
        } catch (final UncheckedIOException e) {
            space.full();
            throw e;
        }
        arrivedCount += count;
        if (arrivedCount - forcedCount >= FORCE_INTERVAL && isForced()) {
            forcedCount = arrivedCount;
            force(State.RECEIVE);
        }
        Reference.reachabilityFence(this);
        return null;
    }

    /** Starts the check of all frames reachable from the root. */
    private void onEnd(final ObjectEndDecoder message) {
        request.onEnd(message.unreadCount());
        if (message.frameCount() != frames.count() || message.offeredCount() != offeredCount) {
            throw new SessionException("the transfer ended with " + frames.count() + " frames of " + offeredCount
                    + " offered, the sender counts " + message.frameCount() + " of " + message.offeredCount());
        }
        final byte[] digest = new byte[DIGEST_LENGTH];
        message.getChainHead(digest, 0, digest.length);
        frames.requireChainHead(digest);
        message.getRoot(digest, 0, digest.length);
        root = Digest.read(digest, 0);
        fileCount = message.fileCount();
        byteCount = message.byteCount();
        fetch = new ReplicaFetch(store, kernels, suite.digestAlgorithm(), List.of(), new Faults());
        fetch.begin(root, null);
        state = State.FOLLOW;
    }

    /** Keeps only the first fault. */
    private final class Faults implements FetchListener {
        @Override
        public void onMissing(final Digest digest) {
            note(digest, "is not in the store and was not sent");
        }

        @Override
        public void onMalformed(final Digest digest, final FrameFault malformed) {
            note(digest, "is malformed: " + malformed.sentence());
        }

        private void note(final Digest digest, final String what) {
            if (fault == null) {
                fault = "frame " + digest + " " + what;
            }
        }
    }

    @Override
    public String afterRejection() {
        return "nothing is pinned";
    }

    @Override
    public boolean isEnded() {
        return root != null;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Runs the next step of the check, the fsyncs or the pin.
     *
     * @throws SessionException if a reachable frame is missing or malformed.
     */
    @Override
    public boolean finish() {
        switch (state) {
            case FOLLOW -> follow();
            case FORCE -> {
                if (isForced()) {
                    pin();
                }
            }
            case FORCE_PIN -> {
                if (isForced()) {
                    state = State.DONE;
                }
            }
            case RECEIVE, DONE -> {
                // nothing to do
            }
        }
        return state == State.DONE;
    }

    private void follow() {
        boolean goesOn = true;
        for (int i = 0; goesOn && i < NODES_PER_TURN; i++) {
            goesOn = fetch.step();
        }
        if (fault != null) {
            throw new SessionException("root " + root + " is not pinned: " + fault);
        }
        if (!goesOn) {
            fetch = null;
            force(State.FORCE);
        }
    }

    private void pin() {
        space.rooted();
        root.write(rootDigest);
        if (!store.isPinned(rootDigest)) {
            store.pin(rootDigest);
        }
        force(State.FORCE_PIN);
        Reference.reachabilityFence(this);
    }

    private void force(final State next) {
        // The last force runs even if the store had everything, because it fails if the store was deleted.
        if (next == State.FORCE_PIN || store.durablePosition() < store.position()) {
            final CompletableFuture<Void> before =
                    forcing == null ? CompletableFuture.completedFuture(null) : forcing; // close() must wait for both
            forcing = before.thenRunAsync(
                    store::force,
                    work -> Thread.ofPlatform().daemon().name("venation-force").start(work));
        }
        state = next;
    }

    private boolean isForced() {
        if (forcing == null) {
            return true;
        }
        if (!forcing.isDone()) {
            return false;
        }
        try {
            forcing.join();
        } catch (final CompletionException e) {
            throw e.getCause() instanceof final RuntimeException cause ? cause : e;
        }
        forcing = null;
        return true;
    }

    @Override
    public boolean isBusy() {
        return state == State.FOLLOW;
    }

    @Override
    public String describe(final IOException error) {
        return FileCommitter.reason(error);
    }

    @Override
    public long byteCount() {
        return byteCount;
    }

    @Override
    public long fileCount() {
        return fileCount;
    }

    @Override
    public Digest root() {
        return root;
    }

    @Override
    public long sharedCount() {
        return offeredCount - wantedCount;
    }

    private long pendingDigest(final long position) {
        return pending + (position % PENDING_LIMIT) * DIGEST_LENGTH;
    }

    /** Waits for an fsync in progress, because the caller may close the store next. */
    @Override
    public void close() {
        if (forcing != null) {
            forcing.exceptionally(e -> null).join();
            forcing = null;
        }
        space.leave();
    }
}
